import { type Description, type FieldGroupDescription, rolesIn } from "#sdk/logical/description.ts";

const CREDENTIAL: FieldGroupDescription = [
  "Passwords and keys",
  "credential_type credential_config",
  "folded",
];
const ROTATION = "rotation_period rotation_schedule rotation_window";

export const database: Description = {
  type: "database",
  kind: "secret",
  about: "Database accounts, created on demand",
  lists: [
    {
      folder: "config",
      icon: "database",
      title: "Databases",
      newText: "New connection",
      empty: "No database yet. Start with its address and the account that Coffer uses.",
    },
    rolesIn("roles"),
    {
      folder: "static-roles",
      title: "Static accounts",
      newText: "New role",
      empty: "None yet. Static accounts exist already, and get new passwords regularly.",
    },
  ],
  forms: {
    config: {
      groups: [
        ["The database", "plugin_name connection_url username password"],
        ["Password rotation", `${ROTATION} password_policy`, "folded"],
      ],
      first: { allowed_roles: "*" },
    },
    roles: {
      groups: [["Accounts", "db_name creation_statements"], ["Lifetime", "default_ttl max_ttl"], CREDENTIAL],
      first: { default_ttl: "1h", max_ttl: "24h" },
    },
    "static-roles": {
      groups: [["Accounts", "db_name username"], ["Password rotation", "rotation_period"], CREDENTIAL],
      first: { rotation_period: "30d" },
    },
  },
};
