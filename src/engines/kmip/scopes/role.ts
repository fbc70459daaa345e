// A role of a scope: which operations its clients may use, and what their certificates are like.
import { OPERATION, type OperationName, wordsOf } from "#integrations/kmip/message/vocabulary.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { keyType } from "../certificates/certificate-key.ts";

const OPERATIONS = Object.keys(OPERATION) as OperationName[];

/** `getAttributes` → `operation_get_attributes`. */
function fieldOf(operation: OperationName): string {
  return `operation_${operation.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`;
}

const NOT_SERVED = [
  "mac",
  "mac_verify",
  "rekey_key_pair",
  "rng_retrieve",
  "rng_seed",
  "sign",
  "signature_verify",
];

const certificateFields = {
  ca: setting(
    "ca",
    text("Generated CA that issues the role's certificates. Default: the mount's default CA."),
  ),
  tls_client_key_type: setting(
    "keyType",
    choice(["ec", "rsa"], '"ec" or "rsa". Default: as in the mount\'s config.'),
    { take: (given) => (given === "" ? given : keyType(given)) },
  ),
  tls_client_key_bits: setting("keyBits", integer("Key size. Default: as in the mount's config.")),
  tls_client_ttl: setting(
    "ttlSeconds",
    seconds("Validity period of certificates. Default: as in the mount's config."),
  ),
};

export const roleFields = {
  scope: text("Name of the scope."),
  role: text("Name of the role."),
  ...certificateFields,
  operation_all: boolean("Allow all operations, including those that later versions of Coffer add."),
  operation_none: boolean("Allow no operations."),
  ...Object.fromEntries(
    OPERATIONS.map((name) => [fieldOf(name), boolean(`Allow the ${wordsOf(name)} operation.`)]),
  ),
  ...Object.fromEntries(
    NOT_SERVED.map((name) => [`operation_${name}`, ignored("The operation is not supported")]),
  ),
};

export interface Role extends SettingsOf<typeof certificateFields> {
  readonly allowed: "all" | readonly OperationName[];
}

const certificateSettings = settingsOf(certificateFields);
const roleRecord = jsonRecord<Role>("kmip-role", 1);
const folderOf = (scope: string) => `role/${scope}/`;

export function readRole(cachedStorage: ReadStorageView, scope: string, role: string): Role | undefined {
  return cachedStorage.read(roleRecord, folderOf(scope) + role);
}

export function writeRole(cachedStorage: StorageView, { scope, role }: RoleName, value: Role): void {
  cachedStorage.write(roleRecord, folderOf(scope) + role, value);
}

export interface RoleName {
  readonly scope: string;
  readonly role: string;
}

export function isSameRole(a: RoleName, b: RoleName): boolean {
  return a.scope === b.scope && a.role === b.role;
}

export function listRoles(
  cachedStorage: ReadStorageView,
  scope: string,
  page: ListOptions = {},
): Promise<string[]> {
  return cachedStorage.list(folderOf(scope), page);
}

export function touchRole(cachedStorage: StorageView, { scope, role }: RoleName): void {
  cachedStorage.touch(folderOf(scope) + role);
}

/** Call it before listing the role's credentials: the read makes a concurrent new one a conflict. */
export function deleteRole(cachedStorage: StorageView, { scope, role }: RoleName): void {
  if (cachedStorage.has(folderOf(scope) + role)) cachedStorage.delete(folderOf(scope) + role);
}

export async function deleteRoles(cachedStorage: StorageView, scope: string): Promise<void> {
  for (const role of await listRoles(cachedStorage, scope)) deleteRole(cachedStorage, { scope, role });
}

export function mayUse({ allowed }: Role, operation: OperationName): boolean {
  return allowed === "all" || allowed.includes(operation);
}

/** @returns the role after a change. @throws VaultError invalid_request */
export function roleAfter(
  before: Role | undefined,
  { fields: sent, request }: Pick<ReadCall<typeof roleFields>, "fields" | "request">,
): Role {
  const values = sent as Readonly<Record<string, unknown>>;
  const chosen = OPERATIONS.filter((name) => values[fieldOf(name)] !== undefined);
  const whole = [sent.operation_all, sent.operation_none].filter((one) => one === true).length;
  if (whole > 1 || (whole === 1 && chosen.length > 0))
    throwInvalid(
      "operation_all and operation_none cannot be combined with each other or with individual operations",
    );
  // On a role that has all operations, naming some can only mean "just these".
  const enables =
    chosen.some((name) => values[fieldOf(name)] === true) || enablesUnsupported(request.parameters);
  const narrows = sent.operation_all === false || enables;
  const stored = before?.allowed ?? [];
  // A list of all operations means the same, so `operation_all=false` also resets it.
  const isReset =
    stored === "all"
      ? narrows
      : sent.operation_all === false && (enables || stored.length === OPERATIONS.length);
  const current = isReset ? [] : stored;
  const isAllowed = (name: OperationName) =>
    values[fieldOf(name)] ?? (current === "all" || current.includes(name));
  const some = chosen.length > 0 || sent.operation_all === false ? OPERATIONS.filter(isAllowed) : current;
  const isAll = sent.operation_all ?? (current === "all" && some.length === OPERATIONS.length);
  const settings = certificateSettings.after(before ?? certificateSettings.first, sent);
  return { ...settings, allowed: isAll ? "all" : sent.operation_none ? [] : some };
}

function enablesUnsupported(parameters: ReadCall["request"]["parameters"]): boolean {
  return NOT_SERVED.some((name) => {
    const given = parameters.get(`operation_${name}`);
    return given !== undefined && roleFields.operation_all.parse(given) === true;
  });
}

export function describeRole(role: Role) {
  const { allowed } = role;
  const operations = allowed === "all" ? ["operation_all"] : allowed.map(fieldOf);
  return {
    ...certificateSettings.describe(role),
    ...Object.fromEntries(operations.map((name) => [name, true])),
  };
}
