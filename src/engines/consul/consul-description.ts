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
        ["What they may do", "consul_policies consul_roles"],
        ["How long", "ttl max_ttl"],
      ],
    },
  },
};
