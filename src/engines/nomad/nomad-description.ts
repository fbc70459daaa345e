import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const nomad: Description = {
  type: "nomad",
  kind: "secret",
  about: "Dynamic Nomad tokens",
  lists: [rolesIn("role")],
  setup: { path: "config/access", text: "The Nomad server" },
  forms: {
    access: { groups: [["The Nomad server", "address token"]] },
    lease: { groups: [["Token lifetime", "ttl max_ttl"]] },
    role: { groups: [["Permissions", "policies type"]] },
  },
};
