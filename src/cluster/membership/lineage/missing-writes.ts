// The writes that a DR failover lost. Each node of the old primary saves them to a file before its log is
// replaced, and lists them on demand. Paths and targets stay encrypted; the file holds no values.
import { open, readdir, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/state/seal-keys.ts";
import { REQUEST_NOTE, type RequestNote } from "#core/state/write-note.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { decodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { decodePayload, type EntryPayload } from "#storage/entry-payload.ts";
import { switchOf } from "#storage/snapshot/restore-progress.ts";

const PREFIX = "missing-writes-";

/** The file in which the node keeps the state that it had when the lineage was replaced. */
export function replacedStateName(lineageId: string): string {
  return `replaced-state-${lineageId}.snap`;
}

/** The first line of a file. */
interface MissingHead {
  /** Wall time of the failover. */
  readonly atMs: number;
  /** False: older writes were compacted out of the log before it was read. */
  readonly isComplete: boolean;
}

interface MissingLine {
  /** Log time. */
  readonly atMs: number;
  /** The old primary knew that the entry was committed, so it may have acknowledged it. */
  readonly isCommitted: boolean;
  /** Absent, like `operation`: a background task of the cluster wrote it. */
  readonly request?: string;
  readonly operation?: string;
}

export interface MissingWrite extends Partial<RequestNote> {
  readonly atMs: number;
  readonly isCommitted: boolean;
}

export interface SaveOptions {
  readonly dataDirectory: string;
  readonly end: ReplacedLineage;
  readonly committed: number;
  readonly isComplete: boolean;
  /** Encrypts a note under a key that the new primary has too. */
  readonly reencrypt: (note: Uint8Array) => Uint8Array;
}

/** @returns how many writes were saved, durably. Replaces the file of an earlier attempt */
export async function saveMissingWrites(
  entries: Iterable<readonly Entry[]>,
  options: SaveOptions,
): Promise<number> {
  const { dataDirectory, end, isComplete } = options;
  const path = join(dataDirectory, `${PREFIX}${end.id}`);
  const temporary = `${path}.new`;
  let count = 0;
  let head = `${JSON.stringify({ atMs: end.atMs, isComplete } satisfies MissingHead)}\n`;
  await rm(temporary, { force: true });
  const append = async (lines: readonly MissingLine[]): Promise<void> => {
    await using file = await open(temporary, "a", 0o600);
    await file.appendFile(head + lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    await file.datasync();
    count += lines.length;
    head = "";
  };
  // Even without entries, the operator must learn that writes are missing from the list.
  if (!isComplete) await append([]);
  for (const page of entries) {
    const written = page.flatMap((entry) => lineOf(entry, options) ?? []);
    if (written.length > 0) await append(written);
  }
  if (count > 0 || !isComplete) await rename(temporary, path);
  return count;
}

export function payloadOf({ kind, data }: Entry): EntryPayload | undefined {
  const bytes = kind === "data" ? data : decodeConfChange(data)?.context;
  return bytes?.length ? decodePayload(bytes) : undefined;
}

function lineOf(entry: Entry, { committed, reencrypt }: SaveOptions): MissingLine | undefined {
  const { index, kind } = entry;
  const payload = payloadOf(entry);
  if (!payload) return undefined;
  const line = { atMs: payload.logTimeMs, isCommitted: index <= committed };
  if (payload.request) return { ...line, request: reencrypt(payload.request).toBase64() };
  // Autopilot's changes concern only the old primary's view of the members.
  if (kind !== "data") return undefined;
  const operation = operationOf(payload);
  return operation ? { ...line, operation } : line;
}

/** Operations that replace data or keys bypass the request's transaction, so their entries have no note. */
export function operationOf(payload: EntryPayload): string | undefined {
  const replacement = switchOf(payload);
  if (replacement) return replacement.others === "kept" ? "import" : "snapshot-restore";
  const writes = (name: string): boolean => payload.writes.some(({ key, value }) => key === name && value);
  if (writes(ROOT_KEY_KEY) && writes(ROOT_KEY_UPGRADE_KEY)) return "rekey";
  if (writes(ROOT_KEY_KEY)) return writes(SEAL_CONFIG_KEY) ? "seal-migration" : undefined;
  return writes(RECOVERY_KEY_KEY) ? "rekey-recovery-key" : undefined;
}

export interface MissingWrites {
  readonly head: MissingHead;
  readonly writes: readonly MissingWrite[];
  /** Lines that are damaged, or encrypted with a key that this cluster does not have. */
  readonly unreadable: number;
  /** Path of the replaced state on this node, unless none was needed or an operator has deleted it. */
  readonly snapshot?: string | undefined;
}

/** @returns `undefined` for another key. @throws VaultError sealed */
type Decrypt = (name: string, note: Uint8Array) => Uint8Array | undefined;

/** One list for each failover that replaced this node's data, the oldest first. */
export async function readMissingWrites(dataDirectory: string, decrypt: Decrypt): Promise<MissingWrites[]> {
  const files = await readdir(dataDirectory);
  const names = files.filter((name) => name.startsWith(PREFIX) && !name.endsWith(".new"));
  const lists = names.map(async (name): Promise<MissingWrites> => {
    const [head = "", ...rest] = (await readFile(join(dataDirectory, name), "utf8")).split("\n");
    const lines = rest.filter((line) => line !== "");
    const writes = lines.flatMap((line) => writeOf(line, decrypt) ?? []);
    const snapshot = replacedStateName(name.slice(PREFIX.length));
    return {
      head: { atMs: 0, isComplete: false, ...parsed<MissingHead>(head) },
      writes: withoutDuplicates(writes),
      unreadable: lines.length - writes.length,
      snapshot: files.includes(snapshot) ? join(dataDirectory, snapshot) : undefined,
    };
  });
  return (await Promise.all(lists)).toSorted((a, b) => a.head.atMs - b.head.atMs);
}

/** A request that changes an external system commits twice. Its last commit decides the acknowledgment. */
function withoutDuplicates(writes: readonly MissingWrite[]): MissingWrite[] {
  const keyOf = ({ requestId, path, targets }: MissingWrite, at: number): string | number =>
    requestId === undefined ? at : JSON.stringify([requestId, path, targets]);
  return [...new Map(writes.map((write, at) => [keyOf(write, at), write])).values()];
}

function writeOf(text: string, decrypt: Decrypt): MissingWrite | undefined {
  const line = parsed<MissingLine>(text);
  if (typeof line?.atMs !== "number") return undefined;
  const { request, ...write } = line;
  if (request === undefined) return write.operation === undefined ? write : { ...write, path: "" };
  const note = decrypt(REQUEST_NOTE, Buffer.from(request, "base64"));
  return note && { ...write, ...parsed<RequestNote>(utf8Text(note)) };
}

function parsed<T>(text: string): T | undefined {
  try {
    return JSON.parse(text) as T;
  } catch {
    return undefined;
  }
}
