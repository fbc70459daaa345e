// The Web Locks of one process.
import type { Thread } from "./thread.ts";

interface LockOptions {
  readonly mode?: "shared" | "exclusive";
  readonly ifAvailable?: boolean;
}

interface Claim {
  readonly isShared: boolean;
  isGranted: boolean;
  grant(): void;
}

type Work = (lock: object | null) => unknown;

export class Locks {
  /** Holders first, then those that wait. */
  readonly #claims = new Map<string, Claim[]>();

  async request(thread: Thread, name: string, options: LockOptions, work: Work): Promise<unknown> {
    const claims = this.#claims.get(name) ?? [];
    this.#claims.set(name, claims);
    const isShared = options.mode === "shared";
    const isFree = claims.every((other) => isShared && other.isShared);
    if (options.ifAvailable && !isFree) return thread.later(0, () => work(null));
    const granted = Promise.withResolvers<void>();
    const claim = { isShared, isGranted: false, grant: () => void thread.after(0, granted.resolve) };
    claims.push(claim);
    grantNext(claims);
    await granted.promise;
    try {
      return await work({ name });
    } finally {
      claims.splice(claims.indexOf(claim), 1);
      grantNext(claims);
    }
  }
}

function grantNext(claims: readonly Claim[]): void {
  for (const [at, claim] of claims.entries()) {
    if (at > 0 && !(claim.isShared && claims[0]?.isShared)) return;
    if (!claim.isGranted) claim.grant();
    claim.isGranted = true;
  }
}
