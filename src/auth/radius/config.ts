// auth/<mount>/config: the RADIUS server, and the settings of tokens.

import { throwInvalid } from "#lib/base/vault-error.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { kept } from "#sdk/framework/stored-secret.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { anyPolicies } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, withDefault } from "#sdk/logical/fields/form.ts";
import { defaultTrue, integer, seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { grantablePolicies } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

const MAX_PORT = 65_535;
const TIMEOUT_SECONDS = 10;
const MAX_IDENTIFIER_BYTES = 253;

const fields = {
  host: setting("host", text("Name or address of the RADIUS server.")),
  port: setting("port", withDefault(1812, integer("Its port.")), { first: 1812 }),
  secret: setting("secret", secretText("The shared secret."), { show: () => undefined }),
  unregistered_user_policies: setting(
    "unregisteredPolicies",
    anyPolicies("Policies of users without an entry under users."),
    { take: grantablePolicies },
  ),
  dial_timeout: setting(
    "dialTimeoutSeconds",
    apiOnly(seconds("Accepted for compatibility with Vault. RADIUS has no connections; see read_timeout.")),
    { first: TIMEOUT_SECONDS },
  ),
  read_timeout: setting(
    "readTimeoutSeconds",
    seconds(`How long to wait for a response. 0: ${TIMEOUT_SECONDS} s, the default.`),
    { first: TIMEOUT_SECONDS, take: (given) => given || TIMEOUT_SECONDS },
  ),
  nas_port: setting("nasPort", withDefault(10, integer("The attribute NAS-Port.")), { first: 10 }),
  nas_identifier: setting(
    "nasIdentifier",
    text("The attribute NAS-Identifier, for servers that identify clients by it."),
  ),
  require_message_authenticator: setting(
    "needsMessageAuthenticator",
    narrowing(
      defaultTrue(
        "Only accept responses with a Message-Authenticator, which protects against forged responses (CVE-2024-3596). Default: true.",
      ),
    ),
    { first: true },
  ),
  ...TOKEN_FIELDS,
};
type ConfigFields = typeof fields;
export interface Config extends SettingsOf<ConfigFields> {
  readonly tokens: RoleTokens;
}

const configSettings = settingsOf(fields);
const NEW_CONFIG: Config = { ...configSettings.first, tokens: NEW_ROLE_TOKENS };
const configRecord = jsonRecord<Config>("radius-config", 1, { defaults: configSettings.first });
const KEY = "config";

export const configPath = definePath<Radius>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "The RADIUS server.",
  exists: (_radius, { cachedStorage }) => cachedStorage.has(KEY),
  operations: {
    read: reads(
      (_radius, { cachedStorage }) => {
        const config = readConfig(cachedStorage);
        return (
          config && {
            secretsSet: namesSet({ secret: config.secret }),
            data: { ...configSettings.describe(config), ...describeTokens(config.tokens) },
          }
        );
      },
      { summary: "Read the settings, without the secret." },
    ),
    update: writes(
      (_radius, { cachedStorage, fields: sent }) =>
        void cachedStorage.write(configRecord, KEY, changed(readConfig(cachedStorage), sent)),
      { summary: "Change settings. Omitted ones are kept." },
    ),
  },
});

export function readConfig(cachedStorage: ReadStorageView): Config | undefined {
  return cachedStorage.read(configRecord, KEY);
}

function changed(before: Config = NEW_CONFIG, sent: FieldValues<ConfigFields>): Config {
  const config = configSettings.after(before, sent);
  const { host, port, nasIdentifier } = config;
  if (host === "") throwInvalid("config parameter `host` cannot be empty");
  if (port < 1 || port > MAX_PORT) throwInvalid(`port must be between 1 and ${MAX_PORT}`);
  const secret = sent.secret ?? kept(host === before.host && port === before.port, before.secret);
  if (secret === "") throwInvalid("config parameter `secret` cannot be empty");
  if (Buffer.byteLength(nasIdentifier) > MAX_IDENTIFIER_BYTES)
    throwInvalid(`nas_identifier must have at most ${MAX_IDENTIFIER_BYTES} bytes`);
  return { ...config, secret, tokens: tokensAfter(before.tokens, sent) };
}

export interface Radius {
  readonly egress: Egress;
  /** Requests to the server. Each is sent once, even if the handler runs again. */
  readonly calls: OncePerRequest;
}
