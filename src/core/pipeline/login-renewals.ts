// Renewal of tokens that were issued by a login. The auth method decides whether the login would still
// succeed. It reads its mount's storage in the transaction of the renewal.
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { OpenMount } from "../model/route.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import { type MountEntry, mountKey } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { LoginRenewal, RenewedLogin } from "../tokens/services.ts";

export interface LoginRenewalsOptions {
  cache: StateCache;
  pathOfAccessor(transaction: Transaction, namespace: string, accessor: string): string | undefined;
  findMount(namespace: string, path: string): OpenMount | undefined;
  limitsOf(entry: MountEntry): MountLimits;
  credentials(transaction: Transaction, namespace: string, mount: OpenMount): ReadCredentials;
}

export class LoginRenewals implements LoginRenewal {
  readonly #options: LoginRenewalsOptions;

  constructor(options: LoginRenewalsOptions) {
    this.#options = options;
  }

  async renew(token: TokenEntry, call: SystemWriteCall): Promise<RenewedLogin | undefined> {
    const { login, namespace } = token;
    const mount = login && this.#mountOf(call.transaction, namespace, login);
    if (!login || !mount?.engine.renew) return undefined;
    const { uuid } = mount.entry;
    const grant = await mount.engine.renew(mount.instance, login.internal, {
      ...call,
      ...viewsOfMount(call.transaction, { namespace, uuid }, this.#options.cache),
      credentials: this.#options.credentials(call.transaction, namespace, mount),
    });
    return grant && { grant, limits: this.#options.limitsOf(mount.entry) };
  }

  /** The mount may have moved since the login. A new mount at the same path does not count. */
  #mountOf(
    transaction: Transaction,
    namespace: string,
    { mountAccessor, mountUuid }: NonNullable<TokenEntry["login"]>,
  ): OpenMount | undefined {
    const path = this.#options.pathOfAccessor(transaction, namespace, mountAccessor);
    const mount = path === undefined ? undefined : this.#options.findMount(namespace, path);
    if (mount?.entry.uuid !== mountUuid) return undefined;
    transaction.requireUnchanged(mountKey(namespace, mount.entry.path));
    return mount;
  }
}
