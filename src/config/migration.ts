// The configuration of `operator migrate`: two storage backends, each with the keys of `storage`.
import { ProblemList } from "#lib/config-reader/config-problem.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import { type EnvironmentVariables, foreignContext } from "#lib/config-reader/read-context.ts";
import { Stanza } from "#lib/config-reader/stanza.ts";
import { type ConfigSource, parseSources } from "./files/config-sources.ts";
import { readStorageBlock, type StorageOptions } from "./storage.ts";

const MIGRATION = {
  title: "",
  description: "Configuration for operator migrate.",
  keys: {
    storage_source: used("Storage backend to copy from."),
    storage_destination: used("Storage backend to copy to."),
    cluster_addr: used("For compatibility only: nodes advertise their addresses at startup."),
  },
} satisfies StanzaShape;

type MigrationKey = keyof (typeof MIGRATION)["keys"];

export function decideMigration(sources: readonly ConfigSource[], environment: EnvironmentVariables) {
  const problems = new ProblemList();
  const object = parseSources(sources, problems);
  // After a syntax error, every key would be reported as missing.
  const unparsed = problems.of("error");
  if (unparsed.length > 0) return { storages: undefined, errors: unparsed };
  const context = foreignContext(problems, environment, () => ({ advice: "unknown key here" }));
  const root = new Stanza(MIGRATION, { object, path: "", field: "" }, context);
  root.word("cluster_addr");
  const source = readOne(root, "storage_source");
  const destination = readOne(root, "storage_destination");
  root.finish();
  const errors = problems.of("error");
  const isWhole = errors.length === 0 && source !== undefined && destination !== undefined;
  return { storages: isWhole ? { source, destination } : undefined, errors };
}

function readOne(root: Stanza<MigrationKey>, key: MigrationKey): StorageOptions | undefined {
  const block = root.block(key, 1);
  if (block === undefined)
    root.error(key, 'is required, such as storage_source "raft" { path = "/vault/data" }');
  return block && readStorageBlock(root, block);
}
