import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const azure: Description = {
  type: "azure",
  kind: "secret",
  about: "Azure service principals, and passwords of applications",
  lists: [rolesIn("roles")],
  setup: { path: "config", text: "Azure account", needs: ["tenant_id"] },
  forms: {
    config: { groups: [["Azure account", "tenant_id subscription_id client_id client_secret"]] },
    roles: {
      groups: [
        ["Permissions", "azure_roles azure_groups application_object_id"],
        ["Lifetime", "ttl max_ttl"],
      ],
    },
  },
};
