// Identifies the token of every request. What is derived from a cached entry stays with it, so that a known
// token costs one digest and a few lookups, and allocates nothing while its policies are unchanged.

import { utf8 } from "#lib/base/bytes.ts";
import type { Connection } from "#lib/base/connection.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { invalidToken, permissionDenied } from "#lib/base/permission-denied.ts";
import { type Addresses, addressesIn, holdsAddress } from "#sdk/framework/bound-cidrs.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Caller } from "#sdk/logical/request.ts";
import type { ClientCredential } from "#sdk/logical/sub-requests.ts";
import {
  type CallerIdentity,
  type IdentityService,
  type TemplateContext,
  withIdentityPolicies,
} from "../model/caller-identity.ts";
import { LimitedAcl } from "../model/limited-acl.ts";
import { loginAliasOf } from "../model/login-alias.ts";
import { Principal, type PrincipalKind } from "../model/principal.ts";
import type { NamespaceRef, Presented } from "../model/services.ts";
import { parseTemplateExpression } from "../model/template-expression.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { CachedRecord } from "../state/state-cache.ts";
import { shortDisplayName, type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Delegations } from "./delegations.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import { readBatchToken } from "./read-batch-token.ts";
import type { PolicyService } from "./services.ts";
import { isParentOfBatch } from "./token-finder.ts";
import type { TokenIdHasher } from "./token-id-hasher.ts";
import { MAX_TOKEN_BYTES } from "./token-ids.ts";
import type { AncestorEntity, TokenLineage } from "./token-lineage.ts";
import { type CurrentEntry, tokenProblem, usedUpKey, usedUpRecord } from "./token-records.ts";

export interface TokenIdentifierOptions extends Pick<CoreThread, "cache" | "barrier" | "status"> {
  idHasher: TokenIdHasher;
  lineage: TokenLineage;
  current: CurrentEntry;
  delegations: Delegations;
  policies: PolicyService;
  identities: Pick<IdentityService, "find">;
}

interface Known {
  kind: PrincipalKind;
  entry: TokenEntry;
  /** Computed with `identity`. */
  caller: Caller;
  /** Undefined for a token without an entity. */
  identity: CallerIdentity | undefined;
  templates: TemplateContext | undefined;
  stored: Principal["stored"];
  /** Undefined: usable from any address. */
  bounds: Addresses | undefined;
  /** Key of the namespace's record; undefined: the root namespace. */
  namespace: string | undefined;
  /** From `TokenLineage`, as of its epoch `lineageEpoch`. */
  lineageUntilMs: number;
  foreignEntities: readonly AncestorEntity[];
  lineageEpoch: number;
  /** Valid while its ACL and `authPreconditions` are current. */
  identified: Principal | undefined;
}

/** `b.` marks tokens of imported servers. */
const BATCH_PREFIXES = ["hvb.", "b."].map(utf8);

export class TokenIdentifier {
  readonly #options: TokenIdentifierOptions;
  /** Derived from a cached entry, and released with it. */
  readonly #known = new WeakMap<CachedRecord<TokenEntry>, Known>();

  constructor(options: TokenIdentifierOptions) {
    this.#options = options;
  }

  /** @throws VaultError permission_denied, the same for every reason; the reason goes to the log */
  identify({ token, connection, namespacePath = "" }: Presented, nowMs: number): Principal {
    const id = idOf(token);
    if (isBatch(id)) return this.#batch(this.#knownBatch(id, nowMs), connection, nowMs).in(namespacePath);
    const known = this.#service(id, nowMs);
    this.#requireUsable(known, connection, nowMs);
    return this.#withRules(known).in(namespacePath);
  }

  /** The holder of a token that made a request earlier. @throws VaultError as `identify` */
  identifyRequester(
    token: TokenEntry,
    { connection, namespacePath = "" }: Omit<Presented, "token">,
    nowMs: number,
  ): Principal {
    if (token.type === "batch")
      return this.#batch(knownOf(token, undefined), connection, nowMs).in(namespacePath);
    const key = tokenKey(token.name);
    const known = this.#knownAt(key, this.#options.cache.read(tokenRecord, key), nowMs);
    // A later token may have the same custom ID.
    if (known?.entry.accessor !== token.accessor) throw invalidToken("it was revoked");
    this.#requireUsable(known, connection, nowMs);
    return this.#withRules(known).in(namespacePath);
  }

  entityOf({ token, connection }: Presented, nowMs: number): string {
    const id = idOf(token);
    const known = isBatch(id) ? this.#knownBatch(id, nowMs) : this.#service(id, nowMs);
    this.#requireUsable(known, connection, nowMs);
    return this.#identityOf(known.entry)?.entityId ?? "";
  }

  placeOf(token: Presented["token"], nowMs: number): NamespaceRef | undefined {
    if (!token || token.length === 0 || token.length > MAX_TOKEN_BYTES) return undefined;
    const id = token.reveal();
    return isBatch(id) ? this.#decoded(id, nowMs) : this.#stored(id).record.value;
  }

  /** @throws VaultError permission_denied when the credential's policies include `root` */
  identifyCredential(credential: ClientCredential, { namespace }: NamespaceRef, nowMs: number): Principal {
    if (credential.policies.includes(ROOT_POLICY))
      throw permissionDenied("the root policy is only valid for tokens");
    return this.#withRules(
      knownOf({ ...credentialEntry(credential, nowMs), namespace }, undefined, "credential"),
    );
  }

  countsUses(token: Presented["token"]): boolean {
    if (!token || token.length > MAX_TOKEN_BYTES) return false;
    const { cache, idHasher } = this.#options;
    const name = idHasher.nameOf(token.reveal());
    const entry = cache.read(tokenRecord, tokenKey(name)).value;
    // The request in question may have taken the last use.
    return entry ? entry.usesLeft !== 0 : cache.read(usedUpRecord, usedUpKey(name)).value !== undefined;
  }

  importPrincipal({ namespacePath = "" }: NamespaceRef, nowMs: number): Principal {
    const entry = credentialEntry({ name: "import", policies: [ROOT_POLICY] }, nowMs);
    const known = knownOf({ ...entry, namespace: ROOT_NAMESPACE }, undefined, "import");
    return this.#withRules(known).in(namespacePath);
  }

  /** A token that has since been used up and removed still serves the requests that consumed its uses. */
  refresh(
    { entry }: Pick<Principal, "entry">,
    { connection, namespacePath = "" }: Presented,
    nowMs: number,
  ): Principal {
    const { cache } = this.#options;
    const key = tokenKey(entry.name);
    const found = this.#knownAt(key, cache.read(tokenRecord, key), nowMs);
    // A later token may have the same custom ID.
    const current = found?.entry.accessor === entry.accessor ? found : undefined;
    const isGone = !current || current.entry.revoking !== undefined;
    if (isGone && cache.read(usedUpRecord, usedUpKey(entry.name)).value?.accessor !== entry.accessor)
      throw invalidToken("it was revoked");
    // Only the use limit is waived: the token may have expired, or been revoked by path or with an ancestor.
    const { revoking: _retired, ...latest } = current?.entry ?? entry;
    this.#requireUsable(knownOf({ ...latest, isLastUse: false }, undefined), connection, nowMs);
    const stored = isGone ? undefined : current.stored;
    return this.#withRules(knownOf(entry, stored)).in(namespacePath);
  }

  resume(entry: TokenEntry, at: Presented, nowMs: number): Principal {
    if (this.#options.idHasher.nameOf(idOf(at.token)) !== entry.name)
      throw invalidToken("the use is another token's");
    return this.refresh({ entry }, at, nowMs);
  }

  #stored(id: Uint8Array) {
    const key = tokenKey(this.#options.idHasher.nameOf(id));
    return { key, record: this.#options.cache.read(tokenRecord, key) };
  }

  #service(id: Uint8Array, nowMs: number): Known {
    const { key, record } = this.#stored(id);
    const known = this.#knownAt(key, record, nowMs);
    if (!known) throw invalidToken("unknown token");
    return known;
  }

  #knownAt(key: string, record: CachedRecord<TokenEntry>, nowMs: number): Known | undefined {
    if (!record.value) return undefined;
    const current = this.#options.current(record.value, nowMs);
    if (current !== record.value) return knownOf(current, { key, version: record.version });
    const known = this.#known.get(record);
    if (known) return known;
    const made = knownOf(record.value, { key, version: record.version });
    this.#known.set(record, made);
    return made;
  }

  #requireUsable(known: Known, connection: Connection, nowMs: number): void {
    const { entry, bounds, namespace } = known;
    const problem = tokenProblem(entry, nowMs);
    if (problem !== undefined) throw invalidToken(problem);
    const { lineage } = this.#options;
    if (known.lineageEpoch !== lineage.epoch) {
      known.lineageUntilMs = lineage.validUntilMs(entry);
      if (namespace !== undefined) known.foreignEntities = lineage.foreignEntities(entry);
      known.lineageEpoch = lineage.epoch;
    }
    if (nowMs >= known.lineageUntilMs) throw invalidToken("its path or an ancestor was revoked, or expired");
    if (bounds && !holdsAddress(bounds, connection.remoteAddress))
      throw invalidToken("the client's address is not in its bound CIDRs");
    if (namespace === undefined) return;
    const { cache, identities } = this.#options;
    // A deleted namespace's tokens are revoked gradually, so some may still exist.
    if (cache.read(namespaceRecord, namespace).value?.isClosing)
      throw invalidToken("its namespace was deleted");
    for (const ancestor of known.foreignEntities)
      if (identities.find(ancestor.namespace, ancestor.entityId)?.isDisabled ?? true)
        throw permissionDenied("the entity of its parent token is disabled or deleted");
  }

  #withRules(known: Known): Principal {
    const { policies } = this.#options;
    const identity = this.#identityOf(known.entry);
    if (identity !== known.identity) {
      known.identity = identity;
      known.templates = identity?.templatesOf(loginAliasOf(known.entry));
      known.caller = callerOf(known.entry, identity);
      known.identified = undefined;
      if (identity && known.stored) this.#options.cache.charge(bytesPerToken(identity));
    }
    const isLimited = known.entry.restrictedBy || (identity && known.entry.identityLimit);
    if (isLimited) return this.#withLimit(known, identity);
    if (identity?.grants) return this.#withGrants(known, identity);
    const acl = policies.aclFor(known.entry.namespace, known.caller.policies, known.templates);
    const before = known.identified;
    if (before?.acl === acl) return before;
    const { kind, entry, stored, caller } = known;
    const authPreconditions = [...policies.authPreconditions(), ...(identity?.authPreconditions ?? [])];
    const identified = new Principal({ kind, entry, stored, caller, acl, authPreconditions });
    known.identified = identified;
    return identified;
  }

  #withLimit(
    { kind, entry, caller, stored, templates }: Known,
    identity: CallerIdentity | undefined,
  ): Principal {
    const { policies } = this.#options;
    const limited = policies.aclFor(entry.namespace, caller.policies, templates);
    const restricting = new Set([...(identity?.policies ?? []), ...(entry.restrictedBy ?? [])]);
    const all = withIdentityPolicies(entry.policies, [...restricting]);
    const acl = new LimitedAcl(limited, policies.aclFor(entry.namespace, all, templates));
    return new Principal({
      kind,
      entry,
      stored,
      caller,
      acl,
      authPreconditions: [...policies.authPreconditions(), ...(identity?.authPreconditions ?? [])],
    });
  }

  /** Not cached: what a grant allows changes with time, and with its delegator. */
  #withGrants({ kind, entry, caller, stored, templates }: Known, identity: CallerIdentity): Principal {
    const { policies, delegations } = this.#options;
    const { namespace, namespacePath } = entry;
    const holder = { namespace, namespacePath, policies: caller.policies, templates };
    const ownAcl = policies.aclOf(holder);
    const own = [...policies.authPreconditions(), ...identity.authPreconditions];
    const grants = delegations.grantsOf(identity, { ...holder, acl: ownAcl });
    const authPreconditions = [...own, ...grants.flatMap((grant) => grant.authPreconditions)];
    const acl = policies.aclOf({ ...holder, grants });
    return new Principal({ kind, entry, stored, caller, acl, ownAcl, authPreconditions });
  }

  #identityOf({ namespace, entityId }: TokenEntry): CallerIdentity | undefined {
    if (entityId === "") return undefined;
    const identity = this.#options.identities.find(namespace, entityId);
    if (!identity) throw invalidToken("its entity was deleted");
    if (identity.isDisabled) throw permissionDenied("its entity is disabled");
    return identity;
  }

  #decoded(id: Uint8Array, nowMs: number): TokenEntry | undefined {
    const { barrier, idHasher, cache, status } = this.#options;
    const rewoundMs = status.get("rewoundMs");
    return readBatchToken(
      { barrier, idHasher, nowMs, rewoundMs, read: (kind, key) => cache.read(kind, key).value },
      new TextDecoder().decode(id),
    );
  }

  #knownBatch(id: Uint8Array, nowMs: number): Known {
    const entry = this.#decoded(id, nowMs);
    if (!entry) throw invalidToken("not a batch token of this cluster");
    return knownOf(entry, undefined);
  }

  #batch(known: Known, connection: Connection, nowMs: number): Principal {
    const { entry } = known;
    this.#requireUsable(known, connection, nowMs);
    const identified = this.#withRules(known);
    if (!entry.parent) return identified;
    const key = tokenKey(entry.parent);
    const parent = this.#options.cache.read(tokenRecord, key);
    if (!parent.value || !isParentOfBatch(this.#options.current(parent.value, nowMs), entry, nowMs))
      throw invalidToken("its parent token is no longer valid");
    return identified.requiring([{ key, version: parent.version }]);
  }
}

/** A temporary token entry for a caller who has no token. It is valid for one request. */
export function credentialEntry(
  { name, policies }: Omit<ClientCredential, "current">,
  nowMs: number,
): Omit<TokenEntry, "namespace"> {
  return {
    name: "",
    accessor: "",
    policies,
    path: "",
    metadata: null,
    displayName: name,
    usesLeft: 0,
    createdAtMs: nowMs,
    creationTtlSeconds: 0,
    expiresAtMs: 0,
    lastRenewalAtMs: 0,
    explicitMaxTtlSeconds: 0,
    periodSeconds: 0,
    renewable: false,
    boundCidrs: [],
    entityId: "",
    cubbyholeId: "",
    type: "batch",
  };
}

function idOf(token: Presented["token"]): Uint8Array {
  if (!token || token.length === 0) throw permissionDenied("no token");
  if (token.length > MAX_TOKEN_BYTES) throw invalidToken("token too long");
  return token.reveal();
}

function isBatch(id: Uint8Array): boolean {
  return BATCH_PREFIXES.some((prefix) => prefix.every((letter, at) => id[at] === letter));
}

function knownOf(entry: TokenEntry, stored: Principal["stored"], kind: PrincipalKind = "token"): Known {
  const { boundCidrs, expiresAtMs, policies, namespacePath = "" } = entry;
  // As in Vault, a non-expiring root token works from any address, so wrong CIDRs cannot lock everyone out.
  const isBound = boundCidrs.length > 0 && !(expiresAtMs === 0 && policies.includes(ROOT_POLICY));
  const bounds = isBound ? addressesIn(boundCidrs) : undefined;
  const caller = callerOf(entry, undefined);
  const namespace = namespacePath === "" ? undefined : namespaceKey(namespacePath);
  return {
    kind,
    entry,
    caller,
    identity: undefined,
    templates: undefined,
    stored,
    bounds,
    namespace,
    lineageUntilMs: 0,
    foreignEntities: [],
    lineageEpoch: -1,
    identified: undefined,
  };
}

/** Each cached token has its own copy of the preconditions and policy names, and two in its audit text. */
function bytesPerToken({ authPreconditions, policies }: CallerIdentity): number {
  return policies.reduce((bytes, name) => bytes + 24 + 2 * name.length, 8 * authPreconditions.length);
}

export function callerOf(entry: TokenEntry, identity: CallerIdentity | undefined): Caller {
  return {
    accessor: entry.accessor,
    displayName: shortDisplayName(entry),
    policies: identity
      ? withIdentityPolicies(entry.policies, inheritedPolicies(entry, identity.policies))
      : entry.policies,
    isRoot: entry.policies.includes(ROOT_POLICY),
    entityId: identity?.entityId ?? entry.entityId,
    metadata: entry.metadata ?? {},
    tokenType: entry.type,
    expiresAtMs: entry.expiresAtMs,
    hasCountedUses: entry.usesLeft !== 0,
    cubbyholeId: entry.type === "service" ? entry.cubbyholeId : undefined,
    identityValue(text) {
      const expression = identity && parseTemplateExpression(text);
      return expression && identity.templatesOf(loginAliasOf(entry)).valueOf(expression);
    },
  };
}
