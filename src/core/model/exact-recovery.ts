// A read does not show everything that is stored: key material, password hashes and generated IDs are
// missing.
// So a recovery commits only if the records that it writes equal those of the snapshot.
import { sameBytes } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { completedJson } from "#sdk/logical/record.ts";
import type { Request } from "#sdk/logical/request.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { HandlerOutcome } from "./dispatcher.ts";
import type { DataSource } from "./route.ts";

interface RecoveredMount {
  readonly request: Request;
  readonly live: MountEntry;
  /** The same mount in the snapshot. It has another UUID if it was enabled again since. */
  readonly old: MountEntry;
  readonly snapshot: DataSource;
}

const NEWLINE = 0x0a;
const OPENING_BRACE = 0x7b;

/** @throws VaultError invalid_request */
export function requireExactRecovery(mount: RecoveredMount, outcome: HandlerOutcome): void {
  if (outcome.hasExternalEffect) throwInvalid("writing it changes an external system");
  if (!isExact(mount, outcome))
    throwInvalid("the snapshot holds keys, passwords, IDs or timestamps that a write cannot set");
}

function isExact({ request, live, old, snapshot }: RecoveredMount, { transaction }: HandlerOutcome): boolean {
  const prefixes = (["logical", "settings"] as const).map((area) => ({
    live: storageKey(area, request.namespace, `${live.uuid}/`),
    old: storageKey(area, request.namespace, `${old.uuid}/`),
  }));
  const prefixOf = (key: string) => prefixes.find((prefix) => key.startsWith(prefix.live));
  // A handler that writes nothing has found the object in place.
  const keys = transaction.hasWrites ? transaction.writtenKeys : transaction.readKeys.filter(prefixOf);
  const stored = snapshot.transaction();
  return (
    keys.length > 0 &&
    keys.every((key) => {
      const prefix = prefixOf(key);
      const oldKey = prefix ? prefix.old + key.slice(prefix.live.length) : key;
      return isSameRecord(transaction.get(key), stored.get(oldKey));
    })
  );
}

/** JSON records may differ in the order of their members, and in defaults that an earlier release omitted. */
function isSameRecord(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (!a || !b) return a === b;
  if (sameBytes(a, b)) return true;
  const content = canonicalJson(a);
  return content !== undefined && content === canonicalJson(b);
}

function canonicalJson(record: Uint8Array): string | undefined {
  if (record[record.indexOf(NEWLINE) + 1] !== OPENING_BRACE) return undefined;
  try {
    return JSON.stringify(completedJson(record), (_name, value: unknown) =>
      value && typeof value === "object" && !Array.isArray(value)
        ? Object.entries(value).sort(([x], [y]) => (x < y ? -1 : 1))
        : value,
    );
  } catch {
    return undefined;
  }
}
