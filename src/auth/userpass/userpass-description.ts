import { type Description, PASSWORD_FIELDS, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const userpass: Description = {
  type: "userpass",
  kind: "auth",
  about: "Authenticate with a username and password",
  hasLockout: true,
  login: {
    name: "Username and password",
    summary: "Logs in with a username and password.",
    fields: PASSWORD_FIELDS,
    example: "username=sally",
    isForUsers: true,
  },
  lists: [
    {
      folder: "users",
      icon: "user",
      title: "Users",
      newText: "New user",
      empty: "No users yet. Create one with a password and policies.",
    },
  ],
  forms: { users: { groups: [["", "password"], TOKEN_ACCESS] } },
};
