// `kubernetes generate-secrets`: the Helm chart's random values, generated in the cluster so that the
// rendered manifests contain none.
import { callKubernetes, kubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { ensureSecrets } from "./release-secrets.ts";

/** The Job may get little CPU time on a busy node. */
const REQUEST_MS = 30_000;

export const generateSecrets = defineCommand({
  summary: "Generate the Secrets of a Helm release",
  usage: "[options] NAMESPACE",
  description:
    "Creates the given Secrets if they do not exist. With -ca, it also reissues a certificate of " +
    "that CA whose names changed or that is in the last third of its lifetime. " +
    "The Helm chart runs this command in a Job, with the pod's service account.",
  examples: [["Generate a static seal key:", "kubernetes generate-secrets -seal-key=vault-seal vault"]],
  flags: {
    tls: textFlag("Name of the Secret for a server certificate, its key and its CA."),
    ca: textFlag("Name of the Secret for the CA and its key. The default is $COFFER_CA_SECRET."),
    "dns-name": textsFlag("DNS name for the certificate. Can be given multiple times."),
    "seal-key": textFlag("Name of the Secret for a static seal key."),
    password: textFlag("Name of the Secret for a password. With -tls, it also gets the CA."),
  },
  output: "plain",
  isLocal: true,
  async run(call) {
    const { tls, "dns-name": dnsNames, "seal-key": sealKey, password } = call.flags;
    if ((tls ?? sealKey ?? password) === undefined)
      throw new CliError("specify -tls, -seal-key or -password");
    if (tls !== undefined && dnsNames.length === 0)
      throw new CliError("-tls requires at least one -dns-name");
    const ca = call.flags.ca ?? call.terminal.environment.COFFER_CA_SECRET;
    if (ca !== undefined && (tls === undefined || tls === ca))
      throw new CliError("-ca requires -tls with the name of another Secret");
    const endpoint = kubernetesEndpoint(call.terminal.environment);
    if (endpoint === undefined) throw new CliError("this command must run in a Kubernetes pod");
    const wanted = { namespace: call.argument(0), tls, ca, dnsNames, sealKey, password };
    try {
      await ensureSecrets(
        (request) => callKubernetes(endpoint, request, REQUEST_MS),
        wanted,
        (line) => call.say(line),
      );
    } catch (error) {
      throw new CliError(`Error generating the Secrets: ${(error as Error).message}`, 2, error);
    }
  },
});
