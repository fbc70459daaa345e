import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const kubernetes: Description = {
  type: "kubernetes",
  kind: "auth",
  about: "Pods log in as their service account",
  login: {
    name: "Kubernetes",
    summary: "Logs in with the token of a Kubernetes service account.",
    fields: [
      { name: "role", label: "Role", help: "Role to log in with.", agent: { key: "role" } },
      {
        name: "jwt",
        label: "Service account token",
        help: "Service account token.",
        isSecret: true,
        agent: {
          key: "token_path",
          help: "File with that token.",
          // Kubernetes mounts it here.
          file: { defaultPath: "/var/run/secrets/kubernetes.io/serviceaccount/token" },
        },
      },
    ],
    example: "role=web jwt=@/var/run/secrets/kubernetes.io/serviceaccount/token",
  },
  lists: [rolesIn("role")],
  setup: { path: "config", text: "The Kubernetes cluster" },
  forms: {
    role: {
      groups: [
        ["Login constraints", "bound_service_account_names bound_service_account_namespaces audience"],
        TOKEN_ACCESS,
      ],
    },
    config: {
      groups: [["The Kubernetes cluster", "kubernetes_host kubernetes_ca_cert token_reviewer_jwt"]],
    },
  },
};
