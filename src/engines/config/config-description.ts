import type { Description } from "#sdk/logical/description.ts";

export const config: Description = {
  type: "config",
  kind: "secret",
  about: "Settings of applications, with releases, inheritance and references to secrets",
  lists: [
    {
      folder: "apps",
      title: "Applications",
      newText: "New application",
      empty: "No applications yet. An application has its own settings and readers.",
    },
  ],
};
