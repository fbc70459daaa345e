// A token. Service tokens are stored under the keyed hash of their id; the id itself is never stored.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { truncated } from "#lib/base/truncated.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import { clusterKey } from "#storage/key-areas.ts";

export type RevocationMode = "tree" | "orphans";

export interface TokenEntry {
  /** Keyed hash of the token's id. */
  name: string;
  accessor: string;
  policies: readonly string[];
  /** Path of the request that created it. */
  path: string;
  metadata: Readonly<Record<string, string>> | null;
  displayName: string;
  /** 0: unlimited. During the last use it is still 1, with `isLastUse`. */
  usesLeft: number;
  /** Keyed hash of the parent's id; undefined for an orphan. */
  parent?: string;
  /**
   * For a batch token, which is valid only while its parent is. The accessor distinguishes the parent from a
   * later token with the same custom id.
   */
  parentAccessor?: string;
  /** For an orphan: its ancestors. Absent in login tokens and older ones. */
  origin?: readonly TokenCreator[];
  /** The token is revoked once its path has another stamp (revoked-paths.ts). */
  revocationStamp?: number;
  createdAtMs: number;
  /** As issued; 0 never expires. */
  creationTtlSeconds: number;
  /** 0: never. */
  expiresAtMs: number;
  lastRenewalAtMs: number;
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
  renewable: boolean;
  /** The token role, which also applies to renewals. */
  role?: string;
  boundCidrs: readonly string[];
  entityId: string;
  /** Of its login, or of the ancestor whose entity it inherits. Read it with `loginAliasOf`. */
  loginAlias?: LoginAlias;
  /** The only policies that it inherits from its entity and groups; it gets no grants. Absent: all. */
  identityLimit?: readonly string[];
  /** Its creator's policies with a control group that it omits. They restrict it, and grant nothing. */
  restrictedBy?: readonly string[];
  cubbyholeId: string;
  /** Id of the namespace whose policies it has. */
  namespace: string;
  /** Path of that namespace, with trailing slash. Absent: the root. */
  namespacePath?: string;
  type: "service" | "batch";
  /** The auth mount whose login created it, and the data that it needs for renewals. */
  login?: {
    mountAccessor: string;
    mountUuid: string;
    internal: JsonObject;
    /** Of its role and mount, at its last renewal or login. Absent in imported and older tokens. */
    maxTtlSeconds?: number;
  };
  /** The last use is taken: no further requests are accepted, and the token is revoked after this one. */
  isLastUse?: boolean;
  /** Imported from another server, which may still renew it. */
  isImported?: true;
  /** For a wrapping token: the requester's display name. Absent in tokens of earlier releases. */
  wrappedBy?: string;
  /** A job is revoking it, either with its children or leaving them as orphans. */
  revoking?: RevocationMode;
}

export const tokenRecord = jsonRecord<TokenEntry>("token", 2, {
  oldest: 1,
});

/** One key space for all namespaces, since a child token may be in another namespace than its parent. */
export function tokenKey(name: string): string {
  return clusterKey("token", name);
}

/** How a lease refers to the token that requested it. */
export interface LeaseOwner {
  /** Name of the token that it is revoked with: the caller's token, or the parent of a batch token. */
  token?: string;
  /** A batch token is not stored, so this tells whether a prefix revocation covers it. */
  batchToken?: Pick<TokenEntry, "namespace" | "path" | "createdAtMs" | "expiresAtMs" | "revocationStamp">;
}

const MAX_COPIED_NAME = 1024;

/** The display name for other records and lists, which can repeat it thousands of times. */
export function shortDisplayName({ displayName }: Pick<TokenEntry, "displayName">): string {
  return truncated(displayName, MAX_COPIED_NAME);
}
