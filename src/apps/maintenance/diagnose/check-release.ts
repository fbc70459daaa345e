// Checks a Helm release's configuration in a pod that lacks the servers' volumes, labels and cloud identity.
// It must not fail for what only this pod lacks or the release has yet to create, so it opens no seal.
import { auditSettings } from "#apps/server/main/node-settings.ts";
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import { nodeNetworkAddresses } from "#config/files/node-network.ts";
import { decideConfig, type ServerConfig } from "#config/server-config.ts";
import { type Check, groupOf } from "#lib/base/check.ts";
import type { ConfigProblem } from "#lib/config-reader/config-problem.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { configurationOf } from "./diagnose.ts";

/** Settings that have a variable, which a webhook may add to the servers' pods alone. */
const INJECTABLE = new Set(
  ALL_STANZAS.flatMap(({ title, keys }) => {
    const [, block, type] = /^(seal|storage) "(\w+)"$/.exec(title) ?? [];
    const names = Object.keys(keys).filter((key) => block && keys[key]?.environment);
    return names.map((key) => `${block}.${type}.${key}`);
  }),
);

interface ReleaseConfig {
  readonly files: Readonly<Record<string, string>>;
  /** Variables from Secrets, which may not exist yet. */
  readonly variables: readonly string[];
}

export function checkRelease({ files, variables }: ReleaseConfig, environment: EnvironmentVariables): Check {
  const name = "Check Release";
  const unset = variables.find((variable) => environment[variable] === undefined);
  if (unset) return { name, status: "skipped", message: `no Secret provides ${unset} yet` };
  const sources = Object.entries(files).map(([file, text]) => ({ name: file, text }));
  const { config, errors, warnings } = decideConfig({
    sources,
    environment,
    networkAddresses: nodeNetworkAddresses(),
  });
  const parsed = configurationOf({
    errors: errors.filter((error) => !mayBeInjected(error)),
    warnings: [...warnings, ...errors.filter(mayBeInjected)],
  });
  return groupOf(name, config ? [parsed, auditBlocksOf(config)] : [parsed]);
}

/** The server reads the options of audit devices only after it has parsed the configuration. */
function auditBlocksOf(config: ServerConfig): Check {
  const name = "Check Audit Blocks";
  try {
    auditSettings(config);
    return { name, status: "ok" };
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
}

function mayBeInjected({ field, reason }: ConfigProblem): boolean {
  return INJECTABLE.has(field) && reason.includes("require");
}
