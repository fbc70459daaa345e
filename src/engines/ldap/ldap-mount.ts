// Per-thread mount state: settings and directory access.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { BindOrder } from "#sdk/framework/directory/bind-order.ts";
import {
  bindCredential,
  type DirectoryConfig,
  orRejected,
  withBindPasswords,
} from "#sdk/framework/directory/bind-password.ts";
import { comparable, comparableDn, fillFilter } from "#sdk/framework/directory/names.ts";
import { type PasswordSchema, withinTime } from "#sdk/framework/directory/password.ts";
import { bindAccount, UnusableAccount, withSomeServer } from "#sdk/framework/directory/server.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import type { listFields } from "#sdk/framework/list-names.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { type Directory, type DirectoryEntry, type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export interface ConfigRecord extends DirectoryConfig {
  directory: DirectorySettings & PasswordSchema;
  /** 0: as `password_policy` says. */
  passwordLength: number;
  /** New static roles keep their passwords until the next rotation. */
  skipsImportRotation: boolean;
}

export const configRecord = jsonRecord<ConfigRecord>("ldap-secrets-config", 1);
export const CONFIG = "config";

export function readConfig(cachedStorage: ReadStorageView): ConfigRecord | undefined {
  return cachedStorage.read(configRecord, CONFIG);
}

export function requireConfig(cachedStorage: ReadStorageView): ConfigRecord {
  return readConfig(cachedStorage) ?? throwInvalid("missing LDAP configuration");
}

/** The Bind DN's password. */
export const ownCredential = bindCredential<LdapMount>(readConfig);

export class LdapMount {
  readonly context: MountContext;
  readonly #bindOrder = new BindOrder();

  constructor(context: MountContext) {
    this.context = context;
  }

  get egress(): Egress {
    return this.context.egress;
  }

  get makePassword(): MountContext["makePassword"] {
    return this.context.makePassword;
  }

  newPassword(cachedStorage: ReadStorageView): string {
    const { passwordLength, directory } = requireConfig(cachedStorage);
    return passwordLength > 0 ? randomBase62(passwordLength) : this.makePassword(directory.password_policy);
  }

  /** Logs in as `binddn`. @throws RejectedCallError, EgressError, VaultError */
  withDirectory<T>(
    act: Pick<ExternalCall, "cachedStorage" | "credentials" | "remainingMs">,
    work: (directory: Directory, config: ConfigRecord) => Promise<T>,
  ): Promise<T> {
    const config = requireConfig(act.cachedStorage);
    const settings = withBindPasswords(
      act.credentials,
      withinTime(config.directory, act.remainingMs()),
      this.#bindOrder,
    );
    return orRejected(
      withSomeServer(this.egress, settings, async (directory) => {
        await bindAccount(directory, settings);
        return await work(directory, config);
      }).catch((error: unknown) => {
        // No change was sent. A rejection would count against a lease, which is not at fault.
        throw error instanceof UnusableAccount ? new EgressError("unreachable", error.message) : error;
      }),
    );
  }
}

/**
 * The distinguished name of an account that exists.
 * @param owner such as `static-role/web`. @throws VaultError when there is not exactly one, or another owner
 */
export async function findAccount(
  directory: Directory,
  { cachedStorage, config }: { readonly cachedStorage: ReadStorageView; readonly config: ConfigRecord },
  account: OwnedAccount,
  owner: string | undefined,
): Promise<string> {
  const { userattr, upndomain } = config.directory;
  const entry = await findEntry(directory, config, account);
  const dn = entry?.dn ?? account.dn ?? "";
  for (const username of [account.username, ...(entry?.attributes.get(userattr.toLowerCase()) ?? [])]) {
    requireFree(cachedStorage, { username, dn }, owner);
    const domain = `@${upndomain}`;
    if (username.endsWith(domain))
      requireFree(cachedStorage, { username: username.slice(0, -domain.length) }, owner);
  }
  return dn;
}

async function findEntry(
  directory: Directory,
  { directory: { userattr, userdn, upndomain, max_page_size: pageSize } }: ConfigRecord,
  { username, dn = "" }: OwnedAccount,
): Promise<DirectoryEntry | undefined> {
  const attributes = [userattr];
  if (dn !== "") {
    const search = { scope: "entry", filter: "(objectClass=*)", attributes, pageSize: 0 } as const;
    return (await directory.search(dn, search))[0];
  }
  const isPrincipal = upndomain !== "" && userattr.toLowerCase() === "userprincipalname";
  const value = isPrincipal && !username.includes("@") ? `${username}@${upndomain}` : username;
  const filter = fillFilter("({{.Attribute}}={{.Value}})", { Attribute: userattr, Value: value });
  const found = await directory.search(userdn, { filter, attributes, pageSize });
  const [entry] = found;
  if (entry && found.length === 1) return entry;
  const place = userdn || "the top: set userdn in the config";
  return throwInvalid(
    `expected one matching entry, but received ${found.length} with ${userattr}=${username} under ${place}`,
  );
}

// An account has one owner, a static role or a library, so that only one rotates its password.
const ownerRecord = jsonRecord<{ owner: string }>("ldap-account-owner", 1);
const OWNERS = "account-owner/";

interface OwnedAccount {
  readonly username: string;
  /** "": found by search. */
  readonly dn?: string;
}

const keyOf = (username: string): string => OWNERS + encodeURIComponent(comparable(username, false));
/** Cannot collide with a username, whose slashes are encoded. */
const entryKeyOf = (dn: string): string => `${OWNERS}entry/${encodeURIComponent(comparableDn(dn))}`;

const keysOf = ({ username, dn = "" }: OwnedAccount): string[] => [
  keyOf(username),
  ...(dn === "" ? [] : [entryKeyOf(dn)]),
];

export function ownerOf(cachedStorage: ReadStorageView, username: string): string | undefined {
  return cachedStorage.read(ownerRecord, keyOf(username))?.owner;
}

/** @throws VaultError invalid_request if the account has another owner */
export function requireFree(
  cachedStorage: ReadStorageView,
  account: OwnedAccount,
  owner: string | undefined,
): void {
  for (const key of keysOf(account)) {
    const known = cachedStorage.read(ownerRecord, key);
    if (!known || known.owner === owner) continue;
    // Only the folder: the caller may not be allowed to read that role or library set.
    const [folder] = known.owner.split("/", 1);
    throwInvalid(
      `${JSON.stringify(account.username)} is already managed by the secrets engine, in ${folder}/`,
    );
  }
}

/** @param owner such as `static-role/web`. @throws VaultError invalid_request if it has another owner */
export function take(cachedStorage: StorageView, account: OwnedAccount, owner: string): void {
  requireFree(cachedStorage, account, owner);
  for (const key of keysOf(account)) cachedStorage.write(ownerRecord, key, { owner });
}

/** Does nothing if the account now has another owner. */
export function release(cachedStorage: StorageView, account: OwnedAccount, owner: string): void {
  for (const key of keysOf(account))
    if (cachedStorage.read(ownerRecord, key)?.owner === owner) cachedStorage.delete(key);
}

// Role and library names may contain slashes, and are listed by prefix.
type NamesCall = ReadCall<typeof listFields & { name: Field<string> }>;

/** @param area with its slash */
export async function namesBelow(area: string, { cachedStorage, fields }: NamesCall): Promise<Response> {
  const { name = "", after, limit } = fields;
  const folder = name === "" ? area : `${area}${name.replace(/\/$/, "")}/`;
  return { data: { keys: await cachedStorage.list(folder, { after, limit }) } };
}
