// The protobuf records of the old server. Any other field may be a restriction and stops the import.
import { Message } from "#sdk/vault-format/message.ts";
import type { ImportReport } from "../import-report.ts";

export interface KnownMessage {
  /** For the report, in the plural. */
  readonly title: string;
  /** The fields from 1 to this number are converted or harmless to skip. */
  readonly upTo: number;
  readonly others?: readonly number[];
  /** Fields that hold a message with settings. */
  readonly nested?: Readonly<Record<number, KnownMessage>>;
}

// SCIM ownership (14 in entities and groups, 15 in aliases) restricts changes, and Coffer has no SCIM.
const ALIAS: KnownMessage = { title: "aliases", upTo: 14, others: [16, 17] };

/** By their type in the identity store. */
export const IDENTITY_MESSAGES: ReadonlyMap<string, KnownMessage> = new Map<string, KnownMessage>([
  ["identity.Entity", { title: "entities", upTo: 13, nested: { 1: ALIAS } }],
  ["identity.Group", { title: "groups", upTo: 13, nested: { 11: ALIAS } }],
  ["identity.LocalAliases", { title: "local aliases", upTo: 1, nested: { 1: ALIAS } }],
]);

export const MFA_METHOD: KnownMessage = {
  title: "MFA methods",
  upTo: 10,
  nested: {
    6: { title: "TOTP methods", upTo: 9 },
    7: { title: "Okta methods", upTo: 5 },
    8: { title: "Duo methods", upTo: 5 },
    9: { title: "PingID methods", upTo: 7 },
  },
};
export const MFA_ENFORCEMENT: KnownMessage = { title: "MFA enforcements", upTo: 8 };

// OpenBao numbers its own fields from 400.
export const KV_CONFIG: KnownMessage = { title: "KV settings", upTo: 3, others: [400] };
export const KV_METADATA: KnownMessage = {
  title: "KV metadata",
  upTo: 11,
  others: [400, 401],
  nested: { 2: { title: "KV version lists", upTo: 2, nested: { 2: { title: "KV versions", upTo: 5 } } } },
};

/** Protobuf omits unset fields, so each one that is present has a value. @param place ends the name */
export function checkMessage(report: ImportReport, bytes: Uint8Array, known: KnownMessage, place = ""): void {
  const message = new Message(bytes);
  for (const number of message.fieldNumbers) {
    const nested = known.nested?.[number];
    if (nested) for (const item of message.allBytes(number)) checkMessage(report, item, nested, place);
    if (number > known.upTo && !known.others?.includes(number))
      report.unknown(`the field number ${number} of ${known.title}${place}`);
  }
}

/** The records in a bucket of the identity store. */
export function* itemsOf(bucket: Uint8Array): Generator<{ type: string; bytes: Uint8Array }> {
  const message = new Message(bucket);
  for (const entry of [...message.messages(2), ...message.messages(3)]) {
    const item = entry.message(2);
    if (!item) continue;
    const type = item.text(1);
    yield { type: type.slice(type.lastIndexOf("/") + 1), bytes: item.bytes(2) };
  }
}
