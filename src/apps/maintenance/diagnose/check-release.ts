// Checks a Helm release's configuration in a pod that lacks the servers' volumes, labels and cloud identity.
// It must not fail for what only this pod lacks or the release has yet to create, so it opens no seal.
import { declaredDevices, declaredSchedules } from "#apps/server/main/node-settings.ts";
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import { readAuditDevices } from "#config/audit.ts";
import { nodeNetworkAddresses } from "#config/files/node-network.ts";
import { decideConfig } from "#config/server-config.ts";
import { readScheduleBlocks } from "#config/snapshot-schedules.ts";
import { TOP_LEVEL } from "#config/top-level.ts";
import { type Check, groupOf } from "#lib/base/check.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { type ConfigProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import { type EnvironmentVariables, foreignContext } from "#lib/config-reader/read-context.ts";
import { Stanza } from "#lib/config-reader/stanza.ts";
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
  const { tree, errors, warnings } = decideConfig({
    sources,
    environment,
    networkAddresses: nodeNetworkAddresses(),
  });
  const parsed = configurationOf({
    errors: errors.filter((error) => !mayBeInjected(error)),
    warnings: [...warnings, ...errors.filter(mayBeInjected)],
  });
  return groupOf(name, errors.every(mayBeInjected) ? [parsed, blocksOf(tree, environment)] : [parsed]);
}

/**
 * The server checks audit devices and snapshot schedules only after it has parsed the configuration. They
 * come from the tree here, because there is no parsed configuration while a
 * webhook's setting is missing.
 */
function blocksOf(tree: HclObject, environment: EnvironmentVariables): Check {
  const name = "Check Audit and Snapshot Blocks";
  const context = foreignContext(new ProblemList(), environment);
  try {
    const root = new Stanza(TOP_LEVEL, { object: tree, path: "", field: "" }, context);
    declaredDevices(readAuditDevices(root));
    declaredSchedules({ scheduleBlocks: readScheduleBlocks(root) });
    return { name, status: "ok" };
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
}

function mayBeInjected({ field, reason }: ConfigProblem): boolean {
  return INJECTABLE.has(field) && reason.startsWith("is required");
}
