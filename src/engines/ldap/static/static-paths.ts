// ldap/static-role/:name, static-cred/:name and rotate-role/:name
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { DIRECTORY } from "#sdk/framework/directory/bind-password.ts";
import { bindAfterChange, setPassword } from "#sdk/framework/directory/password.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import {
  describeRotation,
  NO_ROTATION,
  nextRotationMs,
  ROTATION_FIELDS,
  type RotationSchedule,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { changesCredential, defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import type { Directory } from "#sdk/logical/egress.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import {
  type ConfigRecord,
  findAccount,
  type LdapMount,
  namesBelow,
  readConfig,
  release,
  requireConfig,
  take,
} from "../ldap-mount.ts";

const nameFields = { name: text("Name of the role.") };
const fields = {
  ...nameFields,
  username: text("Existing account, by its userattr value."),
  dn: text("Distinguished name (DN) of the account. Default: looked up by username."),
  skip_import_rotation: boolean(
    "Keep the password until the first rotation is due. Default: the config's setting; otherwise it is " +
      "rotated immediately.",
  ),
  ...ROTATION_FIELDS,
  ...listFields,
};
type RoleFields = typeof fields;

interface StaticRoleRecord {
  username: string;
  /** "": found by search. */
  dn: string;
  rotation: RotationSchedule;
}

const staticRoleRecord = jsonRecord<StaticRoleRecord>("ldap-static-role", 1);
const STATIC_ROLES = "static-role/";
export const STATIC = "static";

function readStaticRole(
  cachedStorage: Pick<ReadStorageView, "read">,
  name: string,
): StaticRoleRecord | undefined {
  return cachedStorage.read(staticRoleRecord, STATIC_ROLES + name);
}

export const staticCredential = defineCredential<LdapMount>({
  name: STATIC,
  isResettable: () => true,
  describedAt: (name) => [`static-role/${name}`, `static-cred/${name}`],
  event: (name) => ({ type: "ldap/rotate", path: `rotate-role/${name}`, dataPath: `static-cred/${name}` }),
  async apply(mount, name, { next }, externalCall) {
    if (!next) throw new RejectedCallError("refused", "there is no new password");
    const password = utf8Text(next.reveal());
    return withAccount(mount, name, externalCall, async (directory, dn, config) => {
      await setPassword(directory, dn, password, config.directory);
      return bindAfterChange(directory, dn, password);
    });
  },
  login: {
    serversOf: (_name, cachedStorage) => readConfig(cachedStorage)?.directory.url,
    logIn: (mount, name, password, externalCall) =>
      withAccount(mount, name, externalCall, async (directory, dn) =>
        (await directory.bind(dn, utf8Text(password.reveal()))) ? "accepted" : "rejected",
      ),
  },
  makeNext: (mount, _name, { cachedStorage }) => Secret.ofText(mount.newPassword(cachedStorage)),
  nextChange(_mount, name, { cachedStorage, changedAtWallMs, wallMs }) {
    const role = readStaticRole(cachedStorage, name);
    return role && nextRotationMs(role.rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
  },
});

async function withAccount<T>(
  mount: LdapMount,
  name: string,
  externalCall: ExternalCall,
  work: (directory: Directory, dn: string, config: ConfigRecord) => Promise<T>,
): Promise<T> {
  const { cachedStorage } = externalCall;
  const role = readStaticRole(cachedStorage, name);
  if (!role) throw new RejectedCallError("refused", `there is no static role ${JSON.stringify(name)}`);
  return mount.withDirectory(externalCall, async (directory, config) => {
    const dn = await findAccount(directory, { cachedStorage, config }, role, STATIC_ROLES + name);
    return work(directory, dn, config);
  });
}

export const staticPaths = [
  definePath<LdapMount>()(fields, {
    pattern: "static-role/:name*",
    keepsOmitted: true,
    takesBounds: true,
    summary: "Manage a static role: an account whose password is rotated automatically.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(STATIC_ROLES + name),
    operations: {
      list: reads((_mount, call) => namesBelow(STATIC_ROLES, call), { summary: "List roles." }),
      read: reads(showRole, { summary: "Read a static role, without its password." }),
      update: changesCredential<LdapMount, RoleFields>(
        staticCredential,
        { prepare: saveRole, undo: forgetRole },
        { summary: "Create or update a static role. Creating it rotates the password immediately." },
      ),
      delete: writes(deleteRole, {
        summary: "Delete a static role. The account keeps its current password.",
      }),
    },
  }),
  definePath<LdapMount>()(nameFields, {
    pattern: "static-cred/:name*",
    orLowercase: readStaticRole,
    summary: "Read the current credentials of a static role.",
    operations: { read: reads(showCredential, { summary: "Read the username and password." }) },
  }),
  definePath<LdapMount>()(nameFields, {
    pattern: "rotate-role/:name*",
    orLowercase: readStaticRole,
    writeEffect: "destroys",
    summary: "Rotate the password of a static role.",
    operations: {
      update: changesCredential<LdapMount, typeof nameFields>(
        staticCredential,
        {
          prepare(mount, { cachedStorage, fields: { name = "" } }) {
            if (!readStaticRole(cachedStorage, name)) throwInvalid(`role doesn't exist: ${name}`);
            return changeOf(mount, name, cachedStorage);
          },
        },
        { summary: "Rotate the password now." },
      ),
    },
  }),
];

function showRole(
  _mount: LdapMount,
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<RoleFields>,
): Response | undefined {
  const role = readStaticRole(cachedStorage, name);
  if (!role) return undefined;
  const { current, changedAtWallMs = 0 } = credentials.find(STATIC, name) ?? {};
  const isKnown = current !== undefined && current.reveal().length > 0;
  return {
    data: { ...describeRole(role), ...(isKnown && { last_vault_rotation: timeOf(changedAtWallMs) }) },
  };
}

function describeRole({ username, dn, rotation }: StaticRoleRecord) {
  return { username, dn, ...describeRotation(rotation) };
}

function timeOf(wallMs: number): string {
  return new Date(wallMs).toISOString();
}

/** Only a new role changes the password. */
function saveRole(mount: LdapMount, call: WriteCall<RoleFields>): CredentialChange | undefined {
  const { cachedStorage, credentials, fields: sent } = call;
  const { name = "" } = sent;
  if (name === "") throwInvalid("missing role name");
  const before = readStaticRole(cachedStorage, name);
  const username = sent.username ?? before?.username ?? "";
  if (username === "") throwInvalid("username is a required field to manage a static account");
  if (before && before.username !== username) throwInvalid("cannot update static account username");
  const dn = sent.dn ?? before?.dn ?? "";
  if (before && before.dn !== dn) throwInvalid("cannot update static account distinguished name (dn)");
  const rotation = withRotationFields(before?.rotation ?? NO_ROTATION, sent);
  if (rotation.periodSeconds === 0 && rotation.cron === "")
    throwInvalid("rotation_period or rotation_schedule is required to create static accounts");
  // Earlier releases let a role's DN change to another user's account, so only a new role claims it.
  take(cachedStorage, { username, ...(!before && { dn }) }, STATIC_ROLES + name);
  cachedStorage.write(staticRoleRecord, STATIC_ROLES + name, { username, dn, rotation });
  if (before) credentials.reschedule(STATIC, name);
  else if (sent.skip_import_rotation ?? requireConfig(cachedStorage).skipsImportRotation) {
    credentials.put(STATIC, name, { connection: DIRECTORY, value: Secret.ofText("") });
  } else return changeOf(mount, name, cachedStorage);
  return undefined;
}

function changeOf(
  mount: LdapMount,
  name: string,
  cachedStorage: ReadCall["cachedStorage"],
): CredentialChange {
  return { name, connection: DIRECTORY, next: Secret.ofText(mount.newPassword(cachedStorage)) };
}

function deleteRole(mount: LdapMount, call: WriteCall<typeof nameFields>): undefined {
  const warning = call.credentials.release(STATIC, call.fields.name ?? "");
  if (warning !== undefined) call.warn(warning);
  forgetRole(mount, call);
}

function forgetRole(
  _mount: LdapMount,
  { cachedStorage, credentials, fields: { name = "" } }: WriteCall<typeof nameFields>,
): undefined {
  const role = readStaticRole(cachedStorage, name);
  if (role) release(cachedStorage, role, STATIC_ROLES + name);
  cachedStorage.delete(STATIC_ROLES + name);
  credentials.delete(STATIC, name);
}

function showCredential(
  { context }: LdapMount,
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<typeof nameFields>,
): Response {
  const role = readStaticRole(cachedStorage, name);
  if (!role) throwInvalid(`unknown role: ${name}`);
  const {
    current,
    previous,
    changedAtWallMs = 0,
    nextChangeWallMs = 0,
  } = credentials.find(STATIC, name) ?? {};
  const password = current ? utf8Text(current.reveal()) : "";
  if (password === "") {
    const reason =
      "the password of this role is unknown until its first rotation; to rotate it now, use " +
      `rotate-role/${name}`;
    throw new VaultError("not_found", reason);
  }
  return {
    data: {
      ...describeRole(role),
      password,
      last_password: previous ? utf8Text(previous.reveal()) : "",
      last_vault_rotation: timeOf(changedAtWallMs),
      ttl: Math.max(0, Math.round((nextChangeWallMs - context.wallMs()) / 1000)),
    },
  };
}
