// Grants of auth methods and engines, for which the core issues tokens and leases.
import type { JsonObject } from "#lib/base/json/raw-json.ts";

type TokenType = "service" | "batch";

/** The `token_*` settings of a role or user. Durations in seconds; 0 means the mount's setting. */
export interface TokenSettings {
  policies: readonly string[];
  ttlSeconds: number;
  maxTtlSeconds: number;
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
  numUses: number;
  boundCidrs: readonly string[];
  noDefaultPolicy: boolean;
  type: TokenType | "default" | "default-service" | "default-batch";
  /** For the custom metadata of the login's entity alias. */
  aliasMetadata?: Readonly<Record<string, string>>;
}

/** A successful login. Only this lets an auth method grant a token. The policies never contain `root`. */
export interface AuthGrant {
  settings: TokenSettings;
  /** Without the mount's name, which the core adds. */
  displayName: string;
  metadata: Readonly<Record<string, string>>;
  /** Name of the user in the auth method, for the entity alias. */
  alias: { name: string; metadata: Readonly<Record<string, string>> };
  renewable: boolean;
  /** Stored with the token and passed to `renew`. */
  internal: JsonObject;
  /** On renewal: `internal` replaces the stored value. */
  replacesInternal?: true;
  /** Names of external groups that this login reported. */
  groupAliases?: readonly string[];
  /** Those that the directory reported, without the ones that a user's record adds. Absent: all. */
  directoryGroups?: readonly string[];
  /**
   * On renewal: the groups are those of the token's own login, so a newer login overrides them.
   * "possibly": they may also be current, so the user keeps only the groups that both report.
   */
  repeatsGroups?: true | "possibly";
}

/** A secret that is returned with a lease. The lease stores `internal` for renewal and revocation. */
export interface SecretGrant {
  /** The name of the engine's secret, which renews and revokes it. */
  kind: string;
  /** Its server, as in `Connection`. Absent: it is in the mount's storage. */
  connection?: string;
  /** As in `Connection`. */
  width?: number;
  /** The role's TTL; undefined: the mount's. */
  ttlSeconds?: number | undefined;
  maxTtlSeconds?: number | undefined;
  renewable: boolean;
  internal: JsonObject;
  /** Runs in the handler's transaction, so that the engine can store the lease ID for `isLeaseLive`. */
  onLease?(leaseId: string): void;
}
