import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const consul: Description = {
  type: "consul",
  kind: "secret",
  about: "Dynamic Consul tokens",
  lists: [rolesIn("roles")],
  setup: { path: "config/access", text: "The Consul server" },
  forms: {
    access: { groups: [["The Consul server", "address token"]] },
    roles: {
      groups: [
        ["Permissions", "consul_policies consul_roles"],
        ["Lifetime", "ttl max_ttl"],
      ],
    },
  },
};
