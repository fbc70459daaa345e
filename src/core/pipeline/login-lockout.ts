// User lockout for a login by name. A locked name is denied before its password is checked. Unknown names
// count too, so that responses do not reveal who exists (CVE-2025-6010). Retries of one request count once.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { LoginAttempt } from "#sdk/logical/path.ts";
import type { LockoutService } from "../model/services.ts";
import type { MountEntry } from "../state/mount-entry.ts";

interface NamedLogin {
  mount: MountEntry;
  /** Normalized as the auth method compares names. */
  name: string;
}

export class LoginLockout {
  readonly forHandlers: LoginAttempt = {
    requireOpen: () => this.#requireOpen(),
    rejectWhen: (isDue) => {
      this.#rejectionDue = isDue;
    },
  };
  readonly #lockout: LockoutService;
  readonly #login: NamedLogin;
  #failure: { wasLocked: MaybePromise<boolean> } | undefined;
  #rejectionDue = (): MaybePromise<void> => undefined;

  constructor(lockout: LockoutService, login: NamedLogin) {
    this.#lockout = lockout;
    this.#login = login;
  }

  /** @param run all attempts of the request @throws VaultError permission_denied while the name is locked */
  async around<T>(run: () => Promise<T>): Promise<T> {
    await this.#requireOpen();
    try {
      return await run();
    } catch (error) {
      if (error instanceof VaultError) await this.#rejectionDue();
      throw error;
    }
  }

  /**
   * Counts the result of an attempt. Many guesses may run in parallel, so a correct password is denied if
   * wrong ones have locked the name in the meantime.
   */
  async counting<T>(run: () => MaybePromise<T>): Promise<T> {
    const { mount, name } = this.#login;
    let value: T;
    try {
      value = await run();
    } catch (error) {
      if (!(error instanceof VaultError && error.code === "invalid_credentials")) throw error;
      this.#failure ??= { wasLocked: this.#lockout.failed(mount, name) };
      throw (await this.#failure.wasLocked) ? locked() : error;
    }
    if (!(await this.#lockout.succeeded(mount, name))) throw locked();
    return value;
  }

  async #requireOpen(): Promise<void> {
    const { mount, name } = this.#login;
    if (await this.#lockout.isLocked(mount, name)) throw locked();
  }
}

function locked(): VaultError {
  return permissionDenied("locked out");
}
