// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import type { AcceptedDifference } from "./verdict.ts";

export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    baseline: "7b22472",
    source: "chart",
    subject: "ConfigMap/vault-config.data.initialize.hcl",
    error:
      '+ request "coffer-admin-auth" {\n+ operation = "update"\n+ data = { "type" = "kubernetes" }\n+ path = "sys/auth/coffer-admin"\n+ }\n+ request "coffer-admin-config" {\n+ operation = "update"\n+ data = { "kubernetes_host" = "https://kubernetes.default.svc" }\n+ path = "auth/coffer-admin/config"\n+ }\n+ request "coffer-admin-policy" {\n+ operation = "update"\n+ data = { "policy" = "path \\"*\\" { capabilities = [\\"create\\", \\"read\\", \\"update\\", \\"patch\\", \\"delete\\", \\"list\\", \\"scan\\", \\"recover\\", \\"sudo\\"] }\\n" }\n+ path = "sys/policies/acl/coffer-admin"\n+ }\n+ request "coffer-admin-role" {\n+ operation = "update"\n+ data = { "audience" = "vault.vault", "bound_service_account_names" = ["vault-admin"], "bound_service_account_namespaces" = ["vault"], "token_max_ttl" = "1h", "token_policies" = ["coffer-admin"], "token_ttl" = "1h" }\n+ path = "auth/coffer-admin/role/admin"\n+ } (with app-role-hcl, described-mount)',
    reason: "These values do not restrict the administrator, and the login at auth/kubernetes still works.",
  },
  {
    baseline: "7b22472",
    source: "test/integration/cluster/chaos/short-run.test.ts",
    subject: "test/integration/cluster/chaos/short-run.test.ts",
    error:
      "SyntaxError: The requested module '../../../../bench/beside/beside-gates.ts' does not provide an export named 'RELEASED'",
    reason: "The test imports a constant of the tooling from its former file.",
  },
];
