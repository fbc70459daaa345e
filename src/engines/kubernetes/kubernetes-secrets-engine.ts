// kubernetes: tokens for existing or dynamically created service accounts.
import { formatDuration } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { renderName } from "#lib/templates/render-name.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import { defineStoredSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type OperationDeclaration, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { checkPath, configPath, KUBERNETES, type KubernetesMount } from "./cluster.ts";
import { type AccountToken, managedAccount, requestToken, type TokenSpec } from "./managed-account.ts";
import {
  NAME,
  namespaceFor,
  type RoleRecord,
  requireNamespace,
  roleFields,
  rolePaths,
  storedRoles,
  unknownRuleKey,
} from "./role-paths.ts";

const fields = {
  name: text("Name of the role."),
  kubernetes_namespace: text("Namespace of the account. Default: the only one that the role allows."),
  cluster_role_binding: boolean("Bind the ClusterRole for the whole cluster instead of the namespace."),
  ttl: seconds("TTL of the token. Kubernetes requires at least ten minutes."),
  audiences: textList("Audiences of the token, from the role's token_default_audiences if it has any."),
};
type CredsFields = typeof fields;

const DEFAULT_NAMES =
  '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 8) (.RoleName | truncate 8) (unix_time) (random 24) | truncate 62 | lowercase }}';

/** For an existing service account. */
const token = defineStoredSecret<KubernetesMount>({ name: "token", revoke: () => {} });

const giveToken = queriesExternal<KubernetesMount, CredsFields, AccountToken>({
  async ask(mount, call, externalCall) {
    const role = requireRole(call);
    const spec = specOf(mount, call, role.serviceAccount);
    await requireNamespace(mount, role, spec.namespace, externalCall);
    return await requestToken(mount, spec, externalCall);
  },
  commitOutcome: (_mount, given) => ({
    ...responseOf(given),
    secret: {
      kind: token.name,
      ttlSeconds: given.seconds,
      maxTtlSeconds: given.seconds,
      renewable: false,
      internal: {},
    },
  }),
});

/** Clocks and rounding differ a little. */
const TOLERANCE_SECONDS = 30;

const makeAccount = makesSecret(managedAccount, {
  async prepare(mount: KubernetesMount, call: WriteCall<CredsFields>) {
    const role = requireRole(call);
    const name = await nameOf(mount, call, role);
    const spec = specOf(mount, call, name);
    const { namespace, seconds: ttlSeconds } = spec;
    return {
      connection: KUBERNETES,
      account: `${namespace}/${name}`,
      ttlSeconds,
      maxTtlSeconds: ttlSeconds,
      renewable: false,
      internal: {
        namespace,
        name,
        binding: call.fields.cluster_role_binding ? "ClusterRoleBinding" : "RoleBinding",
        ownRole: role.rules === "" ? "" : role.roleKind,
      } as const,
      plan: { role, token: spec },
    };
  },
  commitOutcome(_mount, given, { warn }) {
    if (given.seconds < given.spec.seconds - TOLERANCE_SECONDS)
      warn(`the cluster expires this token after ${formatDuration(given.seconds * 1000)}, before its lease`);
    return responseOf(given);
  },
});

const operation: OperationDeclaration<KubernetesMount, CredsFields> = {
  summary: "Create a token. Accounts that are created for it are deleted with its lease.",
  writes: true,
  isExternal: true,
  run(mount, call) {
    const { serviceAccount, roleKind } = requireRole(call);
    if (call.fields.cluster_role_binding && roleKind !== "ClusterRole")
      throwInvalid("a ClusterRoleBinding cannot ref a Role");
    return (serviceAccount === "" ? makeAccount : giveToken).run(mount, call);
  },
};

const credsPath = definePath<KubernetesMount>()(fields, {
  pattern: "creds/:name",
  orLowercase: (view, name) => storedRoles.find(view, name),
  summary: "Generate a token for a role.",
  operations: { update: operation },
});

const vaultImport: VaultImport = {
  lowercasedFolders: ["roles/"],
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) await mount.write("config", config);
    for await (const [name, record] of mount.data.records("roles/")) {
      const { name: _, ...parameters } = parametersOf(roleFields, record);
      const key = await unknownRuleKey(record.generated_role_rules ?? "");
      if (key !== undefined) {
        mount.skipped(
          `the role ${name}`,
          `Kubernetes would ignore the key ${JSON.stringify(key)} in generated_role_rules: correct it, then write the role again`,
        );
        continue;
      }
      const {
        kubernetes_role_ref_type: boundKind,
        kubernetes_role_type: kind,
        kubernetes_role_name,
      } = record;
      if (boundKind && boundKind !== kind && kubernetes_role_name) {
        mount.skipped(
          `the role ${name}`,
          `Coffer does not support kubernetes_role_ref_type: write the role again with kubernetes_role_type=${boundKind}`,
        );
        continue;
      }
      await mount.write(`roles/${name}`, parameters);
      mount.imported("Kubernetes roles");
    }
  },
  lease(type, internal) {
    if (type !== "kube_token") return undefined;
    const { service_account_namespace: namespace, created_service_account: name } = internal;
    // An existing account's token can only expire.
    if (!name) return { secret: "token", internal: {} };
    return {
      secret: "account",
      internal: {
        namespace,
        name,
        binding: internal.cluster_role_binding ? "ClusterRoleBinding" : "RoleBinding",
        ownRole: internal.created_role ? internal.created_role_type || "Role" : "",
      },
      server: { connection: KUBERNETES, account: `${namespace}/${name}` },
    };
  },
};

export const kubernetesSecretsEngine = defineEngine<KubernetesMount>({
  type: "kubernetes",
  kind: "secret",
  isTransactional: true,
  paths: [configPath, checkPath, ...rolePaths, credsPath],
  secrets: [managedAccount, token],
  vaultImport,
  open: (context) => ({ context }),
});

function requireRole({ cachedStorage, fields: { name = "" } }: ReadCall<CredsFields>): RoleRecord {
  return storedRoles.find(cachedStorage, name) ?? throwInvalid(`role '${name}' does not exist`);
}

function specOf(
  { context }: KubernetesMount,
  { fields: sent, warn, cachedStorage }: ReadCall<CredsFields>,
  account: string,
): TokenSpec {
  const role = storedRoles.find(cachedStorage, sent.name ?? "") ?? throwInvalid("there is no such role");
  const { defaultTtlSeconds, maxTtlSeconds } = context.limits;
  const wanted = sent.ttl || role.ttlSeconds || defaultTtlSeconds;
  const most = role.maxTtlSeconds || maxTtlSeconds;
  if (sent.ttl && wanted > most) {
    const [ttl, cap] = [wanted, most].map((one) => formatDuration(one * 1000));
    warn(`ttl of ${ttl} is greater than the role's token_max_ttl of ${cap}; capping accordingly`);
  }
  return {
    namespace: namespaceFor(role, sent.kubernetes_namespace ?? ""),
    account,
    seconds: Math.min(wanted, most, maxTtlSeconds),
    audiences: audiencesFor(role, sent.audiences ?? []),
  };
}

/** A token for another audience would open services that the role does not give. */
function audiencesFor({ audiences }: RoleRecord, requested: readonly string[]): readonly string[] {
  if (audiences.length > 0 && !requested.every((one) => audiences.includes(one)))
    throwInvalid(`audiences must be among the role's token_default_audiences: ${audiences.join(", ")}`);
  return requested.length > 0 ? requested : audiences;
}

async function nameOf(
  { context }: KubernetesMount,
  { fields: { name = "" }, caller }: ReadCall<CredsFields>,
  { nameTemplate }: RoleRecord,
): Promise<string> {
  const plain = (text: string) => text.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  const facts = { DisplayName: plain(caller?.displayName ?? ""), RoleName: plain(name) };
  const made = await renderName(nameTemplate || DEFAULT_NAMES, facts, context.wallMs());
  return NAME.test(made)
    ? made
    : throwInvalid("name_template: Kubernetes only allows lowercase letters, digits and hyphens");
}

function responseOf({ token: value, spec: { namespace, account } }: AccountToken): Response {
  return {
    data: {
      service_account_name: account,
      service_account_namespace: namespace,
      service_account_token: value,
    },
  };
}
