// `operator migrate`: moves a stopped cluster's data to another storage backend.
import { integerFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";

export const migrate = defineCommand({
  summary: "Copy a stopped cluster's data to another storage backend",
  description: [
    "Copies all data from the storage_source backend to the storage_destination backend. Both stanzas take the same parameters as storage, with type raft, file, postgresql, mysql, etcd or consul. Stop all nodes first, and run the command as the server's user.",
    "The source is not changed. The destination must be empty. If the command is interrupted, run it again to resume.",
    "Afterward, start one node on the new backend, unseal it with the same keys, and join the other " +
      "nodes with empty data directories.",
  ],
  examples: [["Migrate to the backend configured in a file:", "operator migrate -config=migrate.hcl"]],
  flags: {
    config: textFlag("File with the storage_source and storage_destination stanzas."),
    "log-level": textFlag("Accepted and ignored: each step is shown."),
    reset: switchFlag("Accepted and ignored: an interrupted migration leaves no lock."),
    "max-parallel": integerFlag("Accepted and ignored: data is copied in large batches."),
    start: textFlag("Accepted and ignored: an interrupted migration resumes automatically."),
  },
  output: "plain",
  isLocal: true,
  async run(call) {
    const { config } = call.flags;
    if (config === undefined) throw new CliError("Must specify exactly one config path using -config", 1);
    // Only this command needs the server's code.
    const { migrateStorage, readMigration } = await import("#apps/maintenance/migration/migrate.ts");
    const storages = settingsOf(() => readMigration(config, call.terminal.environment));
    const progress = (step: string): void => call.terminal.out(`${step}\n`);
    await migrateStorage({ ...storages, progress }).catch((error: Error) => {
      throw new CliError(`Error migrating: ${error.message}`, 2, error);
    });
    call.terminal.out("Success! All of the data has been migrated.\n");
  },
});

/** @throws CliError (exit 1) */
function settingsOf<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new CliError(`Error loading configuration: ${(error as Error).message}`, 1, error);
  }
}
