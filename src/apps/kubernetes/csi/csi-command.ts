// The `csi` command: serves the driver until a signal stops it. It takes the flags of HashiCorp's provider,
// so that charts need no change.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { Agent } from "node:https";
import { join } from "node:path";
import { kubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { parseHostPort } from "#lib/address/host-port.ts";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { integerFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";
import { authMountOf } from "#lib/base/slashes.ts";
import { setting } from "#lib/client/environment.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { probeListener } from "#lib/http/probe-listener.ts";
import { logSettingsOf, ProgramLog } from "#lib/logging/program-log.ts";
import { runProgram } from "#lib/logging/run-program.ts";
import { CsiProvider } from "./csi-provider.ts";
import { MountedVolumes } from "./mounted-volumes.ts";
import { PodLogins, type ServerDefaults } from "./pod-logins.ts";
import { loadVersionKey } from "./version-key.ts";

const CLOSE_MS = 10_000;
const STANDARD_ADDRESS = "https://127.0.0.1:8200";

const FLAGS = {
  endpoint: textFlag('Socket that the CSI driver connects to. The default is "/provider/vault.sock".'),
  "health-addr": textFlag('Address for the pod\'s health probes. The default is ":8080".'),
  "service-account": textFlag("Directory of the pod's service account, if Kubernetes mounts it elsewhere."),
  "log-level": textFlag("trace, debug, info, warn or error. The default is info."),
  "log-format": textFlag("standard or json. The default is standard."),
  "cache-size": integerFlag("Number of pods whose login is cached. The default is 1000."),
  "hmac-secret-name": textFlag(
    'Secret that the providers of all nodes share, to compare files. The default is "vault-csi-provider-hmac-key".',
  ),
  "vault-addr": textFlag("Default server address of volumes. Environment: VAULT_ADDR."),
  "vault-mount": textFlag('Path of the auth method. The default is "kubernetes".'),
  "vault-namespace": textFlag("Default namespace of volumes. Environment: VAULT_NAMESPACE."),
  "vault-tls-ca-cert": textFlag(
    "PEM file with the CA of the server's certificate. Environment: VAULT_CACERT.",
  ),
  "vault-tls-ca-directory": textFlag("Directory with CA certificates. Environment: VAULT_CAPATH."),
  "vault-tls-server-name": textFlag("Name in the server's certificate. Environment: VAULT_TLS_SERVER_NAME."),
  "vault-tls-client-cert": textFlag("PEM file with the client certificate. Environment: VAULT_CLIENT_CERT."),
  "vault-tls-client-key": textFlag(
    "PEM file with the key of the client certificate. Environment: VAULT_CLIENT_KEY.",
  ),
  "vault-tls-skip-verify": switchFlag(
    "Do not verify the server's certificate. Environment: VAULT_SKIP_VERIFY.",
  ),
  debug: switchFlag("The same as -log-level=debug."),
};

type Environment = Readonly<Record<string, string | undefined>>;

/** @returns the exit code */
export function run(words: readonly string[]): Promise<number> {
  return runProgram("csi", async (program) => {
    const { values, wantsHelp } = parseOnlyFlags(FLAGS, words);
    if (wantsHelp) return help(program);
    await serve(values, process.env);
    return "";
  });
}

type Values = ReturnType<typeof parseOnlyFlags<typeof FLAGS>>["values"];

async function serve(values: Values, environment: Environment): Promise<void> {
  const probes = parseHostPort(values["health-addr"] ?? ":8080");
  if (typeof probes === "string") throw new Error(`-health-addr ${probes}`);
  const logger = new ProgramLog(
    logSettingsOf(values.debug ? "debug" : values["log-level"], values["log-format"]),
    "csi",
  );
  const ended = Promise.race((["SIGTERM", "SIGINT"] as const).map((signal) => once(process, signal)));
  const found = kubernetesEndpoint(environment, values["service-account"]);
  const endpoint = found && { ...found, connections: new Agent({ keepAlive: true }) };
  const namespace = endpoint && (await readFile(join(endpoint.serviceAccount, "namespace"), "utf8")).trim();
  const secretName = values["hmac-secret-name"] ?? "vault-csi-provider-hmac-key";
  const server = serverDefaults(values, environment);
  using logins = new PodLogins({ server, endpoint, most: Math.max(values["cache-size"] ?? 1000, 1) });
  const versionKey = await loadVersionKey({ endpoint, namespace: namespace ?? "", secretName, logger });
  const socket = values.endpoint ?? "/provider/vault.sock";
  using volumes = new MountedVolumes({ endpoint: socket, logins, versionKey, logger });
  volumes.resume();
  const provider = new CsiProvider({ endpoint: socket, logins, versionKey, volumes, logger });
  await provider.listen();
  const listener = probeListener({ ...probes, isReady: () => true, logger });
  await listener.listen();
  logger.info("the provider is listening", { socket, server: server.address });
  await ended;
  await Promise.all([provider.close(CLOSE_MS), listener.close(CLOSE_MS)]);
  endpoint?.connections.destroy();
}

function serverDefaults(values: Values, environment: Environment): ServerDefaults {
  const address = values["vault-addr"] ?? setting(environment, "ADDR") ?? STANDARD_ADDRESS;
  parseServerAddress(address);
  const bytes = setting(environment, "CACERT_BYTES");
  return {
    address,
    namespace: values["vault-namespace"] ?? setting(environment, "NAMESPACE"),
    authMount: authMountOf(values["vault-mount"] ?? "kubernetes"),
    tls: {
      caFile: values["vault-tls-ca-cert"] ?? setting(environment, "CACERT"),
      caBytes: bytes ? Buffer.from(bytes) : undefined,
      caDirectory: values["vault-tls-ca-directory"] ?? setting(environment, "CAPATH"),
      serverName: values["vault-tls-server-name"] ?? setting(environment, "TLS_SERVER_NAME"),
      certificateFile: values["vault-tls-client-cert"] ?? setting(environment, "CLIENT_CERT"),
      keyFile: values["vault-tls-client-key"] ?? setting(environment, "CLIENT_KEY"),
      skipVerify: values["vault-tls-skip-verify"] || parseBoolean(setting(environment, "SKIP_VERIFY") ?? ""),
    },
  };
}

function help(program: string): string {
  return `Usage: ${program} csi [options]

  Provides secrets to the Secrets Store CSI driver, on each node of a Kubernetes cluster:

      $ ${program} csi -endpoint=/provider/vault.sock -vault-addr=https://vault.vault.svc:8200

${flagSection("Options", FLAGS)}`;
}
