// Checks a Helm release's configuration in a pod that lacks the servers' volumes, labels and cloud identity.
// It must not fail for what only this pod lacks or the release has yet to create, so it opens no seal.
import { nodeNetworkAddresses } from "#config/files/node-network.ts";
import { decideConfig } from "#config/server-config.ts";
import { type Check, groupOf } from "#lib/base/check.ts";
import type { ConfigProblem } from "#lib/config-reader/config-problem.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { configurationOf } from "./diagnose.ts";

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
  const { errors, warnings } = decideConfig({
    sources,
    environment,
    networkAddresses: nodeNetworkAddresses(),
  });
  const parsed = configurationOf({
    errors: errors.filter((error) => !mayBeInjected(error)),
    warnings: [...warnings, ...errors.filter(mayBeInjected)],
  });
  return groupOf(name, [parsed]);
}

/** A cloud's webhook can add variables, such as the region, to the servers' pods. */
function mayBeInjected({ field, reason }: ConfigProblem): boolean {
  return /^(seal|storage)\./.test(field) && reason.includes("require");
}
