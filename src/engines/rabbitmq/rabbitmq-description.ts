import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const rabbitmq: Description = {
  type: "rabbitmq",
  kind: "secret",
  about: "Dynamic RabbitMQ users",
  lists: [rolesIn("roles")],
  setup: { path: "config/connection", text: "The RabbitMQ server" },
  forms: {
    connection: { groups: [["The RabbitMQ server", "connection_uri username password"]] },
    lease: { groups: [["User lifetime", "ttl max_ttl"]] },
    roles: { groups: [["Permissions", "vhosts tags"]] },
  },
};
