// The identity service of one thread: who is behind a token, and which entity a login belongs to.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import type {
  CallerIdentity,
  IdentityService,
  LoginIdentity,
  MfaLogin,
  MissingFactor,
  ReportedGroups,
  TemplateContext,
  TokenIdentity,
} from "../model/caller-identity.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { jobRecord } from "../state/job-record.ts";
import { type MountEntry, storedAt } from "../state/mount-entry.ts";
import { mountRemovalKey } from "../state/mount-removal-job.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  DAY_MS,
  type Entity,
  entityKey,
  entityRecord,
  isEntityKey,
  mergedKey,
  newAlias,
  newEntity,
  seenAt,
  withEnabledAliases,
  withReported,
} from "./entity.ts";
import {
  type Group,
  groupKey,
  groupRecord,
  groupsAbove,
  groupsHolding,
  isHeldBy,
  unitedPolicies,
} from "./group.ts";
import { type GroupReader, IdentityRecords } from "./identity-records.ts";
import { IdentityTemplates, templatesByLogin } from "./identity-templates.ts";
import { idRecord } from "./indexed-records.ts";
import { KnownGroups } from "./known-groups.ts";
import { missingMfa } from "./mfa/missing-factor.ts";
import { MfaServices } from "./mfa/services/factor-services.ts";

const MAX_KNOWN = 16_384;
/** Heap size of an identity, and of its references to one record, such as a group. */
const BYTES_PER_IDENTITY = 512;
const BYTES_PER_RECORD = 20;
const BYTES_PER_POLICY = 8;

/**
 * A thread's cache of the entities behind recent tokens. Group policies and templates are computed once per
 * record version, so a request needs one lookup.
 */
class KnownIdentities {
  readonly #cache: StateCache;
  /** By the key of their record. */
  readonly #known = new BoundedCache<string, CallerIdentity>(MAX_KNOWN);

  constructor(cache: StateCache) {
    this.#cache = cache;
    cache.onRelease(() => this.#known.clear());
    cache.onChange("identity", (key) => this.#changed(key));
    cache.onChange("job", (key) => {
      if (key?.startsWith(mountRemovalKey(""))) this.#known.clear();
    });
  }

  /** `undefined`: the entity is gone. @throws VaultError sealed */
  find(namespace: string, entityId: string): CallerIdentity | undefined {
    const key = entityKey(namespace, entityId);
    return this.#known.get(key) ?? this.#read(key, namespace, entityId);
  }

  #read(key: string, namespace: string, entityId: string): CallerIdentity | undefined {
    const { value: stored, precondition } = this.#cache.retain(entityRecord, key);
    if (!stored) {
      const merged = this.#cache.read(idRecord, mergedKey(namespace, entityId)).value;
      return merged && this.find(namespace, merged.id);
    }
    const authPreconditions = [precondition];
    const entity = withEnabledAliases(stored, (mountUuid) => {
      const removal = mountRemovalKey(mountUuid);
      if (this.#cache.read(jobRecord, removal).value) return true;
      authPreconditions.push({ key: removal, version: 0 });
      return false;
    });
    const groups = groupsAbove(entity, (id) => {
      const record = this.#cache.retain(groupRecord, groupKey(namespace, id));
      authPreconditions.push(record.precondition);
      return record.value;
    });
    const identity: CallerIdentity = {
      entityId,
      isDisabled: entity.isDisabled,
      policies: unitedPolicies(entity.policies, groups),
      templatesOf: templatesByLogin(entity, [...groups.direct, ...groups.inherited], this.#cache),
      aliases: entity.aliases,
      seenAtMs: entity.seenAtMs,
      ...(entity.grants?.length && { grants: entity.grants }),
      authPreconditions,
    };
    this.#cache.charge(
      BYTES_PER_IDENTITY +
        authPreconditions.length * BYTES_PER_RECORD +
        identity.policies.length * BYTES_PER_POLICY,
    );
    this.#known.set(key, identity);
    return identity;
  }

  /** A changed group may be an ancestor of any entity's groups. */
  #changed(key: string | undefined): void {
    if (key !== undefined && isEntityKey(key)) this.#known.delete(key);
    else this.#known.clear();
  }
}

export interface IdentityOptions extends Pick<CoreThread, "cache" | "pause"> {
  /** HMAC with the cluster's salt. */
  hashText(text: Uint8Array): string;
  /** The auth or secrets mount with this accessor. */
  mountOf(transaction: Transaction, namespace: string, accessor: string): MountEntry | undefined;
  authMounts(transaction: Transaction, namespace: string): Promise<readonly MountEntry[]>;
  /** Wall-clock time, for TOTP codes and the claims of identity tokens. */
  wallMs(): number;
  /** For external MFA services. */
  readonly egress: EgressExchange;
  /** No log entry can be larger. */
  readonly maxWriteBytes: number;
}

export class Identity implements IdentityService {
  readonly #options: IdentityOptions;
  readonly #known: KnownIdentities;
  readonly #groups: KnownGroups;
  readonly #services: MfaServices;

  constructor(options: IdentityOptions) {
    this.#options = options;
    this.#known = new KnownIdentities(options.cache);
    this.#groups = new KnownGroups(options.cache);
    this.#services = new MfaServices(options);
  }

  find(namespace: string, entityId: string): CallerIdentity | undefined {
    return this.#known.find(namespace, entityId);
  }

  wallMs(): number {
    return this.#options.wallMs();
  }

  records(transaction: Transaction, namespace: string): IdentityRecords {
    // The prefix separates these hashes from those of tokens.
    const hashName = (name: string): string => this.#options.hashText(utf8(`identity\n${name}`));
    return new IdentityRecords({
      transaction,
      namespace,
      hashName,
      maxWriteBytes: this.#options.maxWriteBytes,
    });
  }

  mountOf(transaction: Transaction, namespace: string, accessor: string): MountEntry | undefined {
    return this.#options.mountOf(transaction, namespace, accessor);
  }

  authMounts(transaction: Transaction, namespace: string): Promise<readonly MountEntry[]> {
    return this.#options.authMounts(transaction, namespace);
  }

  /** The entity with this id, or the one that it was merged into. */
  currentEntity(transaction: Transaction, namespace: string, id: string): Entity | undefined {
    return currentEntity(this.records(transaction, namespace), id);
  }

  missingMfa(transaction: Transaction, login: MfaLogin): MaybePromise<MissingFactor | undefined> {
    return missingMfa(transaction, login, {
      wallMs: () => this.#options.wallMs(),
      services: this.#services,
      templatesOf: (entityId) => this.#templatesOf(transaction, login.origin.namespace, entityId),
    });
  }

  /** Read in the transaction, since this login may have created the entity. */
  #templatesOf(transaction: Transaction, namespace: string, entityId: string): TemplateContext | undefined {
    const records = this.records(transaction, namespace);
    const entity = currentEntity(records, entityId);
    if (!entity) return undefined;
    const subject = records.subjectOf(entity);
    return new IdentityTemplates(subject.entity, subject.groups);
  }

  logIn(transaction: Transaction, login: LoginIdentity): TokenIdentity | undefined {
    const { alias, mount, namespace } = login;
    if (alias.name === "") return undefined;
    const records = this.records(transaction, namespace);
    const found = records.entityByAlias(mount.uuid, alias.name);
    if (found?.isDisabled) {
      throw permissionDenied("its entity is disabled");
    }
    // Imported entities can have several aliases on one mount.
    const stored = found?.aliases.filter(({ mountUuid }) => mountUuid === mount.uuid) ?? [];
    if (stored.length > 0 && !stored.some(({ name }) => hasSameSpaces(name, alias.name)))
      throw permissionDenied("its name differs from an entity alias only by leading or trailing whitespace");
    const known = found ? withLogin(found, login, records.nowMs) : entityOfLogin(login, records.nowMs);
    const reader = this.#groups.readerFor(records);
    const entity = afterLogin(reader, known, { mountUuid: mount.uuid, nowMs: records.nowMs }, login);
    if (entity !== found) records.entities.save(found, entity);
    const groups = records.groupsOf(entity, reader);
    return {
      entityId: entity.id,
      policies: unitedPolicies(entity.policies, groups),
      formerIds: entity.mergedIds,
      groupIds: [...groups.direct, ...groups.inherited].map(({ id }) => id),
    };
  }

  renew(transaction: Transaction, token: TokenEntry, reported: ReportedGroups): void {
    if (token.entityId === "" || !token.login) return;
    const records = this.records(transaction, token.namespace);
    const found = currentEntity(records, token.entityId);
    if (!found) return;
    const login = { mountUuid: token.login.mountUuid, nowMs: records.nowMs };
    const entity = afterRenewal(this.#groups.readerFor(records), found, login, reported);
    if (entity !== found) records.entities.save(found, entity);
  }

  policiesOfGroups(transaction: Transaction, mount: MountEntry, names: readonly string[]): readonly string[] {
    const records = this.records(transaction, storedAt(mount).namespace);
    const reader = this.#groups.readerFor(records);
    const direct = names.flatMap((name) => reportedGroup(reader, mount.uuid, name) ?? []);
    return policiesWithInherited(records, direct);
  }

  policiesOf(
    transaction: Transaction,
    { namespace, entityId }: Pick<TokenEntry, "namespace" | "entityId">,
  ): readonly string[] {
    if (entityId === "") return [];
    const records = this.records(transaction, namespace);
    const entity = currentEntity(records, entityId);
    return entity
      ? unitedPolicies(entity.policies, records.groupsOf(entity, this.#groups.readerFor(records)))
      : [];
  }
}

/** The entity, or the one that it was merged into. */
export function currentEntity(records: IdentityRecords, id: string): Entity | undefined {
  const { entities, namespace } = records;
  return entities.byId(id) ?? entities.byIndex(mergedKey(namespace, id));
}

function policiesWithInherited(records: IdentityRecords, direct: readonly Group[]): readonly string[] {
  return unitedPolicies([], { direct, inherited: groupsHolding(direct, (id) => records.groups.byId(id)) });
}

/** Lookups ignore surrounding whitespace, but to an identity provider, `admin ` is not `admin`. */
function hasSameSpaces(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

function reportedGroup(reader: GroupReader, mountUuid: string, name: string): Group | undefined {
  const group = reader.byAlias(mountUuid, name);
  return name === name.trim() || hasSameSpaces(group?.alias?.name ?? "", name) ? group : undefined;
}

function entityOfLogin({ alias, mount, customMetadata = {} }: LoginIdentity, nowMs: number): Entity {
  const known = withReported(newAlias(mount, nowMs, { name: alias.name }), { ...alias, customMetadata });
  return newEntity(nowMs, { aliases: [known] });
}

/** The alias with this login's metadata and role; the same object if they are unchanged. */
function withLogin(
  entity: Entity,
  { alias, mount, customMetadata = {} }: LoginIdentity,
  nowMs: number,
): Entity {
  const known = entity.aliases.find(({ mountUuid }) => mountUuid === mount.uuid);
  const reported = known && withReported(known, { ...alias, customMetadata });
  if (!reported || reported === known) return entity;
  const changed = { ...reported, updatedAtMs: nowMs };
  return { ...entity, aliases: entity.aliases.map((each) => (each === known ? changed : each)) };
}

function afterLogin(
  reader: GroupReader,
  entity: Entity,
  { mountUuid, nowMs }: { mountUuid: string; nowMs: number },
  { groupAliases: names = [], directoryGroups = names }: ReportedGroups,
): Entity {
  return seenAt(inReportedGroups(reader, entity, { mountUuid, names }), mountUuid, directoryGroups, nowMs);
}

function afterRenewal(
  reader: GroupReader,
  entity: Entity,
  login: { mountUuid: string; nowMs: number },
  reported: ReportedGroups,
): Entity {
  if (!reported.repeatsGroups) return afterLogin(reader, entity, login, reported);
  const last = entity.aliases.find(({ mountUuid }) => mountUuid === login.mountUuid)?.lastLogin;
  const isKept = (name: string) => reported.repeatsGroups === true || reported.groupAliases?.includes(name);
  // The last login stays on record, so that renewing its own token brings back what an older token lacks.
  if (last)
    return afterLogin(reader, entity, login, {
      groupAliases: last.groups.filter(isKept),
      directoryGroups: last.groups,
    });
  // An imported alias does not record its last login, whose result the memberships already are.
  return login.nowMs - (entity.seenAtMs ?? 0) < DAY_MS ? entity : { ...entity, seenAtMs: login.nowMs };
}

/**
 * Sets the entity's external groups for this mount to those that the login reported. Returns the same object
 * if nothing changes.
 */
function inReportedGroups(
  reader: GroupReader,
  entity: Entity,
  reported: { mountUuid: string; names: readonly string[] },
): Entity {
  const { mountUuid, names } = reported;
  const isHeld = isHeldBy(entity);
  const isOther = (id: string): boolean => {
    const group = reader.byId(id);
    return group !== undefined && group.alias?.mountUuid !== mountUuid && isHeld(group);
  };
  const groups = [...new Set(names.flatMap((name) => reportedGroup(reader, mountUuid, name)?.id ?? []))];
  const groupIds = [...new Set([...entity.groupIds.filter(isOther), ...groups])];
  const known = entity.aliases.find((alias) => alias.mountUuid === mountUuid);
  if (hasSame(groupIds, entity.groupIds) && (!known || hasSame(groups, known.groupIds))) return entity;
  const aliases = entity.aliases.map((each) => (each === known ? { ...known, groupIds: groups } : each));
  return { ...entity, aliases, groupIds };
}

function hasSame(ids: readonly string[], before: readonly string[] | undefined): boolean {
  const known = new Set(before);
  return ids.length === before?.length && ids.every((id) => known.has(id));
}
