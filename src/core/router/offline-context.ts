// The context of a mount during a standby's warm-up, which repeats a request that the leader also runs. A
// second call to an external system could create a duplicate or use up a PIN attempt.
import { VaultError } from "#lib/base/vault-error.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";

function deny(): never {
  throw new VaultError("standby", "not executed: a warm-up has no access to external systems");
}

/** Lists what is passed on, so that a new capability of `MountContext` is unavailable by default. */
export function offlineContext(context: MountContext): MountContext {
  const { type, uuid, accessor, namespace, namespacePath, path, options, limits } = context;
  const { random, wallMs, pause, logger, passwords, makePassword, keyWork } = context;
  return {
    ...{ type, uuid, accessor, namespace, namespacePath, path, options, limits },
    ...{ random, wallMs, pause, logger, passwords, makePassword, ...(keyWork && { keyWork }) },
    egress: denying(),
    ownIdentity: denying(),
    managedKey: deny,
    commitPart: deny,
  };
}

function denying<T extends object>(): T {
  return new Proxy({} as T, { get: () => deny });
}
