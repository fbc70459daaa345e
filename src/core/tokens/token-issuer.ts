// Issues tokens. Service tokens are stored; the id of a batch token is its own entry. The caller has already
// decided what the token may do, and the type of `policies` allows `root` only where the caller may grant it.

import { encodeBase64Url, utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import type { GrantablePolicyNames } from "#sdk/logical/policy-names.ts";
import { withIdentityPolicies } from "../model/caller-identity.ts";
import type { MintedToken } from "../model/core-response.ts";
import { sourceOfToken } from "../model/lease-source.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { countLease, hasRoom, quotaExceeded } from "../state/lease-counts.ts";
import { type TokenEntry, tokenKey } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { encodeBatchToken } from "./batch-token.ts";
import { TOKEN_SALT_KEY, type TokenIdHasher, tokenSaltRecord } from "./token-id-hasher.ts";
import { MAX_TOKEN_BYTES, newAccessor, newServiceTokenId } from "./token-ids.ts";
import type { TokenLineage } from "./token-lineage.ts";
import { TokenRecords } from "./token-records.ts";

/**
 * For the first token of a cluster, generated root tokens and children of root tokens. No other code can
 * produce this type.
 */
export type RootPolicies = readonly ["root"];

/** For tokens of wrapped responses and held requests. No other token can have these policies. */
type WrappingPolicies = readonly ["response-wrapping" | "control-group"];

/** The final settings of a new token. */
export interface TokenSpec {
  namespace: string;
  /** Absent or "": the root. */
  namespacePath?: string | undefined;
  type: "service" | "batch";
  policies: GrantablePolicyNames | RootPolicies | WrappingPolicies;
  /** Path of the request that creates the token. */
  path: string;
  displayName: string;
  metadata: Readonly<Record<string, string>> | null;
  /** Undefined: an orphan. */
  parent: TokenEntry | undefined;
  origin?: TokenEntry["origin"];
  /** 0: never expires. */
  ttlSeconds: number;
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
  renewable: boolean;
  /** 0: unlimited. */
  numUses: number;
  boundCidrs: readonly string[];
  entityId: string;
  loginAlias?: TokenEntry["loginAlias"];
  identityLimit?: readonly string[];
  restrictedBy?: readonly string[];
  /** The token role that creates it. */
  role?: string;
  login?: NonNullable<TokenEntry["login"]>;
  wrappedBy?: TokenEntry["wrappedBy"];
  /** Chosen by the client. */
  id?: string;
  warnings: readonly string[];
}

/** The fields that service and batch tokens have in common. */
function entryOf(spec: TokenSpec, nowMs: number, revocationStamp: number | undefined): TokenEntry {
  return {
    name: "",
    accessor: "",
    policies: spec.policies,
    path: spec.path,
    metadata: spec.metadata,
    displayName: spec.displayName,
    usesLeft: spec.numUses,
    createdAtMs: nowMs,
    creationTtlSeconds: spec.ttlSeconds,
    expiresAtMs: spec.ttlSeconds === 0 ? 0 : nowMs + spec.ttlSeconds * 1000,
    lastRenewalAtMs: 0,
    explicitMaxTtlSeconds: spec.explicitMaxTtlSeconds,
    periodSeconds: spec.periodSeconds,
    renewable: spec.renewable,
    ...(spec.role !== undefined && { role: spec.role }),
    boundCidrs: spec.boundCidrs,
    entityId: spec.entityId,
    ...(spec.loginAlias && { loginAlias: spec.loginAlias }),
    ...(spec.identityLimit && { identityLimit: spec.identityLimit }),
    ...(spec.restrictedBy && { restrictedBy: spec.restrictedBy }),
    cubbyholeId: "",
    namespace: spec.namespace,
    ...(spec.namespacePath && { namespacePath: spec.namespacePath }),
    type: spec.type,
    ...(spec.origin && { origin: spec.origin }),
    ...(revocationStamp !== undefined && { revocationStamp }),
    ...(spec.login && { login: spec.login }),
    ...(spec.wrappedBy && { wrappedBy: spec.wrappedBy }),
  };
}

function mintedToken(entry: TokenEntry, id: string, { ttlSeconds, warnings }: TokenSpec): MintedToken {
  return { ...shownToken(entry, id, ttlSeconds), warnings };
}

/** The token with the policies of its entity. */
export function withIdentity(token: MintedToken, identityPolicies: readonly string[]): MintedToken {
  if (identityPolicies.length === 0) return token;
  const policies = withIdentityPolicies(token.tokenPolicies, identityPolicies);
  return { ...token, policies, identityPolicies };
}

/** A token as clients see it. @param id "" when the client knows the token only by its accessor */
export function shownToken(entry: TokenEntry, id: string, leaseSeconds: number): MintedToken {
  return {
    clientToken: id,
    accessor: entry.accessor,
    policies: entry.policies,
    tokenPolicies: entry.policies,
    identityPolicies: [],
    metadata: entry.metadata,
    leaseSeconds,
    renewable: entry.renewable,
    entityId: entry.entityId,
    type: entry.type,
    orphan: entry.parent === undefined,
    numUses: entry.usesLeft,
  };
}

/** Issues a stored token. @throws VaultError invalid_request for a chosen id that is taken */
function issueServiceToken(
  transaction: Transaction,
  spec: TokenSpec,
  idHasher: Pick<TokenIdHasher, "nameOf">,
  revocationStamp?: number,
): MintedToken {
  const records = new TokenRecords(idHasher);
  const id = spec.id ?? newServiceTokenId();
  const name = idHasher.nameOf(utf8(id));
  if (spec.id === undefined) transaction.require(tokenKey(name), 0);
  else if (records.byName(transaction, name)) throwInvalid("cannot create a token with a duplicate ID");
  const entry: TokenEntry = {
    ...entryOf(spec, transaction.nowMs, revocationStamp),
    name,
    accessor: newAccessor(),
    cubbyholeId: newAccessor(),
    ...(spec.parent && { parent: spec.parent.name }),
  };
  const source = sourceOfToken(entry);
  if (source && !countLease(transaction, tokenKey(name), source)) throw quotaExceeded(source);
  records.add(transaction, entry);
  return mintedToken(entry, id, spec);
}

/** Validating a token reads all of its ancestors, unless they are cached. */
const MAX_ANCESTORS = 10_000;

export class TokenIssuer {
  readonly #thread: Pick<CoreThread, "barrier" | "status">;
  readonly #idHasher: TokenIdHasher;
  readonly #lineage: TokenLineage;

  constructor(
    thread: Pick<CoreThread, "barrier" | "status">,
    idHasher: TokenIdHasher,
    lineage: TokenLineage,
  ) {
    this.#lineage = lineage;
    this.#thread = thread;
    this.#idHasher = idHasher;
  }

  issue(transaction: Transaction, spec: TokenSpec): MintedToken {
    if (spec.parent && this.#lineage.ancestorCount(spec.parent) >= MAX_ANCESTORS)
      throwInvalid(`a token can have at most ${MAX_ANCESTORS} ancestors: create an orphan token instead`);
    const stamp = this.#lineage.stamp(spec);
    return spec.type === "batch"
      ? this.#batch(transaction, spec, stamp)
      : issueServiceToken(transaction, spec, this.#idHasher, stamp);
  }

  #batch(transaction: Transaction, spec: TokenSpec, revocationStamp: number): MintedToken {
    const { parent } = spec;
    const entry: TokenEntry = {
      ...entryOf(spec, Math.floor(transaction.nowMs / 1000) * 1000, revocationStamp),
      renewable: false,
      ...(parent && { parent: parent.name, parentAccessor: parent.accessor }),
    };
    // As in Vault, a full quota rejects batch tokens, although it does not count them.
    const source = sourceOfToken(entry);
    if (source && !hasRoom(transaction, source)) throw quotaExceeded(source);
    const id = encodeBatchToken(this.#thread.barrier, entry, this.#thread.status.get("rewoundMs"));
    if (id.length > MAX_TOKEN_BYTES) {
      const reason = `batch token would be longer than ${MAX_TOKEN_BYTES} bytes: use fewer policies or less metadata`;
      throwInvalid(reason);
    }
    return mintedToken(entry, id, spec);
  }
}

/** A cluster's first token, or one generated with the unseal keys: an orphan that never expires. */
export function rootToken(id: string | undefined): TokenSpec {
  return {
    namespace: ROOT_NAMESPACE,
    type: "service",
    policies: ["root"],
    path: "auth/token/root",
    displayName: "root",
    metadata: null,
    parent: undefined,
    ttlSeconds: 0,
    explicitMaxTtlSeconds: 0,
    periodSeconds: 0,
    renewable: false,
    numUses: 0,
    boundCidrs: [],
    entityId: "",
    ...(id !== undefined && { id }),
    warnings: [],
  };
}

/**
 * Writes the first records of a new cluster's tokens: the salt, and the root token that init returns.
 * @param wantedId for development servers; random by default. @returns the root token
 */
export function seedTokens(transaction: Transaction, wantedId: string | undefined): string {
  const salt = randomBytes(32);
  // The salt is not stored yet, so no cache can have it.
  const idHasher = { nameOf: (id: Uint8Array) => encodeBase64Url(hmacSha256(salt, id)) };
  transaction.write(tokenSaltRecord, TOKEN_SALT_KEY, salt);
  return issueServiceToken(transaction, rootToken(wantedId), idHasher).clientToken;
}
