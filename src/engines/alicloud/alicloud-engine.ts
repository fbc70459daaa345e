// alicloud: dynamic RAM users, STS sessions and rotated access keys for Alibaba Cloud.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import { staticUserPaths } from "#integrations/clouds/access-keys/static-user-paths.ts";
import { explainedToSender } from "#integrations/clouds/rejected-call.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { defineStoredSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type OperationDeclaration, type ReadCall } from "#sdk/logical/path.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { ALICLOUD, AliCloudMount, configPath, part } from "./alicloud-mount.ts";
import { rootCredential, staticCredential } from "./credentials.ts";
import { asPolicyName, ramUser } from "./ram-user.ts";
import { type RoleRecord, rolePaths, storedRoles } from "./role-paths.ts";

const fields = { name: text("Name of the role.") };
type CredsFields = typeof fields;

const session = defineStoredSecret<AliCloudMount>({ name: "session", revoke: () => {} });

const makeUser = makesSecret(ramUser, {
  prepare(_mount: AliCloudMount, call: ReadCall<CredsFields>) {
    const role = requireRole(call);
    const name = nameOf(call, 64);
    // The policies' names derive from the user's, and allow fewer characters.
    const username = role.inlinePolicies.length > 0 ? asPolicyName(name) : name;
    const { name: roleName = "" } = call.fields;
    return {
      connection: ALICLOUD,
      account: username,
      ttlSeconds: role.ttlSeconds,
      maxTtlSeconds: role.maxTtlSeconds,
      renewable: true,
      internal: { username, roleName, ownPolicies: role.inlinePolicies.length },
      plan: { role },
    };
  },
});

interface Session {
  readonly data: { access_key: string; secret_key: string; security_token: string; expiration: string };
  readonly seconds: number;
}

/** AssumeRole limits (alibabacloud.com/help/en/ram). */
const SHORTEST_SECONDS = 900;
const USUAL_SECONDS = 3600;

/** Imported TTLs may exceed the RAM role's limit, so only those below the default are sent. */
function durationOf({ ttlSeconds, maxTtlSeconds }: RoleRecord): { DurationSeconds?: string } {
  const wanted = Math.min(ttlSeconds || USUAL_SECONDS, maxTtlSeconds || USUAL_SECONDS);
  return wanted < USUAL_SECONDS ? { DurationSeconds: String(Math.max(wanted, SHORTEST_SECONDS)) } : {};
}

const makeSession = queriesExternal<AliCloudMount, CredsFields, Session>({
  async ask(mount, call, externalCall) {
    const role = requireRole(call);
    const parameters = { RoleArn: role.roleArn, RoleSessionName: nameOf(call, 32), ...durationOf(role) };
    const query = { action: "AssumeRole", parameters, isRepeatable: true };
    const response = await explainedToSender("assuming the role", mount.clients(externalCall).sts(query));
    const { AccessKeyId, AccessKeySecret, SecurityToken, Expiration } = part(response, "Credentials");
    const endsAtMs = Date.parse(String(Expiration));
    if (!AccessKeyId || !AccessKeySecret || Number.isNaN(endsAtMs))
      throw new TypeError("the STS response contains no credentials");
    const data = {
      access_key: String(AccessKeyId),
      secret_key: String(AccessKeySecret),
      security_token: String(SecurityToken),
      expiration: String(Expiration),
    };
    return { data, seconds: Math.max(0, Math.floor((endsAtMs - mount.context.wallMs()) / 1000)) };
  },
  commitOutcome: (_mount, { data, seconds }) => ({
    data,
    secret: {
      kind: session.name,
      ttlSeconds: seconds,
      maxTtlSeconds: seconds,
      renewable: false,
      internal: {},
    },
  }),
});

const operation: OperationDeclaration<AliCloudMount, CredsFields> = {
  summary:
    "Generate credentials. Users are deleted when their lease expires or is revoked; sessions expire on " +
    "their own.",
  writes: true,
  isExternal: true,
  run: (mount, call) => (requireRole(call).roleArn ? makeSession : makeUser).run(mount, call),
};

const credsPath = definePath<AliCloudMount>()(fields, {
  pattern: "creds/:name",
  caseless: ["name"],
  summary: "Generate credentials for a role.",
  operations: { read: operation },
});

function requireRole({ cachedStorage, fields: { name = "" } }: ReadCall<CredsFields>): RoleRecord {
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throw new VaultError("not_found", "the role does not exist");
  return role;
}

const RANDOM_LENGTH = 12;

/** Drops characters that Alibaba Cloud does not allow in names. */
function nameOf({ fields: { name = "" }, caller }: ReadCall<CredsFields>, maxLength: number): string {
  const words = `${caller?.displayName ?? ""}-${name}`.replace(/[^\w.-]/g, "_");
  return `${words.slice(0, maxLength - RANDOM_LENGTH - 1)}-${randomBase62(RANDOM_LENGTH)}`;
}

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) {
      const { access_key, secret_key } = config;
      await mount.write("config", { access_key, secret_key });
    }
    for await (const [name, role] of mount.data.records("role/")) {
      await mount.write(`role/${name}`, roleParameters(role));
      mount.imported("Alibaba Cloud roles");
    }
  },
  lease(type, internal) {
    if (type !== "alicloud") return undefined;
    const { username, role_name: roleName = "", inline_policies } = internal;
    if (!username) return { secret: "session", internal: {} };
    const policies: VaultRecord[] = inline_policies ?? [];
    const policyNames = policies.map((policy) => String(policy.name ?? policy.Name));
    return {
      secret: "alicloud",
      internal: { username, roleName, ownPolicies: 0, policyNames },
      server: { connection: ALICLOUD, account: username },
    };
  },
};

export const alicloudEngine = defineEngine<AliCloudMount>({
  type: "alicloud",
  kind: "secret",
  isTransactional: true,
  paths: [
    configPath,
    rotateRootPath(rootCredential, { connection: ALICLOUD }),
    ...rolePaths,
    credsPath,
    ...staticUserPaths(staticCredential, ALICLOUD),
  ],
  secrets: [ramUser, session],
  credentials: [rootCredential, staticCredential],
  open: (context) => new AliCloudMount(context),
  vaultImport,
});

function roleParameters(role: VaultRecord) {
  const times = { ttl: secondsOf(role.ttl), max_ttl: secondsOf(role.max_ttl) };
  if (role.role_arn) return { role_arn: role.role_arn, ...times };
  const managed: VaultRecord[] = role.remote_policies ?? [];
  const inline: VaultRecord[] = role.inline_policies ?? [];
  return {
    remote_policies: listOf(managed.map(({ name, type }) => `name:${name},type:${type}`)),
    inline_policies: inline.map(({ policy_document: document }) => document),
    ...times,
  };
}
