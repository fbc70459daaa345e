// The caller who delegated access, as stored with an access grant or a broker service. It names the sources
// of the delegator's permissions, which the core rechecks on every use (core/tokens/delegations.ts).
import type { Capability } from "./operation.ts";

export type Scope = GivenPaths | GivenPolicies;

export interface GivenPaths {
  /** Relative to the recipient's namespace. A trailing `*` matches everything below. */
  readonly paths: readonly string[];
  readonly capabilities: readonly Capability[];
}

interface GivenPolicies {
  /** Policies in the recipient's namespace. */
  readonly policies: readonly string[];
}

/** What one login reported for its entity alias. */
export interface LoginAlias {
  readonly mountAccessor: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** The role's `alias_metadata`. Absent: it has none. */
  readonly customMetadata?: Readonly<Record<string, string>>;
}

export interface Delegator {
  /** The display name of the token. */
  readonly name: string;
  /** For a limited token, an ID that no entity has, so that code that ignores limits finds none. */
  readonly entityId: string;
  /** The entity of a token with `identityLimit` or `restrictedBy`. */
  readonly limitedEntityId?: string;
  readonly namespace: string;
  readonly namespacePath: string;
  /** The token's policies. Each counts only while the token, user or role still has it. */
  readonly policies: readonly string[];
  /** As in the token. */
  readonly identityLimit?: readonly string[];
  /** As in the token. */
  readonly restrictedBy?: readonly string[];
  /** As in the token. */
  readonly loginAlias?: LoginAlias;
  /** Absent in older records. */
  readonly token?: DelegatorToken;
  /** When that token was created. Absent in older records. */
  readonly createdAtMs?: number;
  /** Absent: the token does not descend from a login. */
  readonly login?: DelegatorLogin;
  /** The token role that issued the token or an ancestor, and when it did. */
  readonly tokenRole?: { readonly name: string; readonly atMs: number };
}

export type DelegatorToken = { readonly name: string; readonly accessor: string } | DelegatorBatchToken;

/** A batch token is not stored, so this is what decides whether it is valid. */
interface DelegatorBatchToken {
  readonly path: string;
  readonly createdAtMs: number;
  readonly expiresAtMs: number;
  readonly revocationStamp?: number;
  readonly parent?: string;
  readonly parentAccessor?: string;
}

export interface DelegatorLogin {
  readonly mountAccessor: string;
  /** As in the login's token, so that revoking its path also revokes what it delegated. */
  readonly path: string;
  readonly createdAtMs: number;
  readonly revocationStamp?: number;
  /** The user or role of the login. Absent: the auth method names none. */
  readonly record?: { readonly folder: string; readonly name: string };
  /** The entity alias of the login. */
  readonly aliasId?: string;
  /** The token's policies that count only while the auth method still gives them. */
  readonly policies: readonly string[];
  /** The token has all policies of its user or role, whose current ones then count without the token. */
  readonly isWhole: boolean;
  /**
   * The policies of a role or directory group count without the token. Absent in older records,
   * which an operator may have ended by revoking the token.
   */
  readonly followsRole?: true;
}
