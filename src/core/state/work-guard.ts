// How leader tasks announce what they run, so that work which stops its node can be set aside
// (docs/decisions/automatic-actions.md).

/** Names work for an operator. The place and the named object decide who may see the name. */
export interface WorkName {
  readonly subject: string;
  /** The ID of the lease, or the rotated credential, that the subject names. */
  readonly lease?: string;
  readonly credential?: { readonly kind: string; readonly name: string };
  readonly place?: { readonly namespace: string } & (
    | { readonly path: string }
    | { readonly accessor: string }
  );
}

/** One item of a leader task, such as a lease or a job. */
export interface Work {
  /** Unique within its task, and the same for each attempt. */
  readonly id: string;
  /** Shared by items that the same bug would affect, such as the leases of a role. */
  readonly family: string;
  /** Log time. An earlier leader may have run work that was due before this one began. Absent: periodic. */
  readonly dueAtMs?: number;
  /** For work that postpones itself when it starts: by how much. */
  readonly postponesMs?: number;
  name(): WorkName;
}

/** A `suspect` may run now, but only alone. */
export type WorkStanding = "ordinary" | "suspect" | "set aside";

export const SET_ASIDE = Symbol("set aside");

export interface WorkGuard {
  /**
   * Runs one round of a task without items, and first waits while the task is set aside.
   * @returns `SET_ASIDE` if the signal aborted that wait
   */
  round<T>(body: () => Promise<T>, signal: AbortSignal): Promise<T | typeof SET_ASIDE>;
  /** The same for a task that looks for its items. They run outside it, or the whole task would be blamed. */
  search<T>(body: () => Promise<T>, signal: AbortSignal): Promise<T | typeof SET_ASIDE>;
  standingOf(work: Work): WorkStanding;
  /** @param batch one item, or several that are `ordinary` */
  run<T>(batch: readonly Work[], body: () => Promise<T>): Promise<T | typeof SET_ASIDE>;
  /** Whether more than one lost leader speaks against the work. */
  hasCrashed(work: Work): boolean;
  /** The work no longer exists. */
  forget(work: Work): void;
}

/** For work that no other node would resume. */
export const UNGUARDED: WorkGuard = {
  round: (body) => body(),
  search: (body) => body(),
  standingOf: () => "ordinary",
  run: (_batch, body) => body(),
  hasCrashed: () => false,
  forget: () => {},
};
