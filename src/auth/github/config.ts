// auth/<mount>/config: the organization whose members log in, and the settings of their tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { GithubApi } from "./github-api.ts";

const fields = {
  organization: setting("organization", narrowing(text("The organization whose members may log in."))),
  // Identifies the organization, since its name can be reused.
  organization_id: setting(
    "organizationId",
    integer("ID of the organization. Default: looked up at GitHub."),
  ),
  base_url: setting("baseUrl", text("GitHub Enterprise API URL, such as https://github.example.com/api/v3.")),
  ttl: OLD_TOKEN_FIELDS.ttl,
  max_ttl: OLD_TOKEN_FIELDS.max_ttl,
  ...TOKEN_FIELDS,
};
export interface Config extends SettingsOf<typeof fields> {
  readonly tokens: RoleTokens;
}

const configSettings = settingsOf(fields);
const NEW_CONFIG: Config = { ...configSettings.first, tokens: NEW_ROLE_TOKENS };
const configRecord = jsonRecord<Config>("github-config", 1);
const KEY = "config";

export const configPath = definePath<Github>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "The organization whose members may log in.",
  operations: {
    read: reads((_github, { cachedStorage }): Response | undefined => {
      const config = readConfig(cachedStorage);
      return config && { data: { ...configSettings.describe(config), ...describeTokens(config.tokens) } };
    }),
    update: writes(save, { summary: "Change settings. Omitted ones are kept." }),
  },
});

export function readConfig(cachedStorage: ReadStorageView): Config | undefined {
  return cachedStorage.read(configRecord, KEY);
}

async function save(github: Github, call: WriteCall<typeof fields>): Promise<undefined> {
  const { cachedStorage, fields: sent } = call;
  const before = readConfig(cachedStorage) ?? NEW_CONFIG;
  const config = configSettings.after(before, sent);
  const { organization, baseUrl } = config;
  if (organization === "") throwInvalid("organization is a required parameter");
  if (baseUrl !== "" && !isWebAddress(baseUrl)) throwInvalid("base_url must begin with https:// or http://");
  const isSame = organization === before.organization && baseUrl === before.baseUrl;
  const known = sent.organization_id || (isSame ? before.organizationId : 0);
  const organizationId = known || (await idOf(github, call, config));
  cachedStorage.write(configRecord, KEY, {
    ...config,
    organizationId,
    tokens: tokensAfter(before.tokens, sent),
  });
}

async function idOf(
  { egress, calls }: Github,
  { request }: WriteCall<typeof fields>,
  { organization, baseUrl }: Pick<Config, "organization" | "baseUrl">,
): Promise<number> {
  const findOrganization = () => new GithubApi(egress, baseUrl).organization(organization);
  const found = await calls.run(request, findOrganization, `${baseUrl} ${organization}`);
  return (
    found?.id ?? throwInvalid("GitHub has no organization with this name: check it, or set organization_id")
  );
}

export interface Github {
  readonly egress: Egress;
  /** Requests to GitHub. Each is sent once, even if the handler runs again. */
  readonly calls: OncePerRequest;
}
