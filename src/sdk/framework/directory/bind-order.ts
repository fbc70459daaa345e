// Chooses among the passwords that the Bind DN may have. Directories lock an account after a few rejected
// binds in a row, so simultaneous requests must not each try a wrong password.

/** Longer than a directory takes to answer. A bind on a dead connection must not hold up the others. */
const MAX_TRIAL_MS = 2000;

/** One for each mount and thread. */
export class BindOrder {
  #passwords: readonly string[] = [];
  #lastAccepted: string | undefined;
  #trial: Promise<unknown> | undefined;

  /**
   * One request at a time finds the password, since even the last accepted one may have been replaced. Those
   * that arrive meanwhile wait for it, and then bind together.
   * @param passwords most likely first. @returns the one that `bind` accepted
   */
  async find(
    passwords: readonly string[],
    bind: (password: string) => Promise<boolean>,
  ): Promise<string | undefined> {
    if (passwords.length === 1) return this.#tryEach(passwords, bind);
    if (this.#trial) return this.#trial.then(() => this.#tryEach(passwords, bind));
    const found = this.#tryEach(passwords, bind);
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      clearTimeout(timer);
      if (this.#trial === promise) this.#trial = undefined;
      resolve();
    };
    const timer = setTimeout(end, MAX_TRIAL_MS);
    this.#trial = promise;
    found.then(end, end);
    return found;
  }

  async #tryEach(
    passwords: readonly string[],
    bind: (password: string) => Promise<boolean>,
  ): Promise<string | undefined> {
    // After a change, the new password goes first: Active Directory accepts the old one for another hour.
    const isSame =
      passwords.length === this.#passwords.length &&
      passwords.every((one, at) => one === this.#passwords[at]);
    const first = isSame && this.#lastAccepted !== undefined ? [this.#lastAccepted] : [];
    for (const password of new Set([...first, ...passwords])) {
      if (!(await bind(password))) continue;
      this.#passwords = passwords;
      this.#lastAccepted = password;
      return password;
    }
    return undefined;
  }
}
