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
        ["Where", "allowed_kubernetes_namespaces"],
        [
          "What they may do",
          "service_account_name kubernetes_role_name kubernetes_role_type generated_role_rules",
        ],
        ["How long", "token_default_ttl token_max_ttl"],
      ],
    },
  },
};
