// kubernetes passes the contract tests of all engines.
import { kubernetesSecretsEngine } from "#engines/kubernetes/kubernetes-secrets-engine.ts";
import { apiEverywhere } from "#test/core-harness/api-everywhere.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { kubernetes_host: "https://kubernetes.example:6443", service_account_jwt: "own-token" };
const role = {
  allowed_kubernetes_namespaces: "apps",
  kubernetes_role_name: "reader",
  name_template: "{{uuid}}",
};
const status = { token: "made-token", expirationTimestamp: "2100-01-01T00:00:00Z" };

runEngineContract({
  name: "kubernetes",
  engine: kubernetesSecretsEngine,
  mount: { path: "kubernetes/", type: "kubernetes" },
  egress: () => apiEverywhere(() => ({ status })),
  samples: { ...config, ...role, name: "main", kubernetes_namespace: "apps", ttl: "1h" },
  async prepare(core) {
    await core.post("kubernetes/config", config);
    await core.post("kubernetes/roles/main", role);
    await core.post("kubernetes/creds/main");
  },
});
