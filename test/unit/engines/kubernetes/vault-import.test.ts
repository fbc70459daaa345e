// What a Vault keeps of Kubernetes comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kubernetesSecretsEngine } from "#engines/kubernetes/kubernetes-secrets-engine.ts";
import { imported } from "#test/imported-mount.ts";

const ROLE = {
  name: "a",
  allowed_kubernetes_namespaces: ["a", "b"],
  allowed_kubernetes_namespace_selector: '{"matchLabels":{"a":"b"}}',
  token_max_ttl: 7_200_000_000_000,
  token_default_ttl: 3_600_000_000_000,
  token_default_audiences: ["x"],
  service_account_name: "sa",
  kubernetes_role_name: "",
  kubernetes_role_type: "Role",
  generated_role_rules: "",
  name_template: "",
  extra_labels: { a: "b" },
  extra_annotations: null,
};

test("access and roles of a Vault work as before", async () => {
  const config = {
    kubernetes_host: "https://127.0.0.1:1",
    kubernetes_ca_cert: "",
    service_account_jwt: "j",
    disable_local_ca_jwt: true,
  };
  const { core } = await imported(kubernetesSecretsEngine, { config, "roles/a": ROLE });
  const { data } = await core.get("old/roles/a");
  assert.deepEqual(
    [data.service_account_name, data.token_default_ttl, data.token_max_ttl],
    ["sa", 3600, 7200],
  );
  assert.deepEqual([data.allowed_kubernetes_namespaces, data.extra_labels], [["a", "b"], { a: "b" }]);
  assert.equal((await core.get("old/config")).data.kubernetes_host, "https://127.0.0.1:1");
});

test("an account that a Vault has made ends with its lease", () => {
  const internal = {
    service_account_namespace: "shop",
    cluster_role_binding: false,
    created_service_account: "v-1",
    created_role_binding: "v-1",
    created_role: "v-1",
    created_role_type: "ClusterRole",
  };
  const lease = kubernetesSecretsEngine.vaultImport?.lease?.("kube_token", internal, {} as never);
  assert.deepEqual(lease?.internal, {
    namespace: "shop",
    name: "v-1",
    binding: "RoleBinding",
    ownRole: "ClusterRole",
  });
});

test("a role is skipped if Kubernetes would ignore a key of its rules", async () => {
  const role = (limit: string) => ({
    ...ROLE,
    service_account_name: "",
    generated_role_rules: `rules:\n- resources: [secrets]\n  verbs: [get]\n  ${limit}`,
  });
  const { core } = await imported(kubernetesSecretsEngine, {
    "roles/exact": role("resourceNames: [one]"),
    "roles/capital": role("ResourceNames: [one]"),
    "roles/merged": role("<<: {resourceNames: [one]}"),
  });
  assert.deepEqual((await core.list("old/roles")).data.keys, ["exact"]);
});
