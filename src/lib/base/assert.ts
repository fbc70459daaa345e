// Assertions report bugs. Invalid input is rejected with a VaultError instead.

/** Thrown when an invariant does not hold. It fails a request with 500; if uncaught, the process exits. */
export class InvariantError extends Error {
  constructor(reason: string) {
    super(`invariant broken: ${reason}`);
    this.name = "InvariantError";
  }
}

export function assert(condition: unknown, reason: string): asserts condition {
  if (!condition) throw new InvariantError(reason);
}

/** Makes a switch over a union exhaustive: a new case is a compile error. */
export function unreachable(value: never): never {
  throw new InvariantError(`unexpected case ${JSON.stringify(value)}`);
}
