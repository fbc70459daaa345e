// `kubernetes status`: which pods of a namespace get which secrets.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { textFlag } from "#lib/base/flags/flag.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { isJsonObject, type JsonObject, parseJson } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printTable, printValue } from "../../output/print.ts";
import { lastFault, OK, type PodSecrets, secretsOfPods } from "./pod-secrets.ts";
import { currentFailure, RECENT_SECONDS } from "./sidecar-log.ts";

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
/** Pods of one service usually have the same problem. */
const MAX_LOGS = 10;
const LOG_LINES = 50;
const SIDECAR_LOG = [`--since=${RECENT_SECONDS}s`, "--tail=1000"];
const CONCURRENT_LOGS = 8;
const SYNCED = ["vaultstaticsecrets", "vaultdynamicsecrets", "vaultpkisecrets"].map(
  (plural) => `${plural}.secrets.hashicorp.com`,
);

export const status = defineCommand({
  summary: "Show which pods get which secrets",
  usage: "[options] [NAMESPACE]",
  description:
    "For each pod in a Kubernetes namespace, shows the secrets it receives through an agent, a CSI " +
    "volume or a synced Secret, and why any are missing. Queries the cluster with kubectl, and " +
    "defaults to kubectl's current namespace. The exit code is 2 if a pod is missing a secret.",
  examples: [["Show the pods of the namespace shop:", "kubernetes status shop"]],
  flags: { context: textFlag("Context of the kubeconfig file. The default is the current one.") },
  output: "format",
  isLocal: true,
  async run(call) {
    const namespace = call.argument(0);
    const where = [
      ...(call.flags.context === undefined ? [] : [`--context=${call.flags.context}`]),
      ...(namespace === "" ? [] : [`--namespace=${namespace}`]),
    ];
    const environment = call.terminal.environment;
    const list = (kind: string) => items([...where, "get", kind, "--output=json"], environment);
    // The cluster may not have these resources, or the user may not be allowed to list them.
    const optional = (kind: string) => list(kind).catch(() => []);
    const pods = await list("pods");
    const [events, secretProviderClasses, ...resources] = await Promise.all([
      optional("events"),
      optional("secretproviderclasses.secrets-store.csi.x-k8s.io"),
      ...[...SYNCED, "externalsecrets.external-secrets.io"].map(optional),
    ]);
    const secrets = secretsOfPods({
      pods,
      events: events ?? [],
      secretProviderClasses: secretProviderClasses ?? [],
      syncedResources: resources.flat(),
    });
    const { checked, errors } = await checkSidecars(secrets, where, environment);
    if (errors.length > 0)
      call.warn(`WARNING! Could not check ${errors.length} of the running sidecars: ${errors[0]}`);
    const found = await withReasons(checked, where, environment);
    if (call.format !== "table")
      await printValue(
        call,
        found.map((one) => ({ ...one })),
      );
    else if (found.length === 0) call.say("No pod in this namespace uses secrets.");
    else {
      const rows = found.map(({ pod, way, what, state }) => [pod, way, what, state]);
      printTable(call, [["Pod", "By", "Secrets", "State"], ...rows], ([, , , state]) => state !== OK);
    }
    return found.every(({ state }) => state === OK) ? 0 : 2;
  },
});

type Environment = Readonly<Record<string, string | undefined>>;

/** A sidecar that cannot update its files keeps running, so only its log shows the failure. */
async function checkSidecars(
  secrets: readonly PodSecrets[],
  where: readonly string[],
  env: Environment,
): Promise<{ checked: PodSecrets[]; errors: string[] }> {
  const checked = [...secrets];
  const errors: string[] = [];
  const queue = secrets.entries();
  const work = async (): Promise<void> => {
    for (const [index, { tells: container, ...one }] of queue) {
      if (container === undefined || one.state !== OK) continue;
      checked[index] = one;
      try {
        const log = await kubectl([...where, "logs", one.pod, "-c", container, ...SIDECAR_LOG], env);
        const failure = currentFailure(log, Date.now());
        if (failure !== undefined) checked[index] = { ...one, state: `${container} is failing: ${failure}` };
      } catch (error) {
        errors.push((error as Error).message);
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_LOGS }, work));
  return { checked, errors };
}

/** Adds errors from the logs of the first failing agents, and the log command for the rest. */
async function withReasons(
  secrets: readonly PodSecrets[],
  where: readonly string[],
  env: Environment,
): Promise<PodSecrets[]> {
  let asked = 0;
  return Promise.all(
    secrets.map(async ({ tells: container, ...one }) => {
      if (container === undefined) return one;
      const words = [...where, "logs", one.pod, "-c", container];
      const isAsked = asked++ < MAX_LOGS;
      const log = isAsked ? await kubectl([...words, `--tail=${LOG_LINES}`], env).catch(() => "") : "";
      return {
        ...one,
        state: `${one.state}: ${lastFault(log) ?? `see kubectl ${words.map(shellWord).join(" ")}`}`,
      };
    }),
  );
}

async function items(words: readonly string[], env: Environment): Promise<JsonObject[]> {
  const response = parseJson(await kubectl(words, env));
  const found = isJsonObject(response) ? response.items : undefined;
  return Array.isArray(found) ? found.filter(isJsonObject) : [];
}

/** @throws CliError with kubectl's message */
async function kubectl(words: readonly string[], env: Environment): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)("kubectl", words, { env, maxBuffer: MAX_RESPONSE_BYTES });
    return stdout;
  } catch (error) {
    const { code, stderr = "" } = error as { code?: unknown; stderr?: string };
    if (code === "ENOENT") throw new CliError("kubectl is not installed, or not in PATH");
    throw new CliError(
      `kubectl ${words.map(shellWord).join(" ")}: ${stderr.trim() || (error as Error).message}`,
    );
  }
}
