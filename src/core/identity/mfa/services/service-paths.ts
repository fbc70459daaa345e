// identity/mfa/method/duo, /okta and /pingid: MFA methods of external services.

import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { oktaAddress, oktaHost } from "#sdk/framework/okta-address.ts";
import { kept } from "#sdk/framework/stored-secret.ts";
import { isSafeAddress } from "#sdk/framework/web-address.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { namesWithInfo } from "#sdk/logical/response.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../../model/system-path.ts";
import { parseTemplateExpression } from "../../../model/template-expression.ts";
import { shownNamespace } from "../../../state/namespace-record.ts";
import {
  findMethod,
  MAX_METHODS,
  type MfaSettings,
  readMfaSettings,
  requireUnused,
  writeMfaSettings,
} from "../factor-settings.ts";
import { methodToUpdate, requireType } from "../method-lookup.ts";
import { duoAddress } from "./duo.ts";
import { pingidKey } from "./pingid.ts";
import type { DuoMethod, OktaMethod, PingidMethod, ServiceMethod, ServiceType } from "./service-method.ts";

const COMMON_FIELDS = {
  method_id: text("ID of the method."),
  method_name: text("Name of the method, for the header X-Vault-MFA."),
  username_format: text(
    "Username at the MFA provider, such as {{identity.entity.name}}@example.com. Default: the entity's name.",
  ),
};
const DUO_FIELDS = {
  secret_key: secretText("Duo: secret key of the application."),
  integration_key: secretText("Duo: integration key of the application."),
  api_hostname: text("Duo: its API hostname."),
  push_info: text(
    "Duo: additional text for the notification, encoded as a query string: from=Coffer&domain=example.com.",
  ),
  use_passcode: boolean("Duo: ask for a passcode instead of sending a notification."),
};
const OKTA_FIELDS = {
  org_name: text("Okta: name of the organization, the first part of its host."),
  api_token: secretText("Okta: an API token that may read users and verify factors."),
  base_url: text("Okta: the rest of the host, okta.com by default; or a full URL with https://."),
  primary_email: boolean("Okta: find users by their primary email address, not by their login."),
  production: boolean("Okta: deprecated, use base_url. true: okta.com, false: oktapreview.com."),
};
const PINGID_FIELDS = {
  settings_file_base64: secretText("PingID: the settings file of the organization, in base64."),
};
const FIELDS = { ...COMMON_FIELDS, ...DUO_FIELDS, ...OKTA_FIELDS, ...PINGID_FIELDS };
const FIELDS_OF = { duo: DUO_FIELDS, okta: OKTA_FIELDS, pingid: PINGID_FIELDS };
/** The write-only fields, which each type requires. */
const SECRETS_OF = {
  duo: ["secret_key", "integration_key"],
  okta: ["api_token"],
  pingid: ["settings_file_base64"],
};
type Sent = FieldValues<typeof FIELDS>;
type WriteMethod = SystemWriteCall<typeof FIELDS>;
type Common = Pick<ServiceMethod, "id" | "name" | "usernameFormat">;

/** Settings that are not sent stay as they are. @throws VaultError invalid_request */
const READERS: { [T in ServiceType]: (sent: Sent, common: Common, before?: ServiceMethod) => ServiceMethod } =
  {
    duo: readDuo,
    okta: readOkta,
    pingid: readPingid,
  };
const TYPES = Object.keys(READERS) as readonly ServiceType[];

export function servicePaths(): AnyPath<unknown>[] {
  return TYPES.flatMap(pathsOf);
}

function pathsOf(type: ServiceType): AnyPath<unknown>[] {
  // Only fields of this type are accepted, so the values have the common type.
  const fields = { ...COMMON_FIELDS, ...FIELDS_OF[type] } as typeof FIELDS;
  return [
    systemPath(fields, {
      pattern: `mfa/method/${type}`,
      changesAccess: true,
      takesBounds: true,
      itemPaths: ({ key, mount }) => [`${mount}mfa/method/${type}/${key}`, `${mount}mfa/method/${key}`],
      writeEffect: "overwrites",
      summary: "Manage the MFA methods of an external provider.",
      operations: {
        list: systemReads(({ transaction, request }) => {
          const all = readMfaSettings(transaction, request.namespace).serviceMethods;
          const methods = all.filter((method) => method.type === type);
          return namesWithInfo(methods.map((method) => [method.id, describeService(method, request)]));
        }),
        update: systemWrites((call) => ({ data: { method_id: saveByName(call, type).id } })),
      },
    }),
    systemPath(fields, {
      pattern: `mfa/method/${type}/:method_id`,
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "Manage an MFA method of an external provider.",
      operations: {
        read: systemReads((call) => {
          requireType(call, call.fields.method_id, type);
          const method = methodOf(call, type);
          return method && { data: describeService(method, call.request), secretsSet: SECRETS_OF[type] };
        }),
        update: systemWrites((call) => {
          const before = methodOf(call, type) ?? throwInvalid("MFA method of this type not found");
          save(call, type, before, before);
        }),
        delete: systemWrites(async (call) => {
          const method = methodOf(call, type);
          if (method) await remove(call, method);
        }),
      },
    }),
  ];
}

function settingsOf({ transaction, request }: Pick<WriteMethod, "transaction" | "request">): MfaSettings {
  return readMfaSettings(transaction, request.namespace);
}

function methodOf(
  call: Pick<WriteMethod, "transaction" | "request" | "fields">,
  type: ServiceType,
): ServiceMethod | undefined {
  const { method_id: id } = call.fields;
  return settingsOf(call).serviceMethods.find((method) => method.id === id && method.type === type);
}

function saveByName(call: WriteMethod, type: ServiceType): ServiceMethod {
  const methods = settingsOf(call).serviceMethods.filter((method) => method.type === type);
  const before = methodToUpdate(call, methods, call.fields.method_name);
  return save(call, type, before ?? { id: randomUuid(), name: "", usernameFormat: "" }, before);
}

function save(call: WriteMethod, type: ServiceType, common: Common, before?: ServiceMethod): ServiceMethod {
  const { fields, transaction, request } = call;
  const settings = settingsOf(call);
  const { id } = common;
  const name = fields.method_name ?? common.name;
  const usernameFormat = requireFormat(fields.username_format ?? common.usernameFormat);
  const method = READERS[type](fields, { id, name, usernameFormat }, before);
  const named = name === "" ? undefined : findMethod(settings, name);
  if (named && named.id !== id) throwInvalid("method_name is already in use");
  const others = settings.serviceMethods.filter((one) => one.id !== id);
  if (others.length >= MAX_METHODS) throwInvalid(`at most ${MAX_METHODS} MFA methods are allowed`);
  const serviceMethods = [...others, method];
  writeMfaSettings(transaction, request.namespace, { ...settings, serviceMethods });
  return method;
}

async function remove(call: WriteMethod, { id }: ServiceMethod): Promise<void> {
  const settings = settingsOf(call);
  await requireUnused(call, id);
  const serviceMethods = settings.serviceMethods.filter((method) => method.id !== id);
  writeMfaSettings(call.transaction, call.request.namespace, { ...settings, serviceMethods });
}

/** A misspelled expression would block all logins. */
function requireFormat(format: string): string {
  // Matching an unclosed template too avoids quadratic time.
  const unknown = [...format.matchAll(/\{\{(.*?)(\}\}|$)/gm)].find(
    ([, expression = "", closing]) => closing !== "" && !parseTemplateExpression(expression.trim()),
  );
  if (unknown) throwInvalid(`username_format: unknown expression ${unknown[0]}`);
  return format;
}

function readDuo(sent: Sent, common: Common, known?: ServiceMethod): DuoMethod {
  const before = known?.type === "duo" ? known : undefined;
  const apiHostname = sent.api_hostname ?? before?.apiHostname ?? "";
  const isSamePlace = apiHostname === before?.apiHostname;
  const secretKey = sent.secret_key || kept(isSamePlace, before?.secretKey);
  const integrationKey = sent.integration_key || before?.integrationKey || "";
  if (secretKey === "") throwInvalid("secret_key is empty");
  if (integrationKey === "") throwInvalid("integration_key is empty");
  if (apiHostname === "") throwInvalid("api_hostname is empty");
  if (!isSafeAddress(duoAddress(apiHostname))) throwInvalid("api_hostname is not a valid host name");
  const pushInfo = sent.push_info ?? before?.pushInfo ?? "";
  const usesPasscode = sent.use_passcode ?? before?.usesPasscode ?? false;
  return { ...common, type: "duo", secretKey, integrationKey, apiHostname, pushInfo, usesPasscode };
}

function readOkta(sent: Sent, common: Common, known?: ServiceMethod): OktaMethod {
  const before = known?.type === "okta" ? known : undefined;
  const orgName = sent.org_name ?? before?.orgName ?? "";
  const baseUrl = sent.base_url || before?.baseUrl || oktaHost(sent.production);
  if (orgName === "") throwInvalid("org_name must be set");
  const address = oktaAddress({ orgName, baseUrl });
  if (!isSafeAddress(address)) throwInvalid("org_name and base_url do not form a valid address");
  const isSamePlace = before !== undefined && oktaAddress(before) === address;
  const apiToken = sent.api_token || kept(isSamePlace, before?.apiToken);
  if (apiToken === "") throwInvalid("api_token must be set");
  const byPrimaryEmail = sent.primary_email ?? before?.byPrimaryEmail ?? false;
  return { ...common, type: "okta", orgName, baseUrl, apiToken, byPrimaryEmail };
}

const PINGID_KEYS = [
  "use_base64_key",
  "use_signature",
  "token",
  "idp_url",
  "org_alias",
  "admin_url",
  "authenticator_url",
] as const;

function readPingid(sent: Sent, common: Common, known?: ServiceMethod): PingidMethod {
  const before = known?.type === "pingid" ? known : undefined;
  const { settings_file_base64: file = "" } = sent;
  if (file === "") return before ? { ...before, ...common } : throwInvalid("settings_file_base64 is empty");
  const bytes = decodeBase64(file) ?? throwInvalid("settings_file_base64 is not valid base64");
  const given = new Map<string, string>();
  for (const line of utf8Text(bytes).split(/\r?\n/)) {
    const [, key = "", value = ""] =
      /^([^#=][^=]*)=(.*)$/.exec(line.trim())?.map((part) => part.trim()) ?? [];
    if (key === "") continue;
    if (!PINGID_KEYS.some((one) => one === key))
      throwInvalid(`unknown key ${JSON.stringify(key)} in pingid settings file`);
    given.set(key, value);
  }
  const settingOf = (key: (typeof PINGID_KEYS)[number]): string => given.get(key) ?? "";
  const method: PingidMethod = {
    ...common,
    type: "pingid",
    base64Key: settingOf("use_base64_key"),
    usesSignature: settingOf("use_signature") === "true",
    token: settingOf("token"),
    idpUrl: settingOf("idp_url"),
    orgAlias: settingOf("org_alias"),
    adminUrl: settingOf("admin_url"),
    authenticatorUrl: settingOf("authenticator_url"),
  };
  if (!pingidKey(method.base64Key)?.length)
    throwInvalid("pingid settings file: use_base64_key is not a valid key");
  if (!isSafeAddress(method.idpUrl)) throwInvalid("pingid settings file: idp_url is not an https address");
  if (method.token === "" || method.orgAlias === "")
    throwInvalid("pingid settings file: token or org_alias is missing");
  return method;
}

/** Omits secrets. */
export function describeService(method: ServiceMethod, request: Request): JsonObject {
  const common = {
    type: method.type,
    id: method.id,
    name: method.name,
    username_format: method.usernameFormat,
    ...shownNamespace(request),
  };
  switch (method.type) {
    case "duo": {
      const { apiHostname, pushInfo, usesPasscode } = method;
      return {
        ...common,
        mount_accessor: "",
        api_hostname: apiHostname,
        pushinfo: pushInfo,
        use_passcode: usesPasscode,
      };
    }
    case "okta":
      return {
        ...common,
        mount_accessor: "",
        org_name: method.orgName,
        base_url: method.baseUrl,
        primary_email: method.byPrimaryEmail,
      };
    case "pingid":
      return {
        ...common,
        idp_url: method.idpUrl,
        admin_url: method.adminUrl,
        authenticator_url: method.authenticatorUrl,
        org_alias: method.orgAlias,
        use_signature: method.usesSignature,
      };
  }
}
