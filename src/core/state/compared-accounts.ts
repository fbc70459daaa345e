// The result of comparing a mount's leases with the accounts in one external system.

export interface ComparedAccounts {
  /** The mount path, relative to the root namespace. */
  readonly mount: string;
  /** The name of the connection in the engine. */
  readonly connection: string;
  /** Live leases, and how many of them were compared. */
  readonly leases: number;
  readonly compared: number;
  /** Leases whose accounts are gone. */
  readonly lost: Found;
  /** Accounts without a lease. Absent: the system cannot list accounts, or denies it to Coffer. */
  readonly unleased?: Found;
  /** Why the comparison is incomplete: the system's error, or a timeout. */
  readonly problem?: string;
  /** Why the system did not let Coffer list its accounts. */
  readonly listingRejection?: string;
  /** The system offers no way to check whether an account exists. */
  readonly isMute?: true;
}

export interface Found {
  readonly count: number;
  /** A sample. */
  readonly first: readonly string[];
}
