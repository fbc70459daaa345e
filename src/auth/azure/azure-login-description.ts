import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const azureLogin: Description = {
  type: "azure",
  kind: "auth",
  about: "Authenticate Azure virtual machines, services and applications",
  lists: [rolesIn("role")],
  setup: { path: "config", text: "Azure tenant", needs: ["tenant_id"] },
  forms: {
    config: { groups: [["Azure tenant", "tenant_id resource client_id client_secret"]] },
    role: { groups: [["Login constraints", "bound_service_principal_ids bound_group_ids"], TOKEN_ACCESS] },
  },
};
