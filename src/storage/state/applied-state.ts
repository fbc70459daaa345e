// The state machine's own record: its progress, written in the same batch as the effects.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import type { StoredValue } from "../kv-store.ts";
import { ELEMENT_BYTES } from "./stored-value.ts";

export const APPLIED_STATE_KEY = "!state";
const LAYOUT = 2;
/** The layout without `expiring`. */
const FIRST_LAYOUT = 1;
/** At most 64 bytes, which V8 keeps in its own heap: the buffer is allocated with each batch. */
const RECORD_BYTES = 1 + 5 * 8 + ELEMENT_BYTES + 4;

export interface AppliedState {
  /** Index and term of the last applied entry. */
  index: number;
  term: number;
  /** Latest log time of any applied entry, milliseconds. */
  logTimeMs: number;
  /** Versions are indexes plus this offset; a restore raises it. */
  versionOffset: number;
  /** Log time of the last entry that the table of recent ids has pushed out. */
  idsFloorMs: number;
  /** Set hash over all records at `index`. */
  setHash: Uint8Array;
  /** Number of records with an expiry time. Undefined: the version that wrote this did not count them. */
  expiring: number | undefined;
}

export type CountedState = AppliedState & { expiring: number };

export const INITIAL_STATE: CountedState = {
  index: 0,
  term: 0,
  logTimeMs: 0,
  versionOffset: 0,
  idsFloorMs: 0,
  setHash: new Uint8Array(ELEMENT_BYTES),
  expiring: 0,
};

export function encodeAppliedState(state: CountedState): Uint8Array {
  return new ByteWriter(RECORD_BYTES)
    .u8(LAYOUT)
    .u64(state.index)
    .u64(state.term)
    .u64(state.logTimeMs)
    .u64(state.versionOffset)
    .u64(state.idsFloorMs)
    .raw(state.setHash)
    .u32(state.expiring)
    .finish();
}

/** @throws UnknownFormatError */
export function decodeAppliedState(bytes: Uint8Array): AppliedState {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== LAYOUT && layout !== FIRST_LAYOUT) throw new UnknownFormatError("the applied state", layout);
  return {
    index: input.u64(),
    term: input.u64(),
    logTimeMs: input.u64(),
    versionOffset: input.u64(),
    idsFloorMs: input.u64(),
    setHash: input.raw(ELEMENT_BYTES).slice(),
    expiring: layout === FIRST_LAYOUT ? undefined : input.u32(),
  };
}

export interface StateWrite {
  key: string;
  value: Uint8Array | undefined;
}

export type RawRecord = readonly [key: string, value: Uint8Array];

/** Keys that begin with `!` are the state machine's own, and come before all others. */
export const LAST_OWN_KEY = "!\u{10ffff}";

export interface StateStore {
  getRaw(key: string): Uint8Array | undefined;
  get(key: string): StoredValue | undefined;
  /** Atomic; need not be durable when it resolves. */
  write(batch: readonly StateWrite[]): Promise<void>;
  /** Everything written before is durable when it resolves. */
  flush(): Promise<void>;
  /** Raw records under a prefix, in order of their keys' bytes; `after` a key if one is given. */
  rawPages(prefix: string, after?: string): AsyncIterable<readonly RawRecord[]>;
}
