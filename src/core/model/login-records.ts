// The login behind a delegator: whether it is still valid, and which policies it would get now.
import { prefixesOf, withoutLastSlashes } from "#lib/base/slashes.ts";
import type { Delegator, DelegatorLogin } from "#sdk/logical/delegator.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { type MountEntry, storedAt } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { isRevokedByPath, revokedAtMs, revokePath } from "../state/revoked-paths.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { CallerAlias, CallerIdentity, IdentityService } from "./caller-identity.ts";
import { MAX_MOUNT_SEGMENTS, type Route } from "./route.ts";

export interface AuthMounts {
  at(namespace: string, path: string): MountEntry | undefined;
  byAccessor(transaction: Transaction, namespace: string, accessor: string): MountEntry | undefined;
  engineOfMount(entry: MountEntry): AnyEngine | undefined;
}

export interface CurrentLogin {
  /** The policies of the user's or role's own record. They count without a valid token. */
  readonly ofRecord: readonly string[];
  /** What the auth method would give this login now, with the groups that it last reported. */
  readonly policies: readonly string[];
  /** The policies of the external groups with those names, even of groups created after the login. */
  readonly ofExternalGroups: readonly string[];
  /** Coffer stores the account, or has recently seen it log in. */
  readonly isConfirmed: boolean;
}

/** How long an external login keeps a delegation without `followsRole` working. */
const CONFIRMED_FOR_MS = 30 * 86_400_000;

/** The folder whose records each belong to one user: `users`, or `map/users` for GitHub. */
const USERS = /(^|\/)users$/;

/** Records the deletion of a user or role, to distinguish it from a later one of the same name. */
export function noteDeletion(transaction: Transaction, { mount, match, relative }: Route): void {
  const { kind, type, path } = mount.entry;
  if (kind !== "auth") return;
  const name = withoutLastSlashes(match?.normalizedPath ?? relative);
  const folders = type === "token" ? ["roles"] : mount.engine.grantedLogins?.map(({ folder }) => folder);
  if (folders?.some((folder) => name.startsWith(`${folder}/`)))
    revokePath(transaction, storedAt(mount.entry).namespace, deletionPath(path, name));
}

/** @param record the API path of a user or role, below its mount */
export function wasDeletedSince(
  transaction: Transaction,
  { namespace, path }: { readonly namespace: string; readonly path: string },
  record: string,
  sinceMs: number,
): boolean {
  const deletedAtMs = revokedAtMs(transaction, namespace, deletionPath(path, record));
  return deletedAtMs !== undefined && sinceMs <= deletedAtMs;
}

function deletionPath(mountPath: string, record: string): string {
  return `${mountPath}${record.toLowerCase()}/`;
}

/** Auth methods report the name under Vault's keys. A batch token has only the metadata. */
export function recordName(
  { login, metadata }: Pick<TokenEntry, "login" | "metadata">,
  isUser: boolean,
  type: string,
): string | undefined {
  const { username, role, role_name, ec2 } = login?.internal ?? {};
  const ofEc2 = (ec2 as { readonly roleName?: string } | undefined)?.roleName;
  // A JWT claim can be mapped to any metadata key except `role`.
  const ofJwt = type === "jwt" || type === "oidc" ? metadata?.role : undefined;
  const names = isUser
    ? [username, metadata?.username]
    : [role, role_name, ofEc2, ofJwt, metadata?.role_name, metadata?.cert_name, metadata?.role];
  return names.find((name) => typeof name === "string");
}

export function isUserLogin({ record }: DelegatorLogin): boolean {
  return record !== undefined && USERS.test(record.folder);
}

type Login = Omit<DelegatorLogin, "policies" | "isWhole">;

export class LoginRecords {
  readonly #mounts: AuthMounts;
  readonly #identities: Pick<IdentityService, "policiesOfGroups">;

  constructor(mounts: AuthMounts, identities: Pick<IdentityService, "policiesOfGroups">) {
    this.#mounts = mounts;
    this.#identities = identities;
  }

  /** @param token `origin` itself, or a descendant @returns undefined: no login issued `origin` */
  loginOf(
    transaction: Transaction,
    origin: TokenEntry,
    token: TokenEntry,
    identity: CallerIdentity | undefined,
  ): DelegatorLogin | undefined {
    const mount = this.#mountOf(transaction, origin);
    if (!mount) return undefined;
    const { path, createdAtMs, revocationStamp } = origin;
    const alias = identity?.aliases.find(({ mountAccessor }) => mountAccessor === mount.accessor);
    const record = this.#recordOf(transaction, mount, origin);
    const own = this.#policiesAt(transaction, mount, record, [])?.policies ?? [];
    // A CEL role computes its policies at login, and older records lack a login's groups.
    const isMapped = this.#recordsAt(mount).some(({ policiesOfLogin }) => policiesOfLogin);
    const isReproducible = record && !record.folder.startsWith("cel/") && (!isMapped || alias?.lastLogin);
    // A child token with fewer policies must not delegate what only its parent has.
    const isWhole =
      !token.identityLimit &&
      (token === origin || own.every((one) => one === DEFAULT_POLICY || token.policies.includes(one)));
    return {
      ...{ mountAccessor: mount.accessor, path, createdAtMs, isWhole },
      followsRole: true,
      policies: isReproducible ? origin.policies : own,
      ...(revocationStamp !== undefined && { revocationStamp }),
      ...(record && { record }),
      ...(alias && { aliasId: alias.id }),
    };
  }

  /** The logins that are still valid: the delegator's own or, if that is unknown, one for each alias. */
  current(
    transaction: Transaction,
    delegator: Delegator,
    identity: CallerIdentity | undefined,
  ): CurrentLogin[] {
    const { namespace, login, createdAtMs = 0 } = delegator;
    const aliases = identity?.aliases.filter(({ id }) => !login || id === login.aliasId) ?? [undefined];
    return aliases.flatMap((alias) => {
      if ((login?.createdAtMs ?? createdAtMs) <= (alias?.reassignedAtMs ?? -1)) return [];
      const accessor = (login ?? alias)?.mountAccessor;
      const mount = accessor && this.#mounts.byAccessor(transaction, namespace, accessor);
      if (!mount || mount.isClosing) return [];
      const known = login ?? (alias && this.#loginOfAlias(mount, alias, createdAtMs));
      if (alias && this.#hasOtherAlias(transaction, mount, known?.record, alias)) return [];
      const seenAtMs = alias?.lastLogin?.atMs ?? identity?.seenAtMs ?? 0;
      const groups = alias?.lastLogin?.groups ?? [];
      return (known && this.#current(transaction, mount, known, { seenAtMs, groups })) ?? [];
    });
  }

  #current(
    transaction: Transaction,
    mount: MountEntry,
    login: Login,
    { seenAtMs, groups }: { readonly seenAtMs: number; readonly groups: readonly string[] },
  ): CurrentLogin | undefined {
    const { record, createdAtMs } = login;
    const at = { namespace: storedAt(mount).namespace, path: mount.path };
    if (isRevokedByPath(transaction, { ...at, ...login })) return undefined;
    if (record && wasDeletedSince(transaction, at, `${record.folder}/${record.name}`, createdAtMs))
      return undefined;
    const given = this.#policiesAt(transaction, mount, record, groups);
    if (!given) return undefined;
    const isRecent = transaction.nowMs - Math.max(seenAtMs, createdAtMs) < CONFIRMED_FOR_MS;
    return {
      ...given,
      ofExternalGroups: this.#identities.policiesOfGroups(transaction, mount, groups),
      isConfirmed: isRecent || this.#recordsAt(mount).some(({ storesAccounts }) => storesAccounts),
    };
  }

  /** After its role ID has changed, an AppRole logs in as another entity. */
  #hasOtherAlias(
    transaction: Transaction,
    mount: MountEntry,
    record: DelegatorLogin["record"],
    alias: CallerAlias,
  ): boolean {
    const logins = this.#recordsAt(mount).find(({ folder }) => folder === record?.folder);
    const name =
      record && logins?.aliasOf?.(logins.viewOf(viewsOfMount(transaction, storedAt(mount))), record.name);
    return name !== undefined && name.toLowerCase() !== alias.name.toLowerCase();
  }

  /**
   * An alias identifies a user or an AppRole. Other roles are shared, so an alias identifies none of them.
   */
  #loginOfAlias(mount: MountEntry, alias: CallerAlias, createdAtMs: number): Login {
    const logins = this.#recordsAt(mount).find((one) => USERS.test(one.folder) || one.storesAccounts);
    const name = logins && USERS.test(logins.folder) ? alias.name : alias.metadata?.role_name;
    return {
      ...{ mountAccessor: mount.accessor, path: `${mount.path}login/${alias.name}`, createdAtMs },
      ...(logins && name !== undefined && { record: { folder: logins.folder, name } }),
    };
  }

  /** The user or role of a login, even if it was deleted since. `undefined`: the auth method names none. */
  #recordOf(transaction: Transaction, mount: MountEntry, origin: TokenEntry): DelegatorLogin["record"] {
    const records = this.#recordsAt(mount);
    const users = records.filter(({ folder }) => USERS.test(folder));
    // A JWT mount has plain and CEL roles. A batch token does not say which kind issued it.
    const isCel = origin.login && origin.login.internal?.role_type === "cel";
    const roles = records.filter(({ folder }) => isCel === undefined || isCel === folder.startsWith("cel/"));
    const name = recordName(origin, users.length > 0, mount.type);
    if (name === undefined) return undefined;
    const candidates = (users.length > 0 ? users : roles).map(({ folder }) => ({ folder, name }));
    return candidates.find((one) => this.#policiesAt(transaction, mount, one, [])) ?? candidates[0];
  }

  /** `undefined`: the login needs this record, and it does not exist. */
  #policiesAt(
    transaction: Transaction,
    mount: MountEntry,
    record: DelegatorLogin["record"],
    groups: readonly string[],
  ): Pick<CurrentLogin, "ofRecord" | "policies"> | undefined {
    if (!record) return { ofRecord: [], policies: [] };
    const { folder, name } = record;
    const views = viewsOfMount(transaction, storedAt(mount));
    const logins = this.#recordsAt(mount).find((one) => one.folder === folder);
    const own = logins?.policiesOf(logins.viewOf(views), name);
    const policiesWith = (names: readonly string[]) => logins?.policiesOfLogin?.(views, name, names) ?? own;
    const policies = policiesWith(groups);
    const isFixed = own && !logins?.isDecidedAtLogin?.(logins.viewOf(views), name);
    return policies && { ofRecord: (isFixed && policiesWith([])) || [], policies };
  }

  /** A batch token does not name its mount, but it is valid only while that mount serves its path. */
  #mountOf(transaction: Transaction, { namespace, login, type, path }: TokenEntry): MountEntry | undefined {
    if (login) return this.#mounts.byAccessor(transaction, namespace, login.mountAccessor);
    if (type !== "batch") return undefined;
    for (const prefix of prefixesOf(path, MAX_MOUNT_SEGMENTS)) {
      const mount = this.#mounts.at(namespace, prefix);
      if (mount) return mount.type === "token" ? undefined : mount;
    }
    return undefined;
  }

  #recordsAt(mount: MountEntry): readonly GrantedLogins[] {
    return this.#mounts.engineOfMount(mount)?.grantedLogins ?? [];
  }
}
