// The methods of proto/members.proto, with the types of their messages.
import type { SiteStep } from "#cluster/membership/lineage/failover.ts";
import type { NodeState } from "#cluster/membership/lineage/plan-failover.ts";
import type { ActivityQuery } from "#core/activity/activity-query.ts";
import type { LogFindings } from "#core/activity/found-events.ts";
import type { NodeReport } from "#core/verification/conditions/cluster-report.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { coffer } from "#proto/members.js";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { CopyPart } from "#storage/snapshot/archive-copy.ts";

const { v1 } = coffer.members;

export type NodeFigures = Readonly<
  Record<"requests" | "requestMs" | "forwarded" | "freeBytes" | "storedBytes", number>
>;

/** As the API shows them. */
export function figuresBody({
  requests,
  requestMs,
  forwarded,
  freeBytes,
  storedBytes,
}: NodeFigures): JsonObject {
  return { requests, request_ms: requestMs, forwarded, free_bytes: freeBytes, stored_bytes: storedBytes };
}

/** Each method's request and response. */
interface Messages {
  Figures: [object, NodeFigures];
  Conditions: [object, NodeReport];
  SearchActivity: [ActivityQuery, LogFindings];
  Admits: [{ readonly request: Uint8Array }, { readonly isAdmitted?: boolean }];
  FailoverStep: [SiteStep, NodeState];
  AppendArchive: [CopyPart, object];
}

export type MethodName = keyof Messages;
export type RequestOf<Name extends MethodName> = Messages[Name][0];
export type ResponseOf<Name extends MethodName> = Messages[Name][1];
export type MemberHandlers = {
  [Name in MethodName]: (request: RequestOf<Name>) => Promise<ResponseOf<Name>>;
};

interface Codec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

/** The fields of `Value` that `Message` lacks, or declares with another type. They would be lost. */
type Undeclared<Value, Message> = Value extends readonly (infer Item)[]
  ? Undeclared<Item, Message extends readonly (infer Declared)[] ? Declared : never>
  : Value extends string | number | boolean | Uint8Array
    ? Exclude<Value, Message>
    : {
        [Key in keyof Value]-?: Key extends keyof Message
          ? Undeclared<NonNullable<Value[Key]>, NonNullable<Message[Key]>>
          : Key;
      }[keyof Value];

/** Fails to compile, with the name of the field, unless the message declares every field of `Value`. */
function codecOf<Value>() {
  return <Message>(
    type: { encode(message: Message): { finish(): Uint8Array }; decode(bytes: Uint8Array): unknown },
    ..._undeclared: [Undeclared<Value, Message>] extends [never] ? [] : [Undeclared<Value, Message>]
  ): Codec<Value> => ({
    encode: (value) => type.encode(value as unknown as Message).finish(),
    // The clone has only the fields that were sent, without the defaults of the message's prototype.
    decode: (bytes) => structuredClone(type.decode(bytes)) as Value,
  });
}

function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  map: (from: From) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));
}

type SentQuery = Omit<ActivityQuery, "rightsPaths"> & {
  rightsPaths: Record<string, { patterns: readonly string[] }>;
};
const sentQuery = codecOf<SentQuery>()(v1.ActivityQuery);

/** A protobuf map cannot hold lists. */
const activityQuery: Codec<ActivityQuery> = {
  encode: ({ rightsPaths = {}, ...query }) =>
    sentQuery.encode({ ...query, rightsPaths: mapValues(rightsPaths, (patterns) => ({ patterns })) }),
  decode(bytes) {
    const query = sentQuery.decode(bytes);
    return { ...query, rightsPaths: mapValues(query.rightsPaths, ({ patterns }) => patterns) };
  },
};

/** A lineage is stored as it arrives, and a protobuf list cannot be absent. */
function withLineages<Value extends object>({ encode, decode }: Codec<Value>): Codec<Value> {
  const restored = ({ replaced, recoveredFrom, ...lineage }: Lineage): Lineage => ({
    ...lineage,
    ...(replaced?.length && { replaced }),
    ...(recoveredFrom?.length && { recoveredFrom }),
  });
  return {
    encode,
    decode(bytes) {
      const value: Value & { lineage?: Lineage; rival?: Lineage } = decode(bytes);
      const { lineage, rival } = value;
      return {
        ...value,
        ...(lineage && { lineage: restored(lineage) }),
        ...(rival && { rival: restored(rival) }),
      };
    },
  };
}

const empty = codecOf<object>()(v1.Empty);

export const MEMBER_METHODS: {
  readonly [Name in MethodName]: {
    readonly request: Codec<RequestOf<Name>>;
    readonly response: Codec<ResponseOf<Name>>;
  };
} = {
  Figures: { request: empty, response: codecOf<NodeFigures>()(v1.NodeFigures) },
  Conditions: { request: empty, response: codecOf<NodeReport>()(v1.NodeReport) },
  SearchActivity: { request: activityQuery, response: codecOf<LogFindings>()(v1.LogFindings) },
  Admits: {
    request: codecOf<RequestOf<"Admits">>()(v1.BodyQuery),
    response: codecOf<ResponseOf<"Admits">>()(v1.BodyVerdict),
  },
  FailoverStep: {
    request: withLineages(codecOf<SiteStep>()(v1.SiteStep)),
    response: withLineages(codecOf<NodeState>()(v1.NodeState)),
  },
  AppendArchive: { request: codecOf<CopyPart>()(v1.ArchivePart), response: empty },
};

export function pathOf(name: MethodName): string {
  return `/coffer.members.v1.Members/${name}`;
}
