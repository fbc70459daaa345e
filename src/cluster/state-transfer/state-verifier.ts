// Checks a received state: each record against its own hash, and all together against the set hash. Pure.
import type { Snapshot } from "#raft/core/log-storage.ts";
import { encodeNodeMark, STATE_MARK_KEY, stateMarkWrite } from "#storage/raft/recovery/recovery-marks.ts";
import {
  APPLIED_STATE_KEY,
  decodeAppliedState,
  type RawRecord,
  type StateWrite,
} from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { verifiedElement } from "#storage/state/stored-value.ts";
import { type ReceivedPart, StatePartError } from "./state-codec.ts";

export class StateVerifier {
  readonly #hash = new SetHash();
  #snapshot: Snapshot | undefined;
  #applied: Uint8Array | undefined;
  #records = 0;
  #isEnded = false;

  /** Returns the records of the part that must be written. @throws StatePartError */
  take(part: ReceivedPart): readonly StateWrite[] {
    if (this.#isEnded) throw new StatePartError("data follows its end marker");
    if (part.kind === "header") return this.#begin(part.snapshot);
    if (this.#snapshot === undefined) throw new StatePartError("its header is missing");
    if (part.kind === "records") return part.records.flatMap((record) => this.#record(record));
    if (part.records !== this.#records) throw new StatePartError("records are missing");
    this.#isEnded = true;
    return [];
  }

  /** @throws StatePartError unless the state is complete and matches its hash */
  verified(): Snapshot {
    if (!this.#isEnded || this.#snapshot === undefined || this.#applied === undefined) {
      throw new StatePartError("it is incomplete");
    }
    const { index, term, setHash } = decodeAppliedState(this.#applied);
    if (index !== this.#snapshot.index || term !== this.#snapshot.term) {
      throw new StatePartError("its index does not match its content");
    }
    if (!this.#hash.equals(SetHash.decode(setHash))) throw new StatePartError("its hash does not match");
    return this.#snapshot;
  }

  #begin(snapshot: Snapshot): StateWrite[] {
    if (this.#snapshot !== undefined) throw new StatePartError("it has two headers");
    if (snapshot.membership.voters.length === 0) throw new StatePartError("it names no voters");
    this.#snapshot = snapshot;
    const data = encodeNodeMark({ membership: snapshot.membership, isClean: false });
    return [stateMarkWrite({ index: snapshot.index, term: snapshot.term, data })];
  }

  #record([key, bytes]: RawRecord): StateWrite[] {
    this.#records++;
    // Skips the mark of the snapshot from which the sender's own state began.
    if (key === STATE_MARK_KEY) return [];
    const value = bytes.slice();
    if (key === APPLIED_STATE_KEY) this.#applied = value;
    else if (!key.startsWith("!")) this.#add(key, value);
    return [{ key, value }];
  }

  #add(key: string, bytes: Uint8Array): void {
    const element = verifiedElement(key, bytes);
    if (element === undefined) throw new StatePartError("the hash of a record does not match");
    this.#hash.add(element);
  }
}
