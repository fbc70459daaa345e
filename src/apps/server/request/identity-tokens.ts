// Identity tokens of mounts, which engines and plugins present to clouds instead of a key.
import { mountToken } from "#core/identity/oidc/mount-tokens.ts";
import { readSettings } from "#core/identity/oidc/signing-key.ts";
import type { OidcOptions } from "#core/identity/oidc/token-paths.ts";
import { BUILTIN_VERSION } from "#core/mounts/plugins/catalog-paths.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type MountEntry, mountKey, mountRecord, storedAt } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { IdentityToken, IdentityTokenRequest } from "#sdk/logical/mount-context.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";

export type IdentityTokens = (mount: MountEntry, wanted: IdentityTokenRequest) => Promise<IdentityToken>;

const IDENTITY_MOUNT = "identity/";

export function identityTokens(thread: CoreResources, options: OidcOptions): IdentityTokens {
  return async (mount, wanted) => {
    const version = mount.plugin?.running.version ?? BUILTIN_VERSION;
    const { result } = await thread.transactor.run((transaction) =>
      mountToken(options, identityStorage(thread, transaction, storedAt(mount).namespace), {
        ...wanted,
        mount,
        version,
        nowMs: thread.clock.wallMs(),
      }),
    );
    return result;
  };
}

/** Whether the namespace has a key of this name, which can sign them. */
export function hasIdentityKey(
  thread: CoreResources,
  transaction: Transaction,
  namespace: string,
  name: string,
): boolean {
  return readSettings(identityStorage(thread, transaction, namespace), name) !== undefined;
}

function identityStorage({ cache }: CoreResources, transaction: Transaction, namespace: string): StorageView {
  const mount = cache.read(mountRecord, mountKey(namespace, IDENTITY_MOUNT)).value;
  if (!mount) throw new Error("the identity engine is always mounted");
  return viewsOfMount(transaction, { namespace, uuid: mount.uuid }).storage;
}
