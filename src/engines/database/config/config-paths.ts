// database/config/:name: how to reach a database, and which roles may use it.

import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { holdsCertificates, inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { describeRotation, NO_ROTATION, withRotationFields } from "#sdk/framework/rotation-schedule.ts";
import { requireKnownServers } from "#sdk/framework/stored-secret.ts";
import type { LoginTarget } from "#sdk/logical/effects/credentials.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import { accountName } from "../accounts/account-name.ts";
import { type DatabaseMount, passwordsOf } from "../database-mount.ts";
import { PLUGIN_NAMES, pluginOf, requirePlugin } from "../plugins/all.ts";
import { pemOfJson } from "../plugins/pem-bundle.ts";
import { type ConnectionDetails, textIn } from "../plugins/plugin.ts";
import { isSecretDetail, programDetails } from "../plugins/program/program-details.ts";
import type { ExternalCallTime } from "../plugins/session-pool.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import { CONFIG_FIELDS, DETAIL_FIELDS } from "./config-fields.ts";
import {
  CONNECTIONS,
  type ConnectionRecord,
  hasPassword,
  isSelfManaged,
  ROOT,
  readConnection,
  retireConnection,
  serversOf,
  storeConnection,
  unmaskedUrl,
  widthOf,
  withoutPassword,
} from "./connection-record.ts";

const AUTHORITIES = ["tls_ca", "ca_cert"];
/** Certificate and key; MySQL has both in one field. */
const PAIRS = [
  ["tls_certificate", "private_key"],
  ["tls_certificate_key", "tls_certificate_key"],
  ["client_cert", "client_key"],
] as const;

/** @param details including stored ones. Validated on write because drivers would blame the wrong field. */
export function requirePem(
  details: ConnectionDetails,
  sent: Readonly<Record<string, unknown>>,
  hasOwnKey = false,
): void {
  // A PEM block can span several members, so the check of the declared field may not find it.
  if (sent.pem_json) new DerBudget().addPem("pem_json", pemOfJson(textIn(details, "pem_json")) ?? "");
  for (const field of AUTHORITIES) {
    const text = sent[field] && !isUnread(field, details) ? textIn(details, field) : "";
    if (text !== "" && !holdsCertificates(text)) throwInvalid(`${field}: expected certificates as PEM`);
  }
  for (const pair of PAIRS) {
    const [certificate, key] = pair.map((field) => textIn(details, field)) as [string, string];
    if (hasOwnKey || !pair.some((field) => sent[field])) continue;
    const fault = inspectCertificatePair({
      certificatePem: certificate,
      keyPem: key,
      passphrase: undefined,
    });
    if (typeof fault === "string")
      throwInvalid(`${[...new Set(pair)].join(", ")}: expected a certificate and its key as PEM: ${fault}`);
  }
}

/** Redis without TLS. Terraform's provider sends "0" when the field is not set. */
function isUnread(field: string, details: ConnectionDetails): boolean {
  const isSecure = details.tls === true || /^(?:rediss|https):/.test(addressIn(details));
  return field === "ca_cert" && !isSecure;
}

function addressIn(details: ConnectionDetails): string {
  return textIn(details, "connection_url") || textIn(details, "url");
}

const fields = CONFIG_FIELDS;
type ConfigFields = typeof fields;

const listPath = namesPath<DatabaseMount>({
  pattern: "config",
  summary: "List the connections.",
  list: ({ cachedStorage, fields: page }) => cachedStorage.list(CONNECTIONS, page),
});

const configPath = definePath<DatabaseMount>()(fields, {
  pattern: "config/:name",
  keepsOmitted: { except: ["verify_connection"] },
  takesBounds: true,
  // External plugins define their own settings.
  keepsOthers: ({ plugin_name: plugin }) => plugin !== undefined && !PLUGIN_NAMES.includes(plugin),
  summary: "A connection to a database.",
  defaults: { verify_connection: true, max_open_connections: 4 },
  exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(CONNECTIONS + name),
  operations: {
    read: reads(showConfig, { summary: "Read the settings of a connection, without passwords." }),
    update: queriesExternal<DatabaseMount, ConfigFields, readonly string[]>(
      { ask: verify, commitOutcome: saveConfig },
      { summary: "Create or change a connection. It is tested, unless verify_connection is false." },
    ),
    delete: writes(deleteConfig, {
      summary: "Delete a connection. Its accounts are still revoked with their leases.",
    }),
  },
});

export const configPaths = [listPath, configPath];

function showConfig(
  _mount: DatabaseMount,
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<ConfigFields>,
): Response | undefined {
  const record = readConnection(cachedStorage, name);
  if (!record) return undefined;
  const shown = Object.entries(record.details).filter(([detail]) => !isSecretDetail(detail));
  const secrets = Object.entries(record.details).filter(([detail]) => isSecretDetail(detail));
  const password = credentials.find(ROOT, name)?.current;
  const details = Object.fromEntries(shown);
  if (typeof details.connection_url === "string")
    details.connection_url = withoutPassword(details.connection_url);
  return {
    secretsSet: namesSet({ ...Object.fromEntries(secrets), password: password?.length }),
    data: {
      plugin_name: record.plugin,
      plugin_version: record.details.plugin_version ?? "",
      allowed_roles: record.allowedRoles,
      connection_details: details,
      password_policy: record.passwordPolicy,
      root_credentials_rotate_statements: record.rootRotationStatements,
      verify_connection: record.verifiesConnection,
      skip_static_role_import_rotation: record.skipsImportRotation ?? false,
      ...(record.rotation && describeRotation(record.rotation)),
      disable_automated_rotation: record.isRotationSuspended ?? false,
    },
  };
}

/** Tests the login with the settings to be stored. @returns the warnings of the session */
async function verify(
  mount: DatabaseMount,
  call: ReadCall<ConfigFields>,
  time: ExternalCallTime,
): Promise<readonly string[]> {
  const { cachedStorage, credentials, fields } = call;
  const record = changed(mount, call);
  await accountName(record, { displayName: "token", role: "role" }, mount.context.wallMs());
  // Only its static roles have passwords.
  if (!record.verifiesConnection || isSelfManaged(record)) return [];
  const isKnown = cachedStorage.has(CONNECTIONS + (fields.name ?? ""));
  const stored = isKnown ? credentials.find(ROOT, fields.name ?? "") : undefined;
  const known = fields.password === undefined ? passwordsOf(stored) : [];
  const passwords = known.length > 0 ? known : [fields.password ?? ""];
  try {
    return await mount.useOnce({ connection: record, passwords }, time, async (session) => {
      await session.verify?.(time.remainingMs());
      return session.warnings ?? [];
    });
  } catch (error) {
    if (!(error instanceof RejectedCallError || error instanceof EgressError)) throw error;
    const reason = `error creating database object: error verifying connection: ${error.message}`;
    throw new VaultError("invalid_request", reason, { cause: error });
  }
}

function saveConfig(
  mount: DatabaseMount,
  ofSession: readonly string[],
  call: WriteCall<ConfigFields>,
): Response | undefined {
  const { cachedStorage, credentials, fields } = call;
  const { name = "", password } = fields;
  const record = changed(mount, call);
  // The password of a deleted connection must not be used for a new one with the same name.
  const before = readConnection(cachedStorage, name);
  storeConnection(cachedStorage, name, record);
  if (password !== undefined || !before) {
    const login = before && { before: targetOf(before), after: targetOf(record) };
    const value = Secret.ofText(password ?? "");
    credentials.put(ROOT, name, { connection: name, width: widthOf(record), value, ...(login && { login }) });
  }
  credentials.reschedule(ROOT, name);
  credentials.retryRejected(name);
  call.emitEvent("database/config-write", { metadata: { name } });
  const warnings = [
    ...(hasPassword(String(record.details.connection_url ?? "")) ? [PASSWORD_IN_URL] : []),
    ...ofSession,
  ];
  for (const warning of warnings) call.warn(warning);
  return warnings.length > 0 ? {} : undefined;
}

function targetOf(connection: ConnectionRecord): LoginTarget {
  return { account: textIn(connection.details, "username"), servers: serversOf(connection) };
}

const PASSWORD_IN_URL =
  "Password found in connection_url, use a templated url to enable root rotation and prevent read access to password information.";

function deleteConfig(
  mount: DatabaseMount,
  { cachedStorage, credentials, fields, emitEvent }: WriteCall<ConfigFields>,
): undefined {
  const { name = "" } = fields;
  retireConnection(cachedStorage, name);
  emitEvent("database/config-delete", { metadata: { name } });
  credentials.reschedule(ROOT, name);
  mount.forget(name);
}

/** Settings that are missing in the request are kept. */
function changed({ context }: DatabaseMount, call: ReadCall<ConfigFields>): ConnectionRecord {
  const { cachedStorage, fields: sent, request } = call;
  const before = readConnection(cachedStorage, sent.name ?? "");
  const plugin = sent.plugin_name ?? before?.plugin ?? "";
  if (plugin === "") throwInvalid("empty plugin name");
  const { namesAccounts: isProgram } = requirePlugin(
    plugin,
    context.databases,
    sent.plugin_version ?? String(before?.details.plugin_version ?? ""),
  );
  if (sent.plugin_version && !isProgram) throwInvalid("plugin_version: built-in plugins have no versions");
  const details = {
    ...before?.details,
    ...sentDetails(sent),
    ...unmaskedUrl(sent.connection_url, before),
    ...(isProgram && programDetails(request.parameters, sent)),
  };
  const lifetime = parseDurationMs(sent.max_connection_lifetime ?? "");
  if (typeof lifetime !== "number")
    throwInvalid(`max_connection_lifetime ${describeDurationFault(lifetime)}`);
  requireRotatable(plugin, sent);
  if (!isRestoring(request)) requireEffective(plugin, sent);
  requirePem(details, sent, pluginOf(plugin).hasOwnKey);
  requireOwnServers(call, { plugin, details }, before);
  if (details.self_managed && plugin !== "postgresql-database-plugin")
    throwInvalid("self_managed: only supported for PostgreSQL");
  return {
    plugin,
    details,
    allowedRoles: sent.allowed_roles ?? before?.allowedRoles ?? [],
    rootRotationStatements: sent.root_rotation_statements ?? before?.rootRotationStatements ?? [],
    passwordPolicy: sent.password_policy ?? before?.passwordPolicy ?? "",
    rotation: withRotationFields(before?.rotation ?? NO_ROTATION, sent),
    isRotationSuspended: sent.disable_automated_rotation ?? before?.isRotationSuspended ?? false,
    skipsImportRotation: sent.skip_static_role_import_rotation ?? before?.skipsImportRotation ?? false,
    verifiesConnection: sent.verify_connection ?? true,
    generation: randomUuid(),
  };
}

/** Only what the request sends, so that a stored mistake does not block a new password. */
function requireEffective(plugin: string, sent: ReadCall<ConfigFields>["fields"]): void {
  const { root_rotation_statements, connection_url: url = "" } = sent;
  requireFilledPlaceholders({ root_rotation_statements }, { plugin, credentialType: "password" });
  const ignored = pluginOf(plugin).ignoredRestriction?.(url);
  if (ignored !== undefined) throwInvalid(`connection_url: ${ignored}`);
}

/** Stored passwords, of the connection or its static roles, are never sent to a new server. */
function requireOwnServers(
  { credentials, fields, request }: ReadCall<ConfigFields>,
  place: Pick<ConnectionRecord, "plugin" | "details">,
  before: ConnectionRecord | undefined,
): void {
  const after = serversOf(place);
  const stored = passwordsOf(credentials.find(ROOT, fields.name ?? ""));
  const isKept = fields.password === undefined && stored.some((password) => password !== "");
  if (before && (isKept || isSelfManaged(before)))
    requireKnownServers({ secret: "password", before: serversOf(before), after });
  if (!before || PLUGIN_NAMES.includes(place.plugin)) return;
  // An external plugin may send any of its secret settings to the server.
  for (const [secret, value] of Object.entries(before.details)) {
    if (!isSecretDetail(secret) || typeof value !== "string" || value === "") continue;
    const given = request.parameters.get(secret);
    if (given === undefined || jsonOf(given) === null)
      requireKnownServers({ secret, before: serversOf(before), after });
  }
}

function requireRotatable(plugin: string, sent: FieldValues<ConfigFields>): void {
  if (!pluginOf(plugin).hasOwnKey || !(sent.rotation_period || sent.rotation_schedule)) return;
  throwInvalid(
    "rotation_period, rotation_schedule: Coffer logs in to this database with a key, which can only be changed where it was created",
  );
}

function sentDetails(sent: FieldValues<ConfigFields>): ConnectionDetails {
  const given: Record<string, string | number | boolean> = {};
  for (const name of Object.keys(DETAIL_FIELDS) as (keyof typeof DETAIL_FIELDS)[]) {
    const value = sent[name];
    if (value !== undefined) given[name] = value;
  }
  return given;
}
