// `config`: application settings.
import { type CommandGroup, lazyCommand } from "../../command.ts";

export const group: CommandGroup = {
  description:
    'Edits, compares and releases application settings. APP alone means the cluster "default" and the namespace "application".',
  examples: [
    ["Change a setting:", "config set shop timeout=30"],
    ["Show what the next release changes:", "config diff shop"],
    ["Release it:", "config release -comment=Timeouts shop"],
  ],
  entries: {
    diff: lazyCommand("Show what the next release changes", () => import("./edit.ts"), "diff"),
    export: lazyCommand("Print released settings as a file", () => import("./files.ts"), "exportSettings"),
    get: lazyCommand("Read released settings", () => import("./edit.ts"), "get"),
    import: lazyCommand(
      "Import settings from a file or an Apollo export",
      () => import("./files.ts"),
      "importSettings",
    ),
    release: lazyCommand("Release the draft", () => import("./release.ts"), "release"),
    rollback: lazyCommand("Roll back to an earlier release", () => import("./release.ts"), "rollback"),
    set: lazyCommand("Change settings in the draft", () => import("./edit.ts"), "set"),
  },
};
