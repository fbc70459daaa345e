import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const kubernetesSecrets: Description = {
  type: "kubernetes",
  kind: "secret",
  about: "Dynamic Kubernetes service accounts and tokens",
  lists: [rolesIn("roles")],
  setup: { path: "config", text: "The cluster" },
  forms: {
    config: { groups: [["The cluster", "kubernetes_host kubernetes_ca_cert service_account_jwt"]] },
    roles: {
      groups: [
        ["Namespaces", "allowed_kubernetes_namespaces"],
        [
          "Permissions",
          "service_account_name kubernetes_role_name kubernetes_role_type generated_role_rules",
        ],
        ["Lifetime", "token_default_ttl token_max_ttl"],
      ],
    },
  },
};
