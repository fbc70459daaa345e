// A mount of the ldap engine on one thread: its settings, and work in its directory.
import { refuse } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import {
  bindCredential,
  bindPasswords,
  type DirectoryConfig,
  orRefused,
} from "#sdk/framework/directory/bind-password.ts";
import { comparable, comparableDn, fillFilter } from "#sdk/framework/directory/names.ts";
import { type PasswordSchema, withinTime } from "#sdk/framework/directory/password.ts";
import { bindAccount, withSomeServer } from "#sdk/framework/directory/server.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import type { listFields } from "#sdk/framework/list-names.ts";
import type { Act } from "#sdk/logical/effects/act.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { Directory, DirectoryEntry, Outside } from "#sdk/logical/outside.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { ReadView, View } from "#sdk/logical/view.ts";

export interface ConfigRecord extends DirectoryConfig {
  directory: DirectorySettings & PasswordSchema;
  /** Of new passwords; 0: as `password_policy` says. */
  passwordLength: number;
  /** New static roles keep their passwords until the next rotation. */
  skipsImportRotation: boolean;
}

export const configRecord = jsonRecord<ConfigRecord>("ldap-secrets-config", 1);
export const CONFIG = "config";

export function readConfig(settings: ReadView): ConfigRecord | undefined {
  return settings.read(configRecord, CONFIG);
}

export function requireConfig(settings: ReadView): ConfigRecord {
  return readConfig(settings) ?? refuse("missing LDAP configuration");
}

/** The password as whom the engine itself works. */
export const ownCredential = bindCredential<LdapMount>(readConfig);

export class LdapMount {
  readonly context: MountContext;

  constructor(context: MountContext) {
    this.context = context;
  }

  get outside(): Outside {
    return this.context.outside;
  }

  get makePassword(): MountContext["makePassword"] {
    return this.context.makePassword;
  }

  /** Of an account. */
  newPassword(settings: ReadView): string {
    const { passwordLength, directory } = requireConfig(settings);
    return passwordLength > 0 ? randomBase62(passwordLength) : this.makePassword(directory.password_policy);
  }

  /** Logs in as `binddn`. @throws RefusedAct, OutsideError, VaultError */
  withDirectory<T>(
    act: Pick<Act, "settings" | "credentials" | "remainingMs">,
    work: (directory: Directory, config: ConfigRecord) => Promise<T>,
  ): Promise<T> {
    const config = requireConfig(act.settings);
    const passwords = bindPasswords(act.credentials, config.directory);
    const settings = { ...withinTime(config.directory, act.remainingMs()), bindPasswords: passwords };
    return orRefused(
      withSomeServer(this.outside, settings, async (directory) => {
        await bindAccount(directory, settings);
        return await work(directory, config);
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
  { settings, config }: { readonly settings: ReadView; readonly config: ConfigRecord },
  account: OwnedAccount,
  owner: string | undefined,
): Promise<string> {
  const { userattr, upndomain } = config.directory;
  const entry = await findEntry(directory, config, account);
  const dn = entry?.dn ?? account.dn ?? "";
  for (const username of [account.username, ...(entry?.attributes.get(userattr.toLowerCase()) ?? [])]) {
    requireFree(settings, { username, dn }, owner);
    const domain = `@${upndomain}`;
    if (username.endsWith(domain))
      requireFree(settings, { username: username.slice(0, -domain.length) }, owner);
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
  return refuse(
    `expected one matching entry, but received ${found.length} with ${userattr}=${username} under ${place}`,
  );
}

// An existing account has one owner here, a static role or a library: two would change its password.
const ownerRecord = jsonRecord<{ owner: string }>("ldap-account-owner", 1);
const OWNERS = "account-owner/";

interface OwnedAccount {
  readonly username: string;
  /** "": it is searched for. */
  readonly dn?: string;
}

const keyOf = (username: string): string => OWNERS + encodeURIComponent(comparable(username, false));
/** No username begins like this: a slash is encoded there. */
const entryKeyOf = (dn: string): string => `${OWNERS}entry/${encodeURIComponent(comparableDn(dn))}`;

const keysOf = ({ username, dn = "" }: OwnedAccount): string[] => [
  keyOf(username),
  ...(dn === "" ? [] : [entryKeyOf(dn)]),
];

export function ownerOf(settings: ReadView, username: string): string | undefined {
  return settings.read(ownerRecord, keyOf(username))?.owner;
}

/** @throws VaultError invalid_request when another one has it */
export function requireFree(settings: ReadView, account: OwnedAccount, owner: string | undefined): void {
  for (const key of keysOf(account)) {
    const known = settings.read(ownerRecord, key);
    if (known && known.owner !== owner)
      refuse(
        `${JSON.stringify(account.username)} is already managed by the secrets engine, in ${known.owner}`,
      );
  }
}

/** @param owner such as `static-role/web`. @throws VaultError invalid_request when another one has it */
export function take(settings: View, account: OwnedAccount, owner: string): void {
  requireFree(settings, account, owner);
  for (const key of keysOf(account)) settings.write(ownerRecord, key, { owner });
}

/** What another one has by now stays his. */
export function release(settings: View, account: OwnedAccount, owner: string): void {
  for (const key of keysOf(account))
    if (settings.read(ownerRecord, key)?.owner === owner) settings.delete(key);
}

// Names of roles and libraries may have slashes: whatever is before the last one is a folder.
type NamesCall = ReadCall<typeof listFields & { name: Field<string> }>;

/** @param area with its slash */
export async function namesBelow(area: string, { settings, fields }: NamesCall): Promise<Reply> {
  const { name = "", after, limit } = fields;
  const folder = name === "" ? area : `${area}${name.replace(/\/$/, "")}/`;
  return { data: { keys: await settings.list(folder, { after, limit }) } };
}
