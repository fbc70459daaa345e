import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const ldapSecrets: Description = {
  type: "ldap",
  kind: "secret",
  about: "Dynamic LDAP accounts, password rotation and account check-out",
  lists: [
    rolesIn("role"),
    {
      folder: "static-role",
      title: "Static accounts",
      newText: "New role",
      empty: "None yet. A static role rotates the password of an existing account.",
    },
    {
      folder: "library",
      title: "Libraries",
      newText: "New library",
      empty: "None yet. A library lets one user at a time check out an existing account.",
    },
  ],
  setup: { path: "config", text: "LDAP server", needs: ["binddn"] },
  forms: {
    config: {
      groups: [
        ["LDAP server", "url binddn bindpass schema"],
        ["Account search", "userdn userattr"],
      ],
    },
    role: {
      groups: [
        ["LDIF templates", "creation_ldif deletion_ldif rollback_ldif"],
        ["Lifetime", "default_ttl max_ttl"],
      ],
    },
    "static-role": {
      groups: [
        ["The account", "username dn"],
        ["Password rotation", "rotation_period"],
      ],
      first: { rotation_period: "30d" },
    },
    library: {
      groups: [
        ["The accounts", "service_account_names"],
        ["Check-out duration", "ttl max_ttl"],
      ],
    },
  },
};
