import { type Description, PASSWORD_FIELDS, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const okta: Description = {
  type: "okta",
  kind: "auth",
  about: "Users log in with their Okta accounts",
  login: {
    name: "Okta",
    summary: "Logs in with an Okta username and password.",
    fields: [
      ...PASSWORD_FIELDS,
      {
        name: "totp",
        label: "Passcode",
        help: "TOTP passcode, instead of a push notification.",
        isOptional: true,
      },
    ],
    example: "username=sally",
    isForUsers: true,
  },
  lists: [
    {
      folder: "groups",
      icon: "people",
      title: "Groups",
      newText: "New group",
      empty: "No Okta group has policies yet.",
    },
    {
      folder: "users",
      icon: "user",
      title: "Users",
      newText: "New user",
      empty: "No Okta user has individual policies yet.",
    },
  ],
  setup: { path: "config", text: "The organization", needs: ["org_name"] },
  forms: { config: { groups: [["The organization", "org_name api_token base_url"], TOKEN_ACCESS] } },
};
