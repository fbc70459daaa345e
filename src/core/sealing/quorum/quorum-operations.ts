// Operations that need a quorum of key holders, in the memory of one thread. Sealing the node cancels them.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { installRootKey } from "./new-keys.ts";
import { Rekey, type RekeyDependencies } from "./rekey.ts";
import type { RekeyTarget } from "./rekey-request.ts";
import { RootAttempts } from "./root-attempts.ts";
import { readGivenKey, ShareAuthority } from "./share-authority.ts";

export class QuorumOperations {
  readonly root: RootAttempts;
  readonly rekeys: Readonly<Record<RekeyTarget, Rekey>>;
  readonly #dependencies: RekeyDependencies;

  constructor(options: Omit<RekeyDependencies, "authority">) {
    const authority = new ShareAuthority(options);
    this.#dependencies = { ...options, authority };
    this.root = new RootAttempts(authority);
    this.rekeys = {
      barrier: new Rekey("barrier", this.#dependencies),
      recovery: new Rekey("recovery", this.#dependencies),
    };
  }

  /** Called when the node is sealed. */
  forget(): void {
    this.root.cancel();
    this.rekeys.barrier.cancel();
    this.rekeys.recovery.cancel();
  }

  /** For an operation that takes all keys in one request. @throws VaultError invalid_request */
  async requireKeys(keys: readonly string[]): Promise<void> {
    const { authority } = this.#dependencies;
    const { required } = authority;
    if (keys.length < required) throwInvalid(`${required} keys are needed`);
    const rejection = await authority.rejection(keys.map(readGivenKey));
    if (rejection !== undefined) throwInvalid(`unable to authenticate: ${rejection}`);
  }

  /** Installs a new root key, for a seal that unseals automatically. */
  rotateRootKey(): Promise<void> {
    const { authority, seal } = this.#dependencies;
    if (seal && !authority.isShamir) {
      return installRootKey(this.#dependencies, seal, { config: authority.config, writes: [] });
    }
    throwInvalid(
      "with a shamir seal the root key can only be rotated with its unseal keys: use sys/rotate/root/init",
    );
  }
}
