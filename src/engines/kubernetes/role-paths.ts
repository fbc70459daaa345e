// kubernetes/roles/:name
import { formatDuration } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { membersOf, parseManifest, parseSelector } from "#sdk/framework/kubernetes/label-selector.ts";
import { requireYamlSize } from "#sdk/framework/parse-yaml.ts";
import { orNull, type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { nameList, textList, textMap } from "#sdk/logical/fields/collections.ts";
import { allowing, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, longText } from "#sdk/logical/fields/form.ts";
import { seconds, text, unsupported } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { callCluster, type KubernetesMount } from "./cluster.ts";

export type RoleKind = "Role" | "ClusterRole";

export const roleFields = {
  name: text("Name of the role."),
  allowed_kubernetes_namespaces: setting(
    "namespaces",
    allowing(nameList("Allowed namespaces of accounts; * for all.")),
    { show: orNull },
  ),
  allowed_kubernetes_namespace_selector: setting(
    "namespaceSelector",
    text('Label selector for additional namespaces, as YAML or JSON: {"matchLabels": {"team": "web"}}'),
  ),
  // Exactly one of these three selects the service account.
  service_account_name: setting("serviceAccount", text("Existing service account to create tokens for.")),
  kubernetes_role_name: setting("roleName", text("Existing Role or ClusterRole to bind new accounts to.")),
  kubernetes_role_type: setting(
    "roleKind",
    choice(["Role", "ClusterRole"], '"Role" (default) or "ClusterRole".'),
    { first: "Role", take: kindOf },
  ),
  generated_role_rules: setting(
    "rules",
    text("Rules of a role to create with each account, as YAML or JSON with `rules`."),
  ),
  token_default_ttl: setting("ttlSeconds", seconds("Default TTL of tokens. Default: the mount's.")),
  token_max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum TTL of tokens."))),
  token_default_audiences: setting(
    "audiences",
    textList(
      "Audiences of tokens, from which a request can select. If empty: the cluster's API, or any that a request names.",
    ),
    { show: orNull },
  ),
  name_template: setting("nameTemplate", longText("Go template for the names of created objects.")),
  extra_labels: setting("labels", textMap("Additional labels of created objects."), { show: orNull }),
  extra_annotations: setting("annotations", textMap("Annotations of created objects."), { show: orNull }),
};
type RoleFields = typeof roleFields;
export type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(roleFields);
export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "kubernetes-secrets-role");

export const rolePaths = defineRoles<KubernetesMount>()({
  pattern: "roles/:name",
  keepsOmitted: true,
  fields: {
    ...roleFields,
    kubernetes_role_ref_type: unsupported(
      "a binding refers to the kind in kubernetes_role_type, so set that",
    ),
  },
  summary: "A role for creating tokens of service accounts.",
  listSummary: "Roles for creating tokens of service accounts.",
  afterDeletion: "Its accounts stay valid until their leases expire.",
  defaults: { kubernetes_role_type: "Role" },
  stored: storedRoles,
  describe: (record, name) => ({ name, ...roleSettings.describe(record) }),
  update: writes(saveRole, { summary: "Create or change a role." }),
});

async function saveRole(
  _mount: KubernetesMount,
  { cachedStorage, fields: sent }: WriteCall<RoleFields>,
): Promise<undefined> {
  const { name = "" } = sent;
  const role = roleSettings.after(storedRoles.find(cachedStorage, name) ?? roleSettings.first, sent);
  await requireConsistent(role);
  storedRoles.write(cachedStorage, name, role);
}

function kindOf(text: string): RoleKind | undefined {
  if (text === "") return undefined;
  const kind = (["Role", "ClusterRole"] as const).find((one) => one.toLowerCase() === text.toLowerCase());
  return kind ?? throwInvalid("kubernetes_role_type must be either 'Role' or 'ClusterRole'");
}

async function requireConsistent(role: RoleRecord): Promise<void> {
  const { namespaces, namespaceSelector, serviceAccount, roleName, rules, ttlSeconds, maxTtlSeconds } = role;
  if (namespaces.length === 0 && namespaceSelector === "") {
    throwInvalid(
      "one (at least) of allowed_kubernetes_namespaces or allowed_kubernetes_namespace_selector must be set",
    );
  }
  if ([serviceAccount, roleName, rules].filter((one) => one !== "").length !== 1) {
    throwInvalid(
      "one (and only one) of service_account_name, kubernetes_role_name or generated_role_rules must be set",
    );
  }
  if (maxTtlSeconds > 0 && ttlSeconds > maxTtlSeconds) {
    const [ttl, most] = [ttlSeconds, maxTtlSeconds].map((one) => formatDuration(one * 1000));
    throwInvalid(`token_default_ttl ${ttl} cannot be greater than token_max_ttl ${most}`);
  }
  await requireYamlSize("allowed_kubernetes_namespace_selector", namespaceSelector);
  await requireYamlSize("generated_role_rules", rules);
  if (namespaceSelector !== "" && !(await parseSelector(namespaceSelector))) {
    throwInvalid(
      "failed to parse 'allowed_kubernetes_namespace_selector' as k8s.io/api/meta/v1/LabelSelector object",
    );
  }
  if (rules !== "") await rulesIn(rules);
}

export async function rulesIn(text: string): Promise<readonly unknown[]> {
  const { rules } = membersOf(await parseManifest(text)) ?? {};
  if (!Array.isArray(rules) || rules.length === 0 || !rules.every((rule) => membersOf(rule)))
    throwInvalid("failed to parse 'generated_role_rules' as k8s.io/api/rbac/v1/Policy object");
  const lost = unknownKeysOf(rules).find((key) => /^(?:<<|resourcenames)$/i.test(key));
  if (lost)
    throwInvalid(
      `generated_role_rules: Kubernetes would ignore "${lost}": write resourceNames and the other keys in each rule`,
    );
  return rules;
}

const RULE_KEYS = new Set(["apiGroups", "nonResourceURLs", "resourceNames", "resources", "verbs"]);

/**
 * Vault ignores the case of keys and resolves YAML merge keys. Coffer sends rules as written, and Kubernetes
 * drops such a key with its restriction.
 */
export async function unknownRuleKey(text: string): Promise<string | undefined> {
  const { rules } = membersOf(await parseManifest(text)) ?? {};
  return unknownKeysOf([rules].flat())[0];
}

function unknownKeysOf(rules: readonly unknown[]): string[] {
  return rules.flatMap((rule) => Object.keys(membersOf(rule) ?? {})).filter((key) => !RULE_KEYS.has(key));
}

/** An RFC 1123 name. */
export const NAME = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;

/** The checks that need no API call. */
export function namespaceFor({ namespaces, namespaceSelector }: RoleRecord, wanted: string): string {
  const [only = "", ...others] = namespaces;
  const name = wanted || (others.length === 0 && only !== "*" && namespaceSelector === "" ? only : "");
  if (name === "")
    throwInvalid("'kubernetes_namespace' is required unless the Vault role has a single namespace specified");
  if (!NAME.test(name)) throwInvalid("kubernetes_namespace is not a valid namespace name");
  if (namespaceSelector === "" && !isNamed(namespaces, name)) rejectNamespace(name);
  return name;
}

/**
 * Fetches the labels unless the role lists the namespace. @throws VaultError, RejectedCallError, EgressError
 */
export async function requireNamespace(
  mount: KubernetesMount,
  { namespaces, namespaceSelector }: RoleRecord,
  name: string,
  externalCall: ExternalCall,
): Promise<void> {
  if (isNamed(namespaces, name)) return;
  const selects = await parseSelector(namespaceSelector);
  const { metadata } = await callCluster(
    mount,
    { method: "GET", path: `/api/v1/namespaces/${name}` },
    externalCall,
  );
  const labels = membersOf(membersOf(metadata)?.labels) ?? {};
  if (!selects?.(labels as Record<string, string>)) rejectNamespace(name);
}

function isNamed(namespaces: readonly string[], name: string): boolean {
  return namespaces.includes("*") || namespaces.includes(name);
}

function rejectNamespace(name: string): never {
  throwInvalid(
    `kubernetes_namespace '${name}' is not present in role's allowed_kubernetes_namespaces or does not match role's label selector allowed_kubernetes_namespace_selector`,
  );
}
