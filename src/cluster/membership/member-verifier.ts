// Compares the members' records on this disk with the hashes that the cluster stored under its barrier. A
// member whose record does not match was planted or altered on the disk: it gets no requests and no
// redirects, and the log says so.
import { Transaction } from "#core/state/transaction.ts";
import type { ClusterMembers, MemberView } from "./cluster-view.ts";
import type { MembershipDependencies } from "./dependencies.ts";
import { isGenuine, memberKey, memberSealKey, memberSealRecord } from "./member.ts";
import { isRestorePending } from "./restore-ticket.ts";

export interface MemberVerifierOptions {
  readonly thread: Pick<MembershipDependencies, "store" | "barrier" | "logger">;
  readonly members: ClusterMembers;
  /** True on one thread of a node. */
  readonly logsForgeries: boolean;
}

/** A record may be altered at any time. */
const CHECK_INTERVAL_MS = 30_000;
/**
 * A forgery is logged when it still exists after this time. Just after a restore of another cluster's data no
 * record matches, until this node has sealed itself.
 */
const LOG_DELAY_MS = 1000;
/** Record and hash are written in one entry: they are read again if that happened between the two reads. */
const MAX_READS = 3;

export class MemberVerifier {
  readonly #options: MemberVerifierOptions;
  readonly #timer: NodeJS.Timeout;
  #logTimer: NodeJS.Timeout | undefined;
  /** The barrier's epoch of the last check. */
  #epoch = -1;
  #genuine: ReadonlySet<number> = new Set();
  #forged: ReadonlySet<number> = new Set();
  #logged: ReadonlySet<number> = new Set();

  constructor(options: MemberVerifierOptions) {
    this.#options = options;
    options.members.onChange(() => this.#check());
    this.#timer = setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref();
  }

  /** False while this node is sealed. */
  isGenuine(incarnation: number): boolean {
    const { barrier } = this.#options.thread;
    if (barrier.isSealed) return false;
    const isChecked = this.#genuine.has(incarnation) || this.#forged.has(incarnation);
    if (this.#epoch !== barrier.epoch || !isChecked) this.#check();
    return this.#genuine.has(incarnation);
  }

  /** None while this node is sealed. */
  get genuine(): readonly MemberView[] {
    return this.#options.members.members.filter(({ incarnation }) => this.isGenuine(incarnation));
  }

  /** As `genuine`, plus the members that the next leader will prove after a restore. */
  get unforged(): readonly MemberView[] {
    const { members, thread } = this.#options;
    if (thread.barrier.isSealed) return [];
    return members.members.filter(({ incarnation: id }) => this.isGenuine(id) || !this.#forged.has(id));
  }

  /** Where clients reach the members; `undefined` while this node is sealed. */
  get addresses(): readonly string[] | undefined {
    return this.#options.thread.barrier.isSealed ? undefined : this.genuine.map(({ apiAddr }) => apiAddr);
  }

  /** Number of members whose records do not match; 0 while this node is sealed. */
  get forgeries(): number {
    return this.#options.thread.barrier.isSealed ? 0 : this.#forged.size;
  }

  close(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#logTimer);
  }

  #check(): void {
    const { barrier } = this.#options.thread;
    if (barrier.isSealed) return;
    this.#epoch = barrier.epoch;
    const ids = this.#options.members.members.map(({ incarnation }) => incarnation);
    this.#genuine = new Set(ids.filter((id) => this.#matches(id)));
    const unproved = new Set(ids).difference(this.#genuine);
    // After a restore the leader is about to write new hashes: until then these members are neither genuine
    // nor forged.
    this.#forged = unproved.size > 0 && this.#isRestorePending() ? new Set() : unproved;
    // A record that was repaired and is altered again is logged again.
    this.#logged = this.#logged.intersection(this.#forged);
    if (this.#options.logsForgeries && !this.#forged.isSubsetOf(this.#logged)) {
      this.#logTimer ??= setTimeout(() => this.#logForgeries(), LOG_DELAY_MS).unref();
    }
  }

  #logForgeries(): void {
    const { thread, members } = this.#options;
    this.#check();
    this.#logTimer = undefined;
    if (thread.barrier.isSealed) return;
    for (const { incarnation, nodeId, clusterAddr } of members.members) {
      if (!this.#forged.has(incarnation) || this.#logged.has(incarnation)) continue;
      thread.logger.error("the record of a member is not authentic: it was planted or altered on this disk", {
        member: nodeId,
        address: clusterAddr,
      });
    }
    this.#logged = this.#forged;
  }

  #isRestorePending(): boolean {
    const { store, barrier } = this.#options.thread;
    try {
      return isRestorePending(new Transaction({ store, barrier, nowMs: 0 }));
    } catch {
      // An unreadable ticket proves no restore.
      return false;
    }
  }

  #matches(incarnation: number): boolean {
    const { store, barrier } = this.#options.thread;
    const sealKey = memberSealKey(incarnation);
    for (let reads = 0; reads < MAX_READS; reads++) {
      const seal = store.get(sealKey);
      const record = store.get(memberKey(incarnation));
      if (seal === undefined || record === undefined) continue;
      if (seal.version !== record.version) continue;
      try {
        return isGenuine(record.value, memberSealRecord.decode(barrier.decrypt(sealKey, seal.value)));
      } catch {
        return false;
      }
    }
    return false;
  }
}
