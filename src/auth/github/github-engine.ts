// The github auth method: members of an organization log in, and get the policies of their teams.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isWithin } from "#sdk/framework/bound-cidrs.ts";
import { mappedLogins } from "#sdk/framework/granted-roles.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { anyPolicies } from "#sdk/logical/fields/collections.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { type AnyPath, definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { grantablePolicies, normalizePolicyName } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { configPath, type Github, readConfig } from "./config.ts";
import { GithubApi } from "./github-api.ts";

const fields = { token: secretText("A GitHub personal access token with permission to read organizations.") };

const loginPath = definePath<Github>()(fields, {
  pattern: "login",
  access: "none",
  summary: "Log in with a GitHub token.",
  operations: {
    update: writes(
      async (github, call): Promise<Response> => ({
        auth: await grantFor(github, call, call.fields.token?.trim() ?? ""),
      }),
      { summary: "Log in." },
    ),
  },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) {
      const { organization, organization_id, base_url } = config;
      await mount.write("config", { organization, organization_id, base_url, ...tokenParameters(config) });
    }
    for (const map of ["map/teams", "map/users"]) {
      for await (const [name, record] of mount.data.records(`struct/${map}/`)) {
        const value = record.value ?? "";
        if (typeof value !== "string") {
          mount.skipped(`${map}/${name}`, "the old server ignores its value, which is not a string");
          continue;
        }
        // The old server splits only at commas. As a list, an item with a line break stops the import.
        await mount.write(`${map}/${name}`, { value: value.split(",") });
        mount.imported(map === "map/teams" ? "GitHub teams" : "users of GitHub");
      }
    }
  },
  login: ({ internal, policies }) => ({ token: internal.token ?? "", policies }),
};

interface Mapping {
  /** As it was written. */
  readonly key: string;
  readonly policies: readonly string[];
  /** Written without `value`. As in Vault, reads then omit it; Terraform would see a change otherwise. */
  readonly lacksValue?: true;
}

const mappingRecord = jsonRecord<Mapping>("github-mapping", 1);
const MAPS = ["map/teams", "map/users"] as const;

const mapFields = {
  key: text("Name or short name of a team, or name of a user. Not case-sensitive."),
  value: anyPolicies("Comma-separated policies."),
};

const policyMapPaths: readonly AnyPath<Github>[] = MAPS.flatMap((map) => [
  definePath<Github>()({
    pattern: map,
    summary: "Names that have policies.",
    operations: {
      list: reads(async (_github, { storage, request }) => ({
        data: { keys: await storage.list(`${map}/`, requestedPage(request)) },
      })),
      // As in Vault, whose old clients read it.
      read: reads(async (_github, { storage }) => {
        const keys = await storage.list(`${map}/`);
        return { data: keys.length > 0 ? { keys } : {} };
      }),
    },
  }),
  definePath<Github>()(mapFields, {
    pattern: `${map}/:key`,
    caseless: ["key"],
    printable: ["key"],
    summary: "Policies of a team or user.",
    exists: (_github, { storage, fields: { key = "" } }) => storage.has(`${map}/${key}`),
    operations: {
      read: reads((_github, { storage, fields: { key = "" } }) => {
        const found = storage.read(mappingRecord, `${map}/${key}`);
        if (!found) return undefined;
        const { key: name, policies, lacksValue } = found;
        return { data: { key: name, ...(!lacksValue && { value: policies.join(",") }) } };
      }),
      update: writes((_github, { storage, request, fields: sent }) => {
        const { key = "", value = [] } = sent;
        const written = request.path.slice(request.path.lastIndexOf("/") + 1);
        // In the order in which they were written, as in Vault.
        const order = value.map(normalizePolicyName);
        const policies = grantablePolicies(value).toSorted((a, b) => order.indexOf(a) - order.indexOf(b));
        storage.write(mappingRecord, `${map}/${key}`, {
          key: written,
          policies,
          ...(sent.value === undefined && { lacksValue: true }),
        });
      }),
      delete: writes((_github, { storage, fields: { key = "" } }) => void storage.delete(`${map}/${key}`)),
    },
  }),
]);

const grantedLogins = mappedLogins(
  { folders: MAPS, record: mappingRecord },
  ({ storage, cachedStorage }) => {
    const { policies = [], noDefaultPolicy = false } = readConfig(cachedStorage)?.tokens.settings ?? {};
    return { policies: [...policies, ...policiesOf(storage, EVERYBODY, [])], noDefaultPolicy };
  },
  ({ storage }, name, teams) => policiesOf(storage, name, teams),
);

/** The policies of this name apply to all members of the organization, as in Vault. */
const EVERYBODY = "default";

export const githubEngine = defineEngine<Github>({
  type: "github",
  kind: "auth",
  isTransactional: true,
  grantedLogins,
  paths: [configPath, ...policyMapPaths, loginPath],
  vaultImport,
  open: ({ egress }) => ({ egress, calls: new OncePerRequest() }),
  renew: renewLogin,
});

async function grantFor(
  { egress, calls }: Github,
  { request, cachedStorage, storage, warn }: ReadCall,
  token: string,
): Promise<AuthGrant> {
  const config = readConfig(cachedStorage) ?? throwInvalid("configuration has not been set");
  if (token === "") throwInvalid("token is missing: a GitHub personal access token is required");
  if (/[^\x21-\x7e]/.test(token)) throwInvalid("token contains invalid characters");
  const { organizationId, baseUrl } = config;
  const granted = config.tokens.settings;
  const { remoteAddress } = request.connection;
  // GitHub is not contacted for clients with other addresses.
  if (!isWithin(granted.boundCidrs, remoteAddress))
    throw permissionDenied("the client's address is not in token_bound_cidrs");
  const findMember = () => new GithubApi(egress, baseUrl, token).memberOf(organizationId);
  const member = await calls.run(request, findMember, `${baseUrl} ${organizationId}`);
  if (!member) throwInvalid("user is not part of required org");
  const { login, organization, teams } = member;
  if (organization.login.toLowerCase() !== config.organization.toLowerCase()) {
    warn(
      `the organization ${organizationId} was renamed to ${JSON.stringify(organization.login)}: update ` +
        "its name in the config",
    );
  }
  const policies = [...new Set([...granted.policies, ...policiesOf(storage, login, teams)])];
  return {
    settings: { ...settingsAt(granted, remoteAddress), policies },
    displayName: login,
    metadata: { username: login, org: organization.login },
    alias: { name: login, metadata: {} },
    groupAliases: teams,
    renewable: true,
    // A renewal checks GitHub again, as in Vault: tokens of former members are not renewed.
    internal: { token, policies },
  };
}

/** @throws VaultError if the GitHub token is no longer valid, or the policies have changed */
async function renewLogin(github: Github, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const { token, policies } = internal as unknown as { token: string; policies: readonly string[] };
  const grant = await grantFor(github, call, token);
  requireSamePolicies(policies, grant.settings.policies);
  return grant;
}

function policiesOf(storage: ReadStorageView, login: string, teams: readonly string[]): string[] {
  const [ofTeams, ofUsers] = MAPS;
  const keys = [
    ...[...teams, EVERYBODY].map((name) => `${ofTeams}/${name}`),
    ...[login, EVERYBODY].map((name) => `${ofUsers}/${name}`),
  ];
  const found = keys.flatMap((key) => storage.read(mappingRecord, key.toLowerCase())?.policies ?? []);
  return [...new Set(found)];
}
