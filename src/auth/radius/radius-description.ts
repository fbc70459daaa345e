import { type Description, PASSWORD_FIELDS, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const radius: Description = {
  type: "radius",
  kind: "auth",
  about: "Users log in with their RADIUS passwords",
  login: {
    name: "RADIUS",
    summary: "Logs in with a RADIUS username and password.",
    fields: PASSWORD_FIELDS,
    example: "username=ann",
    isForUsers: true,
  },
  lists: [
    {
      folder: "users",
      icon: "user",
      title: "Users",
      newText: "New user",
      empty: "No user has individual policies yet.",
    },
  ],
  setup: { path: "config", text: "The server", needs: ["host", "secret"] },
  forms: {
    config: {
      groups: [["The server", "host port secret require_message_authenticator"], TOKEN_ACCESS],
    },
  },
};
