// sys/events/subscribe/:type. The leader authorizes and audits the subscription like any read. The node that
// received the request then delivers the events, over a WebSocket, as a stream or by long polling.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { readCursor } from "./cursor.ts";
import { Subscription, type SubscriptionTerms } from "./subscription.ts";

const SUBSCRIBE_STEM = "sys/events/subscribe/";
const SUBSCRIBE_PATTERN = "events/subscribe/:type*";
/** Below the idle timeout of load balancers, which can be as short as 20 seconds. */
const DEFAULT_WAIT_SECONDS = 15;
/** Below the timeout of Vault's clients. */
const MAX_WAIT_SECONDS = 55;

const FIELDS = {
  type: text("Event type, such as kv-v2/data-write. * matches any text."),
  json: boolean("Accepted for compatibility: events are always JSON."),
  filter: text("Expression that selects events by their fields."),
  namespaces: textList("Patterns of additional namespaces below the one of the request."),
  cursor: text("Cursor of the last event or response, to continue after it."),
  wait: seconds(
    `Maximum wait of a long poll. Default: ${DEFAULT_WAIT_SECONDS} seconds. Not used for WebSockets.`,
  ),
};

/** The leader's response to the node that delivers the events. */
export type Admission = SubscriptionTerms & {
  /** "": only new events. */
  readonly cursor: string;
  readonly wait_seconds: number;
  /** The leader's applied index. The delivering node must not check permissions on older data. */
  readonly applied_index: number;
};

export interface SubscribePathOptions {
  readonly lineage: () => string;
  readonly appliedIndex: () => number;
}

/** The path may begin with a namespace. @param declared finds the declaration of a path */
export function isEventSubscription(
  request: Request,
  declared: (request: Request) => AnyPath<unknown> | undefined,
): boolean {
  const { path, operation } = request;
  return (
    operation === "read" && path.includes(SUBSCRIBE_STEM) && declared(request)?.pattern === SUBSCRIBE_PATTERN
  );
}

export function subscribePath(options: SubscribePathOptions): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: SUBSCRIBE_PATTERN,
    opensStream: true,
    summary: "Subscribe to events.",
    description:
      "Over a WebSocket, each event is a message. A plain GET returns the events since `cursor`, or waits for the next ones.",
    operations: { read: systemReads((call) => admit(options, call)) },
  });
}

async function admit(options: SubscribePathOptions, call: SystemReadCall<typeof FIELDS>): Promise<Response> {
  const { type = "", filter = "", namespaces = [], cursor = "", wait = DEFAULT_WAIT_SECONDS } = call.fields;
  if (call.fields.json === false) throwInvalid("json: events are sent as JSON only");
  if (wait > MAX_WAIT_SECONDS) throwInvalid(`wait: at most ${MAX_WAIT_SECONDS} seconds`);
  if (call.request.wrapTtlSeconds !== undefined) throwInvalid("events cannot be wrapped");
  const terms = { type, filter, namespaces, namespace: call.request.namespacePath ?? "" };
  await Subscription.of(terms);
  if (cursor !== "") readCursor(cursor, options.lineage());
  const admission: Admission = {
    ...terms,
    cursor,
    wait_seconds: wait,
    applied_index: options.appliedIndex(),
  };
  return { data: { ...admission } };
}

export function readAdmission(data: unknown): Admission {
  const admission = data as Admission;
  const isWhole = typeof admission?.type === "string" && Number.isSafeInteger(admission.applied_index);
  if (!isWhole) throw new VaultError("internal", "the leader did not accept the subscription");
  return admission;
}
