// How leader tasks announce what they run, so that work which crashes its node can be set aside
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
  name(): WorkName;
}

export const SET_ASIDE = Symbol("set aside");

export interface WorkGuard {
  /**
   * Runs one round of a task without items, and first waits while the task is set aside.
   * @returns `SET_ASIDE` if the signal aborted that wait
   */
  round<T>(body: () => Promise<T>, signal: AbortSignal): Promise<T | typeof SET_ASIDE>;
  /** @param batch one item, or several that are no suspects */
  run<T>(batch: readonly Work[], body: () => Promise<T>, signal: AbortSignal): Promise<T | typeof SET_ASIDE>;
  /** Whether a leader has crashed while running the work. */
  isSuspect(work: Work): boolean;
  /** The work no longer exists. */
  forget(work: Work): void;
}

/** For work that no other node would resume. */
export const UNGUARDED: WorkGuard = {
  round: (body) => body(),
  run: (_batch, body) => body(),
  isSuspect: () => false,
  forget: () => {},
};
