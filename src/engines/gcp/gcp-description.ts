import { type Description, rolesIn } from "#sdk/logical/description.ts";

export const gcp: Description = {
  type: "gcp",
  kind: "secret",
  about: "Keys and tokens of Google Cloud service accounts",
  lists: [rolesIn("roleset")],
  setup: { path: "config", text: "Google Cloud account", needs: [] },
  forms: {
    config: {
      groups: [
        ["Google Cloud account", "credentials"],
        ["Lifetime of keys", "ttl max_ttl"],
      ],
    },
    roleset: {
      groups: [
        ["Permissions of the service account", "project bindings"],
        ["Secrets", "secret_type token_scopes"],
      ],
    },
  },
};
