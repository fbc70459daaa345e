import { type Description, TOKEN_ACCESS } from "#sdk/logical/description.ts";

export const github: Description = {
  type: "github",
  kind: "auth",
  about: "Members of a GitHub organization log in with their tokens",
  login: {
    name: "GitHub",
    summary: "Logs in with a GitHub personal access token.",
    fields: [
      {
        name: "token",
        label: "GitHub token",
        help: "GitHub Personal Access Token.",
        isSecret: true,
        agent: { key: "token_file_path", help: "File with the GitHub token.", file: {} },
      },
    ],
    example: "",
    isForUsers: true,
  },
  lists: [
    {
      folder: "map/teams",
      icon: "people",
      title: "Teams",
      newText: "New team",
      empty: "No team has policies yet.",
    },
    {
      folder: "map/users",
      icon: "user",
      title: "Users",
      newText: "New user",
      empty: "No user has individual policies yet.",
    },
  ],
  setup: { path: "config", text: "The organization", needs: ["organization"] },
  forms: { config: { groups: [["Login constraints", "organization base_url"], TOKEN_ACCESS] } },
};
