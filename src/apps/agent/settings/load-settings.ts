// Reads the files of -config, environment and flags, and reports all problems at once.
import {
  type ConfigSource,
  flagValues,
  parseSources,
  readConfigSources,
} from "#config/files/config-sources.ts";
import type { FileAccess } from "#config/files/file-access.ts";
import { nodeNetworkAddresses } from "#config/files/node-network.ts";
import { type ConfigProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import { Environment, type EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { unknownKeyAdvisor } from "#lib/config-reader/unknown-key.ts";
import { AGENT_STANZAS, type AgentKind, type AgentSettings, readAgent } from "./agent-settings.ts";

export interface SettingsInputs {
  /** Default: "agent". */
  readonly kind?: AgentKind;
  readonly paths: readonly string[];
  readonly environment: EnvironmentVariables;
  readonly flags?: Readonly<Record<string, string | undefined>>;
  readonly files: FileAccess;
}

export interface LoadedSettings {
  /** Undefined if there are `errors`. */
  readonly settings: AgentSettings | undefined;
  readonly errors: readonly ConfigProblem[];
  readonly warnings: readonly ConfigProblem[];
  /** Supported keys without effect. */
  readonly notes: readonly ConfigProblem[];
  readonly sources: readonly ConfigSource[];
}

const ADDRESS_TEMPLATE = /\{\{[-\s]*Get[A-Z]/;

export function loadSettings({
  kind = "agent",
  paths,
  environment,
  flags = {},
  files,
}: SettingsInputs): LoadedSettings {
  const problems = new ProblemList();
  // Injected agents get theirs in a variable.
  const { VAULT_CONFIG } = environment;
  const isInVariable = paths.length === 0 && Boolean(VAULT_CONFIG);
  if (paths.length === 0 && !isInVariable)
    problems.error({ source: "-config", line: 0, column: 0 }, "", "is required: a file or a directory");
  const sources = isInVariable
    ? [{ name: "VAULT_CONFIG", text: Buffer.from(VAULT_CONFIG ?? "", "base64").toString() }]
    : readConfigSources(paths, files, problems);
  const object = parseSources(sources, problems);
  const settings =
    problems.of("error").length > 0
      ? undefined
      : readAgent(kind, object, {
          problems,
          settings: new Map(),
          environment: new Environment(environment),
          flags: flagValues(flags),
          reloading: false,
          // Only if needed: systemd's RestrictAddressFamilies can make the call fail.
          networkAddresses: sources.some(({ text }) => ADDRESS_TEMPLATE.test(text))
            ? nodeNetworkAddresses()
            : [],
          adviseOnUnknown: unknownKeyAdvisor(AGENT_STANZAS),
        });
  const errors = problems.of("error");
  return {
    settings: errors.length === 0 ? settings : undefined,
    errors,
    warnings: problems.of("warning"),
    notes: problems.of("note"),
    sources,
  };
}
