// The flags of `agent-inject`, and the variables that override them: those of vault-k8s, as charts set them.
import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { type Flag, maybeFlag, textFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";

interface Setting {
  /** The name of the variable without AGENT_INJECT_, if it is not that of the flag. */
  readonly variable?: string;
  readonly help: string;
  readonly standard?: string;
  readonly isSwitch?: true;
}

const FLAGS = {
  listen: { standard: ":8080", help: "Address to listen on." },
  "log-level": { standard: "info", help: "trace, debug, info, warn or error." },
  "log-format": { standard: "standard", help: "standard or json." },
  "tls-auto": { help: "Create a certificate, and add it to the MutatingWebhookConfiguration of this name." },
  "tls-auto-hosts": { help: "Comma-separated host names for this certificate." },
  "tls-cert-file": { help: "PEM file with the injector's certificate." },
  "tls-key-file": { help: "PEM file with the key of this certificate." },
  "tls-ca-cert-file": { help: "PEM file with the CA of this certificate, for -tls-auto." },
  "tls-min-version": { standard: "tls12", help: "tls12 or tls13." },
  "tls-cipher-suites": { help: "Comma-separated TLS 1.2 cipher suites, with Go's names." },
  "telemetry-path": { help: "Path of the metrics for Prometheus, such as /metrics." },
  "use-leader-elector": { isSwitch: true, help: "Accepted for compatibility: replicas need no leader." },
  "vault-address": { variable: "VAULT_ADDR", help: "URL of the server, as pods reach it. Required." },
  "vault-cacert-bytes": { help: "CA certificates of the server, as PEM or Base64." },
  "vault-image": { standard: "hashicorp/vault:2.0.4", help: "Image of the injected agents." },
  "image-without-shell": {
    help: "A Coffer image without a shell. Agents that use it are started without one.",
  },
  "vault-auth-type": { standard: "kubernetes", help: "Auth method of the agents." },
  "vault-auth-path": { standard: "auth/kubernetes", help: "Mount path of the auth method." },
  "vault-namespace": { help: "Namespace of the auth method." },
  "proxy-address": { variable: "PROXY_ADDR", help: "Proxy between the agents and the server." },
  "revoke-on-shutdown": { isSwitch: true, help: "Agents revoke their token when the pod stops." },
  "run-as-user": { standard: "100", help: "User ID of the agents." },
  "run-as-group": { standard: "1000", help: "Group ID of the agents." },
  "run-as-same-user": { isSwitch: true, help: "Agents run with the user ID of the pod's first container." },
  "set-security-context": { isSwitch: true, standard: "true", help: "Set the security context of agents." },
  "default-template": { standard: "map", help: "Format of files without a template: map or json." },
  "cpu-request": { standard: "250m", help: "CPU request of an agent." },
  "cpu-limit": { standard: "500m", help: "CPU limit of an agent." },
  "memory-request": { variable: "MEM_REQUEST", standard: "64Mi", help: "Memory request of an agent." },
  "memory-limit": { variable: "MEM_LIMIT", standard: "128Mi", help: "Memory limit of an agent." },
  "ephemeral-storage-request": {
    variable: "EPHEMERAL_REQUEST",
    help: "Ephemeral storage request of an agent.",
  },
  "ephemeral-storage-limit": { variable: "EPHEMERAL_LIMIT", help: "Ephemeral storage limit of an agent." },
  "template-config-exit-on-retry-failure": {
    isSwitch: true,
    standard: "true",
    help: "Agents exit when a template cannot be rendered after all retries.",
  },
  "template-static-secret-render-interval": { help: "How often agents refresh static secrets." },
  "template-max-connections-per-host": {
    help: "Maximum number of connections of an agent's templates to a server.",
  },
  "template-lease-renewal-threshold": {
    help: "Accepted and ignored, as in vault-k8s; use the annotation of the same name.",
  },
  "auth-min-backoff": { help: "Minimum delay after a failed login." },
  "auth-max-backoff": { help: "Maximum delay after a failed login." },
  "disable-idle-connections": { help: "Comma-separated parts of the agent that keep no idle connections." },
  "disable-keep-alives": {
    help: "Comma-separated parts of the agent that open a new connection for each request.",
  },
} as const satisfies Readonly<Record<string, Setting>>;

export type FlagName = keyof typeof FLAGS;
export type FlagTexts = Readonly<Record<FlagName, string>>;

const SETTINGS = Object.entries(FLAGS) as [FlagName, Setting][];

export interface GivenFlags {
  readonly texts: FlagTexts;
  readonly wantsHelp: boolean;
}

/** @throws Error naming the flag that is wrong */
export function readFlags(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): GivenFlags {
  // Charts pass `2>&1` as an argument, although there is no shell to interpret it.
  const { values, given, wantsHelp } = parseOnlyFlags(
    flagSet(),
    words.filter((word) => word !== "2>&1"),
  );
  const texts = SETTINGS.map(([name, { isSwitch, standard = isSwitch ? "false" : "" }]) => [
    name,
    environment[variableOf(name)] || (given.has(name) ? String(values[name]) : standard),
  ]);
  return { texts: Object.fromEntries(texts) as FlagTexts, wantsHelp };
}

function flagSet(): Record<string, Flag<string | boolean | undefined>> {
  const flags = SETTINGS.map(([name, { help, standard, isSwitch }]) => {
    const text = `${help}${standard === undefined ? "" : ` The default is ${standard}.`} Environment: ${variableOf(name)}.`;
    return [name, isSwitch ? maybeFlag(text) : textFlag(text)];
  });
  return Object.fromEntries(flags);
}

/** Flag and variable, to name in messages. */
export function nameOf(flag: FlagName): string {
  return `-${flag} (${variableOf(flag)})`;
}

function variableOf(flag: FlagName): string {
  const { variable = flag.toUpperCase().replaceAll("-", "_") }: Setting = FLAGS[flag];
  return `AGENT_INJECT_${variable}`;
}

export function injectorHelp(program: string): string {
  return `Usage: ${program} agent-inject [options]

  Admission webhook for Kubernetes: adds agents to pods whose annotations ask for secrets:

      $ ${program} agent-inject -vault-address=https://vault.vault.svc:8200 -tls-auto=vault-agent-injector-cfg \\
          -tls-auto-hosts=vault-agent-injector-svc.vault.svc

  Environment variables override flags.

${flagSection("Options", flagSet())}`;
}
