// Operations that need a quorum of key holders, in the memory of one thread. They end when the node is
// sealed, or when their mandate does (mandate.ts).
import { throwInvalid } from "#lib/base/vault-error.ts";
import { changeRootKey } from "../root-key-change.ts";
import { Rekey, type RekeyDependencies } from "./rekey.ts";
import type { RekeyTarget } from "./rekey-request.ts";
import { RootAttempts } from "./root-attempts.ts";
import { readGivenKey, ShareAuthority, type ShareAuthorityDependencies } from "./share-authority.ts";

export class QuorumOperations {
  readonly root: RootAttempts;
  readonly rekeys: Readonly<Record<RekeyTarget, Rekey>>;
  readonly #dependencies: RekeyDependencies;

  constructor(options: Omit<RekeyDependencies, "authority"> & ShareAuthorityDependencies) {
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
    this.rekeys.barrier.forget();
    this.rekeys.recovery.forget();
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
      return changeRootKey(this.#dependencies, { seal, writes: [] });
    }
    throwInvalid(
      "with a shamir seal the root key can only be rotated with its unseal keys: use sys/rotate/root/init",
    );
  }
}
