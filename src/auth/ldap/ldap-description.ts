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
  setup: { path: "config", text: "The directory", needs: ["userdn", "upndomain", "binddn"] },
  forms: {
    config: {
      groups: [
        ["The directory", "url binddn bindpass certificate starttls"],
        ["How users are found", "userdn userattr userfilter upndomain"],
        ["How groups are found", "groupdn groupattr groupfilter"],
        TOKEN_ACCESS,
      ],
    },
  },
};
