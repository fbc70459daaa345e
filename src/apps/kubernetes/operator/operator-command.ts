// The `secrets-operator` command: waits for the leader lease, and runs until it is lost or a signal arrives.
import { readFileSync } from "node:fs";
import { Agent } from "node:https";
import { hostname } from "node:os";
import { join } from "node:path";
import { kubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { parseHostPort } from "#lib/address/host-port.ts";
import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { namesFlag, textFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";
import type { Logger } from "#lib/base/logger.ts";
import { setting } from "#lib/client/environment.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { probeListener } from "#lib/http/probe-listener.ts";
import { logSettingsOf, ProgramLog } from "#lib/logging/program-log.ts";
import { runProgram } from "#lib/logging/run-program.ts";
import { LeaderElection } from "./cluster/leader-election.ts";
import { ClusterClient } from "./cluster/objects.ts";
import { legacySettings } from "./legacy/legacy-settings.ts";
import { Operator, type OperatorOptions } from "./operator.ts";

const CLOSE_MS = 3000;
/** Short, since the lease expires quickly. */
const LEASE_CALL_MS = 5000;
/** For in-flight syncs. Kubernetes kills a pod 30 seconds after the signal. */
const FINISH_MS = 20_000;
const DEFAULT_ADDRESS = "https://vault.vault.svc:8200";

const FLAGS = {
  namespace: namesFlag(
    "Namespace to watch. Can be specified multiple times, or as a comma-separated list. The default is all namespaces. Environment: OPERATOR_NAMESPACES.",
  ),
  "vault-addr": textFlag(
    `Server for resources that do not specify one. The default is "${DEFAULT_ADDRESS}". Environment: VAULT_ADDR.`,
  ),
  "vault-tls-ca-cert": textFlag(
    "PEM file with the CA of its certificate. Environment: VAULT_CACERT, or VAULT_CACERT_BYTES.",
  ),
  "lease-name": textFlag(
    'Name of the Lease for leader election among several operators. The default is "coffer-secrets-operator".',
  ),
  "health-addr": textFlag(
    'Address for the liveness and readiness probes of the pod. The default is ":8081".',
  ),
  "service-account": textFlag("Directory with the service account of the pod, if it is not the default one."),
  "log-level": textFlag("trace, debug, info, warn or error. The default is info."),
  "log-format": textFlag("standard or json. The default is standard."),
};

type Environment = Readonly<Record<string, string | undefined>>;
type Values = ReturnType<typeof parseOnlyFlags<typeof FLAGS>>["values"];

/** @returns the exit code */
export function run(words: readonly string[]): Promise<number> {
  return runProgram("secrets-operator", async (program) => {
    const { values, wantsHelp } = parseOnlyFlags(FLAGS, words);
    if (wantsHelp) return help(program);
    await work(values, process.env);
    return "";
  });
}

async function work(values: Values, environment: Environment): Promise<void> {
  const probes = parseHostPort(values["health-addr"] ?? ":8081");
  if (typeof probes === "string") throw new Error(`-health-addr ${probes}`);
  const logger = new ProgramLog(logSettingsOf(values["log-level"], values["log-format"]), "secrets-operator");
  const options = operatorOptions(values, environment, logger);
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => stop.abort());
  const listener = probeListener({ ...probes, isReady: () => true, logger });
  await listener.listen();
  const election = new LeaderElection({
    client: new ClusterClient(options.cluster.endpoint, LEASE_CALL_MS),
    namespace: options.ownNamespace,
    leaseName: values["lease-name"] ?? "coffer-secrets-operator",
    identity: `${hostname()}_${randomBytes(8).toHex()}`,
    logger,
  });
  while (await election.acquire(stop.signal)) {
    using operator = new Operator({ ...options, isLeading: () => election.isHeld });
    await lead(operator, election, stop.signal);
    if (!stop.signal.aborted) logger.warn("lost the leader lease: another operator may take over");
  }
  await listener.close(CLOSE_MS);
  options.cluster.endpoint.connections?.destroy();
}

/** Runs until the lease is lost, or `stop` has aborted and in-flight work has finished. */
async function lead(operator: Operator, election: LeaderElection, stop: AbortSignal): Promise<void> {
  const finished = new AbortController();
  const finish = () => void operator.finish(FINISH_MS).then(() => finished.abort());
  // Holds the lease until in-flight work has finished, so that no other operator takes over.
  const lost = election.holdUntilLost(finished.signal);
  if (stop.aborted) finish();
  else {
    stop.addEventListener("abort", finish);
    void operator.start();
  }
  await lost;
  stop.removeEventListener("abort", finish);
}

function operatorOptions(
  values: Values,
  environment: Environment,
  logger: Logger,
): Omit<OperatorOptions, "isLeading"> {
  const found = kubernetesEndpoint(environment, values["service-account"]);
  if (!found) {
    throw new Error(
      "this command has to run in a pod: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are missing",
    );
  }
  const endpoint = { ...found, connections: new Agent({ keepAlive: true }) };
  const address = values["vault-addr"] ?? setting(environment, "ADDR") ?? DEFAULT_ADDRESS;
  parseServerAddress(address);
  const given =
    values.namespace.length > 0
      ? values.namespace
      : [environment.OPERATOR_NAMESPACES || environment.WATCHED_NAMESPACES || ""];
  const bytes = setting(environment, "CACERT_BYTES");
  return {
    cluster: new ClusterClient(endpoint),
    namespaces: given.flatMap((text) => text.split(/[\s,]+/)).filter((name) => name !== ""),
    ownNamespace: readFileSync(join(endpoint.serviceAccount, "namespace"), "utf8").trim(),
    defaultServer: {
      address,
      tls: {
        caFile: values["vault-tls-ca-cert"] ?? setting(environment, "CACERT"),
        caBytes: bytes ? Buffer.from(bytes) : undefined,
      },
    },
    legacy: legacySettings(environment),
    logger,
  };
}

function help(program: string): string {
  return `Usage: ${program} secrets-operator [options]

  Syncs secrets of the server into Kubernetes Secrets, as the resources of Vault Secrets Operator and External Secrets describe. Runs in
  a pod:

      $ ${program} secrets-operator -namespace=shop -vault-addr=https://vault.vault.svc:8200

${flagSection("Options", FLAGS)}`;
}
