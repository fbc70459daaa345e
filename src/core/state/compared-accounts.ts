// What a comparison of leases with accounts has found on one server of a mount.

export interface ComparedAccounts {
  /** Its path as the root namespace sees it. */
  readonly mount: string;
  /** The engine's name of the server. */
  readonly connection: string;
  /** Live leases, and how many of them were compared. */
  readonly leases: number;
  readonly compared: number;
  /** Leases whose accounts are gone. */
  readonly lost: Found;
  /** Accounts without a lease. Absent: the server does not list accounts, or not for Coffer. */
  readonly unleased?: Found;
  /** Why not all was compared: the server's answer, or that none came. */
  readonly problem?: string;
  /** Nobody can ask this server for its accounts. */
  readonly isMute?: true;
}

export interface Found {
  readonly count: number;
  /** Enough to see what is concerned. */
  readonly first: readonly string[];
}
