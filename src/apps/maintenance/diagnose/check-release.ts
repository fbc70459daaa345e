// Checks a Helm release's configuration in a pod that lacks the servers' volumes, labels and cloud identity.
// It must not fail for what only this pod lacks.
import { once } from "node:events";
import { connect } from "node:net";
import { nodeNetworkAddresses } from "#config/files/node-network.ts";
import { decideConfig, type ServerConfig } from "#config/server-config.ts";
import { type Check, groupOf } from "#lib/base/check.ts";
import type { ConfigProblem } from "#lib/config-reader/config-problem.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { checkSeals, configurationOf } from "./diagnose.ts";

interface ReleaseConfig {
  readonly files: Readonly<Record<string, string>>;
  /** Variables from Secrets, which may not exist yet. */
  readonly variables: readonly string[];
  /** Set if the upgrade changes the transit seal. */
  readonly formerSealAddress?: string;
}

const CONNECT_MS = 10_000;

export async function checkRelease(
  { files, variables, formerSealAddress }: ReleaseConfig,
  environment: EnvironmentVariables,
): Promise<Check> {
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
  return groupOf(
    name,
    config && formerSealAddress ? [parsed, await checkTransit(config, formerSealAddress)] : [parsed],
  );
}

/** A cloud's webhook can add variables, such as the region, to the servers' pods. */
function mayBeInjected({ field, reason }: ConfigProblem): boolean {
  return /^(seal|storage)\./.test(field) && reason.includes("require");
}

async function checkTransit(config: ServerConfig, formerAddress: string): Promise<Check> {
  // The chart's own stanza comes first. Other seals need files or an identity.
  const seals = config.seals.filter(({ options }) => options.type === "transit").slice(0, 1);
  const check = await checkSeals({ ...config, seals, formerSeals: [] });
  if (check.status !== "fail" || (await isReachable(formerAddress))) return check;
  const message = "the present seal is unreachable too, so a network policy may exclude this pod";
  return { ...check, status: "warn", message };
}

async function isReachable(address: string): Promise<boolean> {
  const url = URL.parse(address);
  if (!url) return false;
  const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const socket = connect(port, url.hostname.replace(/^\[|\]$/g, ""));
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
