// Write-ahead log (WAL) entries of plugins. A plugin writes an entry below `wal/` before it creates an
// account, and deletes it afterwards. The lease is stored later. So the deletion is delayed and committed
// together with the lease: after a crash in between, the plugin finds the entry on the next leader and
// removes the unused account.
//
// Every minute the plugin is told to clean up (a rollback). It must not see entries of accounts that a client
// is about to get.

const FOLDER = "wal/";

export class WalEntries {
  /** Requests that may create a lease. */
  readonly #requests = new Set<string>();
  /** By key, the requests during which the entry was written, as long as one of them runs. */
  readonly #written = new Map<string, Set<string>>();
  /** By key, the request that deleted the entry; "": the plugin's SDK does not send it. */
  readonly #held = new Map<string, string>();
  /**
   * Deleted entries whose requests have ended since the last rollback began, and since the one before: their
   * leases may not be committed yet.
   */
  #settling = new Set<string>();
  #settled = new Set<string>();

  begin(tag: string): void {
    this.#requests.add(tag);
  }

  wrote(key: string, tag: string): void {
    if (!key.startsWith(FOLDER)) return;
    this.#held.delete(key);
    this.#settling.delete(key);
    this.#settled.delete(key);
    const writers = tag === "" ? [...this.#requests] : [tag].filter((one) => this.#requests.has(one));
    if (writers.length > 0) this.#written.set(key, new Set(writers));
  }

  /** Delays a deletion. @returns false if no lease can follow, so the entry can be deleted now */
  hold(key: string, tag: string): boolean {
    const isAwaited = tag === "" ? this.#requests.size > 0 : this.#requests.has(tag);
    if (!key.startsWith(FOLDER) || !isAwaited) return false;
    this.#held.set(key, tag);
    return true;
  }

  /** Whether the plugin has deleted the entry, so that it must not see it any more. */
  isDeleted(key: string): boolean {
    return this.#held.has(key) || this.#settling.has(key) || this.#settled.has(key);
  }

  /**
   * Whether to omit the entry from lists, where rollbacks find entries. Its own request can still read it.
   */
  isUnlisted(key: string): boolean {
    return this.#written.has(key) || this.isDeleted(key);
  }

  /** @returns the entries that can be deleted now */
  end(tag: string, hasLease: boolean): string[] {
    this.#requests.delete(tag);
    for (const [key, writers] of this.#written) {
      if (writers.delete(tag) && writers.size === 0) this.#written.delete(key);
    }
    const isLast = this.#requests.size === 0;
    const due = [...this.#held].filter(([, by]) => by === tag || (by === "" && (hasLease || isLast)));
    for (const [key] of due) {
      this.#held.delete(key);
      this.#settling.add(key);
    }
    return due.map(([key]) => key);
  }

  /** From the second rollback after its request, the plugin sees a stored entry: no lease was committed. */
  beginRollback(): void {
    this.#settled = this.#settling;
    this.#settling = new Set();
  }
}
