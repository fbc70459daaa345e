import type { Description } from "#sdk/logical/description.ts";

export const totp: Description = {
  type: "totp",
  kind: "secret",
  about: "Codes of authenticator apps",
  lists: [
    {
      folder: "keys",
      title: "Keys",
      newText: "New key",
      empty: "No keys yet. Create one for an authenticator app, or add the key of another service.",
    },
  ],
  forms: {
    keys: { groups: [["Keys", "issuer account_name generate url key"]], first: { generate: "true" } },
  },
};
