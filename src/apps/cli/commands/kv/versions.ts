import { integerFlag, textsFlag } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, numberOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";
import { type Command, defineCommand } from "../../command.ts";
import { printResult } from "../../output/print.ts";
import { findSecret, mountFlag, requireVersions } from "./secret-path.ts";

const versionsFlag = {
  versions: textsFlag("Versions, separated by commas. Can be given multiple times."),
};

/** `-versions=1,2 -versions=3` → 1, 2, 3. */
function versionNumbers(texts: readonly string[]): string[] {
  return texts
    .flatMap((text) => text.split(","))
    .map((text) => text.trim())
    .filter((text) => text !== "");
}

export const deleteVersions = defineCommand({
  summary: "Delete versions of a secret; undelete restores them",
  usage: "[options] KEY",
  description:
    "Marks versions as deleted. They can no longer be read, but undelete restores them. The default is the latest version. In a version 1 engine the secret is removed.",
  examples: [
    ["Delete the latest version:", "kv delete -mount=secret app"],
    ["Delete versions 3 and 4:", "kv delete -mount=secret -versions=3,4 app"],
    ["Remove a secret with all its versions:", "kv metadata delete -mount=secret app"],
  ],
  flags: { ...mountFlag, ...versionsFlag },
  predict: ["path"],
  async run(call) {
    const secret = await findSecret(call, call.argument(0), call.flags.mount);
    const path = secret.apiPath("data");
    const versions = versionNumbers(call.flags.versions);
    const envelope = await call.request(`Error deleting ${path}`, (client) =>
      secret.isVersioned && versions.length > 0
        ? client.write(secret.apiPath("delete"), { versions })
        : client.delete(path),
    );
    return await printResult(call, envelope, `Success! Data deleted (if it existed) at: ${path}`);
  },
});

export const destroy = versionsCommand("destroy", {
  summary: "Permanently remove versions of a secret",
  description: "Permanently removes the data of versions from storage.",
  examples: [["Destroy version 3:", "kv destroy -mount=secret -versions=3 app"]],
});

export const undelete = versionsCommand("undelete", {
  summary: "Restore deleted versions",
  description: "Restores deleted versions. Destroyed versions cannot be restored.",
  examples: [["Restore version 3:", "kv undelete -mount=secret -versions=3 app"]],
});

/** A command that sends -versions to the endpoint of the same name. */
function versionsCommand(
  word: "destroy" | "undelete",
  texts: Pick<Command, "summary" | "description" | "examples">,
): Command {
  return defineCommand({
    ...texts,
    usage: "[options] KEY",
    flags: { ...mountFlag, ...versionsFlag },
    predict: ["path"],
    async run(call) {
      const versions = versionNumbers(call.flags.versions);
      if (versions.length === 0) {
        throw new CliError(
          `No versions provided, use the "-versions" flag to specify the version to ${word}.`,
        );
      }
      const secret = await findSecret(call, call.argument(0), call.flags.mount);
      requireVersions(secret, word === "destroy" ? "Destroy" : "Undelete");
      const path = secret.apiPath(word);
      const response = await call.write(`Error writing data to ${path}`, path, { versions });
      return await printResult(call, response, `Success! Data written to: ${path}`);
    },
  });
}

export const rollback = defineCommand({
  summary: "Restore an earlier version",
  usage: "[options] KEY",
  description:
    "Writes the data of an earlier version as a new version: with 5 versions, a rollback to 2 creates a version 6 that is equal to 2. Version 2 engines only.",
  examples: [["Roll back to version 2:", "kv rollback -mount=secret -version=2 app"]],
  flags: { ...mountFlag, version: integerFlag("Version to restore.") },
  predict: ["path"],
  async run(call) {
    const { version } = call.flags;
    if (version === undefined) throw new CliError("Version flag must be specified");
    if (version <= 0)
      throw new CliError(`Invalid value ${version} for the version flag: versions start at 1`);
    const secret = await findSecret(call, call.argument(0), call.flags.mount);
    if (!secret.isVersioned) throw new CliError("K/V engine mount must be version 2 for rollback support", 2);
    const path = secret.apiPath("data");
    const metadataPath = secret.apiPath("metadata");
    const reader = await call.unwrappedClient();
    const envelope = await call.request(`Error rolling back ${path}`, (client) =>
      rollBack(client, { reader, path, metadataPath, version }),
    );
    return await printResult(call, envelope, `Success! Data written to: ${path}`);
  },
});

interface Rollback {
  /** Reads the earlier version. */
  readonly reader: VaultClient;
  readonly path: string;
  readonly metadataPath: string;
  readonly version: number;
}

async function rollBack(
  client: VaultClient,
  { reader, path, metadataPath, version }: Rollback,
): Promise<Envelope | undefined> {
  const metadata = await reader.read(metadataPath);
  const current = numberOf(metadata?.data?.current_version);
  const earlier = await reader.read(path, [["version", String(version)]]);
  if (earlier === undefined || current === undefined) throw new CliError(`No value found at ${path}`, 2);
  const data = earlier.data?.data;
  if (!isJsonObject(data))
    throw new CliError(`Version ${version} of ${path} is deleted or destroyed: cannot roll back to it`, 2);
  return await client.write(path, { data, options: { cas: current } });
}
