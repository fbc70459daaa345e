import type { Description } from "#sdk/logical/description.ts";

export const transit: Description = {
  type: "transit",
  kind: "secret",
  about: "Encryption and signatures with keys that never leave the server",
  lists: [
    {
      folder: "keys",
      title: "Keys",
      newText: "New key",
      empty: "No keys yet. Create one for applications to encrypt and sign with.",
    },
  ],
};
