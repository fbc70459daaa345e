// The methods of operations that need a quorum of key holders. They run on the thread that stores the entered
// keys, and request threads call them by name. Arguments and results are plain data; errors are VaultErrors.
import type { QuorumOperations } from "./quorum-operations.ts";
import type { RekeyRequest, RekeyTarget } from "./rekey-request.ts";
import type { RootTokenRequest } from "./root-attempts.ts";
import type { GivenKey } from "./share-authority.ts";

interface OfRekey {
  target: RekeyTarget;
}

const METHODS = {
  rootStatus: ({ root }: QuorumOperations) => root.status(),
  startRoot: ({ root }: QuorumOperations, request: RootTokenRequest) => root.start(request),
  cancelRoot: ({ root }: QuorumOperations) => root.cancel(),
  updateRoot: ({ root }: QuorumOperations, given: GivenKey) => root.update(given),
  rekeyStatus: ({ rekeys }: QuorumOperations, { target }: OfRekey) => rekeys[target].status(),
  startRekey: ({ rekeys }: QuorumOperations, { target, request }: OfRekey & { request: RekeyRequest }) =>
    rekeys[target].start(request),
  createRecoveryKeys: ({ rekeys }: QuorumOperations, request: RekeyRequest) =>
    rekeys.recovery.createFirst(request),
  cancelRekey: ({ rekeys }: QuorumOperations, { target }: OfRekey) => rekeys[target].cancel(),
  updateRekey: ({ rekeys }: QuorumOperations, { target, ...given }: OfRekey & GivenKey) =>
    rekeys[target].update(given),
  verificationStatus: ({ rekeys }: QuorumOperations, { target }: OfRekey) => rekeys[target].verification(),
  cancelVerification: ({ rekeys }: QuorumOperations, { target }: OfRekey) =>
    rekeys[target].cancelVerification(),
  verifyRekey: ({ rekeys }: QuorumOperations, { target, ...given }: OfRekey & GivenKey) =>
    rekeys[target].verify(given),
  requireKeys: (operations: QuorumOperations, { keys }: { keys: readonly string[] }) =>
    operations.requireKeys(keys),
  rotateRootKey: (operations: QuorumOperations) => operations.rotateRootKey(),
};

type Listed = typeof METHODS;
type QuorumMethod = keyof Listed;
type ArgumentOf<K extends QuorumMethod> =
  Parameters<Listed[K]> extends [QuorumOperations, ...infer A] ? A : never;

/** The methods on the thread that stores the keys. */
export type QuorumMethods = {
  [K in QuorumMethod]: (...argument: ArgumentOf<K>) => ReturnType<Listed[K]>;
};

/** The methods as request threads call them. */
export type QuorumPort = {
  readonly [K in QuorumMethod]: (...argument: ArgumentOf<K>) => Promise<Awaited<ReturnType<Listed[K]>>>;
};

/** @param operations called each time, since they exist only once the node's state is open */
export function quorumMethods(operations: () => QuorumOperations): QuorumMethods {
  return forEachMethod(
    (name) => (argument) => METHODS[name](operations(), argument as never),
  ) as QuorumMethods;
}

/** @param call calls a method on the thread that stores the keys */
export function remoteQuorum(call: (method: QuorumMethod, argument: never) => Promise<unknown>): QuorumPort {
  return forEachMethod((name) => (argument) => call(name, argument as never)) as QuorumPort;
}

function forEachMethod(make: (name: QuorumMethod) => (argument: unknown) => unknown): unknown {
  return Object.fromEntries(Object.keys(METHODS).map((name) => [name, make(name as QuorumMethod)]));
}
