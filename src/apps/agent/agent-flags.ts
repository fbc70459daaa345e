// The flags of `agent` and `proxy`.
import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";
import type { AgentKind } from "./settings/agent-settings.ts";

const FLAGS = {
  config: textsFlag("Configuration file or directory. Can be given multiple times."),
  "exit-after-auth": switchFlag("Exit after the first login, once all files are written."),
  "log-level": textFlag("trace, debug, info, warn or error."),
  "log-format": textFlag("standard or json."),
  "log-file": textFlag("Write the log to this file as well."),
  "log-rotate-bytes": textFlag("Size at which the log file is rotated."),
  "log-rotate-duration": textFlag("Time after which the log file is rotated."),
  "log-rotate-max-files": textFlag("Number of rotated files to keep; 0 keeps all, -1 none."),
  address: textFlag("URL of the server."),
  namespace: textFlag("Namespace of all requests."),
  "ca-cert": textFlag("PEM file with the CA certificates to trust."),
  "ca-path": textFlag("Directory of PEM-encoded CA certificates to trust."),
  "client-cert": textFlag("PEM file with the agent's client certificate."),
  "client-key": textFlag("PEM file with the client certificate's private key."),
  "tls-server-name": textFlag("Expected name in the server's certificate."),
  "tls-skip-verify": switchFlag("Do not verify the server's certificate. For testing only."),
};

export interface AgentFlags {
  readonly config: readonly string[];
  /** Settings that flags override, such as `log-level`. */
  readonly settings: Readonly<Record<string, string | undefined>>;
  readonly help: boolean;
}

/** @throws FlagError */
export function parseAgentFlags(words: readonly string[]): AgentFlags {
  const { values, given, wantsHelp } = parseOnlyFlags(FLAGS, words);
  const { config, ...settings } = values;
  const texts = Object.entries(settings).filter(([name]) => given.has(name));
  return {
    config,
    settings: Object.fromEntries(texts.map(([name, value]) => [name, String(value)])),
    help: wantsHelp,
  };
}

const PURPOSES: Readonly<Record<AgentKind, string>> = {
  agent:
    "Logs in automatically, renews the token, and writes secrets to files or a child process's environment:",
  proxy: "Forwards application requests to the server, optionally adding its auto-auth token:",
};

/** The text that `-help` prints. */
export function agentHelp(program: string, kind: AgentKind): string {
  return `Usage: ${program} ${kind} [options]

  ${PURPOSES[kind]}

      $ ${program} ${kind} -config=${kind}.hcl

${kind === "agent" ? `  To generate a configuration that passes secrets as environment variables, run:\n\n      $ ${program} agent generate-config -path="secret/my-app/*" -exec="./my-app"\n\n` : ""}${flagSection("Options", FLAGS)}`;
}
