import { type Description, rolesIn, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const gcpLogin: Description = {
  type: "gcp",
  kind: "auth",
  about: "Authenticate Google Cloud service accounts and instances",
  lists: [rolesIn("role")],
  setup: { path: "config", text: "Google Cloud account", needs: ["client_email"] },
  forms: {
    config: { groups: [["Google Cloud account", "credentials"]] },
    role: { groups: [["Login constraints", "type bound_service_accounts bound_projects"], TOKEN_ACCESS] },
  },
};
