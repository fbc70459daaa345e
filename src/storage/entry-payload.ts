// The content of a log entry: the writes of one proposal, its id, and the log time that the leader stamps on
// it. Layout, big-endian: version(1) kind(1) logTimeMs(8) origin(8) sequence(8) sentAtMs(8) count(2), then
// per write op(1) key(2+n) and for a put value(4+n). Parts may follow that do not change the state, each
// kind(1) length(4) bytes: a version that does not know them ignores them. storage-layout.md lists it.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { setUint64At } from "#lib/base/bytes.ts";
import type { ProposalId } from "./consensus.ts";
import { MAX_KEY_BYTES, type Write } from "./kv-store.ts";

const VERSION = 1;
const KIND_WRITES = 1;
const LOG_TIME_AT = 2;
const OP_PUT = 1;
const OP_DELETE = 2;
const MAX_WRITES = 65_535;
const PART_EVENTS = 1;
const PART_REQUEST = 2;
const PART_RECEIPT = 3;
export const PART_HEADER_BYTES = 5;

export interface EntryPayload {
  logTimeMs: number;
  id: ProposalId;
  writes: readonly Write[];
  /** Events about the writes, for subscribers. */
  events?: Uint8Array | undefined;
  /** Encrypted path and caller of the request. Present while a DR failover could lose the entry. */
  request?: Uint8Array | undefined;
  /** For the standby that forwarded the request (shared/receipts.ts). */
  receipt?: Uint8Array | undefined;
}

/** An entry, record or file in a format that this version does not know: the node must stop. */
export class UnknownFormatError extends Error {
  constructor(what: string, version: number) {
    super(
      `${what} has format version ${version}, which this version of Coffer does not support: upgrade this node`,
    );
    this.name = "UnknownFormatError";
  }
}

/** Log time 0: the leader stamps it (`stampLogTime`) when it accepts the proposal. */
export function encodePayload(
  id: ProposalId,
  writes: readonly Write[],
  events?: Uint8Array,
  request?: Uint8Array,
): Uint8Array {
  const out = new ByteWriter(1024);
  writePayload(out, { id, writes, events, request });
  return out.finish();
}

export function writePayload(
  out: ByteWriter,
  { id, writes, events, request, receipt }: Omit<EntryPayload, "logTimeMs">,
): void {
  if (writes.length > MAX_WRITES) throw new RangeError(`a proposal holds at most ${MAX_WRITES} writes`);
  out.u8(VERSION).u8(KIND_WRITES).u64(0).u64(id.origin).u64(id.sequence).u64(id.sentAtMs).u16(writes.length);
  for (const write of writes) {
    if (write.key.length > MAX_KEY_BYTES) throw new RangeError("key is too large");
    if (write.value === undefined) out.u8(OP_DELETE).text16(write.key);
    else out.u8(OP_PUT).text16(write.key).u32(write.value.length).raw(write.value);
  }
  if (events) out.u8(PART_EVENTS).u32(events.length).raw(events);
  if (request) out.u8(PART_REQUEST).u32(request.length).raw(request);
  if (receipt) out.u8(PART_RECEIPT).u32(receipt.length).raw(receipt);
}

/** Writes the leader's time into an encoded payload, in place. */
export function stampLogTime(payload: Uint8Array, logTimeMs: number): void {
  setUint64At(payload, LOG_TIME_AT, logTimeMs);
}

/** Values share memory with `payload`. @throws UnknownFormatError, RangeError on damage */
export function decodePayload(payload: Uint8Array): EntryPayload {
  const input = new ByteReader(payload);
  const version = input.u8();
  if (version !== VERSION) throw new UnknownFormatError("a log entry", version);
  const kind = input.u8();
  if (kind !== KIND_WRITES) throw new UnknownFormatError(`a log entry of kind ${kind}`, version);
  const logTimeMs = input.u64();
  const id = { origin: input.u64(), sequence: input.u64(), sentAtMs: input.u64() };
  const writes: Write[] = [];
  for (let left = input.u16(); left > 0; left--) writes.push(decodeWrite(input));
  return withParts({ logTimeMs, id, writes }, input);
}

function withParts(payload: EntryPayload, input: ByteReader): EntryPayload {
  while (input.remaining > 0) {
    const part = input.u8();
    const bytes = input.raw(input.u32());
    if (part === PART_EVENTS) payload.events = bytes;
    if (part === PART_REQUEST) payload.request = bytes;
    if (part === PART_RECEIPT) payload.receipt = bytes;
  }
  return payload;
}

function decodeWrite(input: ByteReader): Write {
  const op = input.u8();
  const key = input.text16();
  if (op === OP_DELETE) return { key, value: undefined };
  if (op !== OP_PUT) throw new UnknownFormatError(`a write of kind ${op}`, VERSION);
  return { key, value: input.raw(input.u32()) };
}
