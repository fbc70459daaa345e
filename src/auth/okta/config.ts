// auth/<mount>/config: the Okta organization, and the settings of tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { oktaAddress, oktaHost } from "#sdk/framework/okta-address.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
import { kept } from "#sdk/framework/stored-secret.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { isSafeAddress } from "#sdk/framework/web-address.ts";
import { type FieldValues, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

const fields = {
  org_name: setting("orgName", text("Name of the organization, the first part of its host.")),
  organization: setting("orgName", oldNameOf("org_name", text)),
  api_token: setting(
    "apiToken",
    secretText(
      "An API token with permission to read groups. Without it, only the groups configured here are used.",
    ),
    { show: () => undefined },
  ),
  token: { ...secretText("Old name of api_token."), currentName: "api_token" },
  base_url: setting(
    "baseUrl",
    text("The domain, okta.com by default, or the whole address with https://."),
    // Configuration management tools would try to remove a value that was never set.
    { show: unlessEmpty },
  ),
  production: apiOnly(boolean("Deprecated. Selects okta.com (true) or oktapreview.com (false).")),
  bypass_okta_mfa: setting("bypassesMfa", boolean("Accept the password alone, even if Okta requires MFA.")),
  require_mfa_on_renewal: setting(
    "requiresMfaOnRenewal",
    narrowing(boolean("Send a push at each token renewal, if Okta requires MFA.")),
    { show: (isRequired) => isRequired || undefined },
  ),
  ttl: OLD_TOKEN_FIELDS.ttl,
  max_ttl: OLD_TOKEN_FIELDS.max_ttl,
  ...TOKEN_FIELDS,
};
type ConfigFields = typeof fields;
export interface Config extends SettingsOf<ConfigFields> {
  readonly tokens: RoleTokens;
}

const configSettings = settingsOf(fields);
const configRecord = jsonRecord<Config>("okta-config", 2, {
  oldest: 1,
  defaults: { requiresMfaOnRenewal: false },
});
const KEY = "config";

const BYPASSED =
  "Okta MFA bypass is configured: logins also succeed for users whose password has expired or who must enroll in MFA";

export const configPath = definePath<Okta>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "The Okta organization.",
  exists: (_okta, { cachedStorage }) => cachedStorage.has(KEY),
  operations: {
    read: reads(
      (_okta, { cachedStorage, warn }): Response | undefined => {
        const config = readConfig(cachedStorage);
        if (!config) return undefined;
        if (config.bypassesMfa) warn(BYPASSED);
        return {
          secretsSet: namesSet({ api_token: config.apiToken }),
          data: { ...configSettings.describe(config), ...describeTokens(config.tokens) },
        };
      },
      { summary: "Read the settings, without the token." },
    ),
    update: writes(
      (_okta, { cachedStorage, fields: sent, warn }) => {
        const config = changed(readConfig(cachedStorage), sent);
        if (config.bypassesMfa) warn(BYPASSED);
        cachedStorage.write(configRecord, KEY, config);
      },
      { summary: "Change settings. Omitted ones are kept." },
    ),
  },
});

export function readConfig(cachedStorage: ReadStorageView): Config | undefined {
  return cachedStorage.read(configRecord, KEY);
}

function changed(before: Config | undefined, sent: FieldValues<ConfigFields>): Config {
  const unset = { ...configSettings.first, baseUrl: oktaHost(sent.production), tokens: NEW_ROLE_TOKENS };
  const config = configSettings.after(before ?? unset, sent);
  if (config.orgName === "") throwInvalid("org_name is missing");
  const address = oktaAddress(config);
  if (!isSafeAddress(address)) throwInvalid("org_name and base_url do not form an https address");
  const isSamePlace = before !== undefined && oktaAddress(before) === address;
  const apiToken = sent.api_token ?? sent.token ?? kept(isSamePlace, before?.apiToken);
  return { ...config, apiToken, tokens: tokensAfter(config.tokens, sent) };
}

export interface Okta {
  readonly context: MountContext;
  /** Requests to Okta. Each is sent once, even if the handler runs again. */
  readonly calls: OncePerRequest;
}
