import { type Description, PASSWORD_FIELDS, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const ldap: Description = {
  type: "ldap",
  kind: "auth",
  about: "Authenticate with LDAP or Active Directory",
  hasLockout: true,
  login: {
    name: "LDAP",
    summary: "Logs in with an LDAP username and password.",
    fields: PASSWORD_FIELDS,
    example: "username=sally",
    isForUsers: true,
  },
  lists: [
    {
      folder: "groups",
      icon: "people",
      title: "Groups",
      newText: "New group",
      empty: "No LDAP group has policies yet.",
    },
    {
      folder: "users",
      icon: "user",
      title: "Users",
      newText: "New user",
      empty: "No LDAP user has individual policies yet.",
    },
  ],
  setup: { path: "config", text: "LDAP server", needs: ["userdn", "upndomain", "binddn"] },
  forms: {
    config: {
      groups: [
        ["LDAP server", "url binddn bindpass certificate starttls"],
        ["User search", "userdn userattr userfilter upndomain"],
        ["Group search", "groupdn groupattr groupfilter"],
        TOKEN_ACCESS,
      ],
    },
  },
};
