// Loads a configuration: reads the -config files, derives the settings, and checks the files that they name.

import type { NetworkAddress } from "#lib/address/network-address.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { type ConfigProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import { Environment, type EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { checkSealFiles, checkSecretFile, checkTlsFiles, FileProblems } from "./files/check-files.ts";
import { checkPlugins } from "./files/check-plugins.ts";
import { type ConfigSource, readConfigSources } from "./files/config-sources.ts";
import { evaluateDataDirectory } from "./files/data-directory.ts";
import { type FileAccess, nodeFiles } from "./files/file-access.ts";
import { nodeNetworkAddresses } from "./files/node-network.ts";
import { type ConfigDecision, decideConfig, type ServerConfig } from "./server-config.ts";

export interface LoadConfigInputs {
  /** The paths of -config in order. Without any, VAULT_CONFIG_PATH is used. */
  readonly paths: readonly string[];
  /** Additional sources that precede the files, such as that of -dev. */
  readonly sources?: readonly ConfigSource[];
  /** Used instead of the files. */
  readonly tree?: HclObject | undefined;
  readonly environment: EnvironmentVariables;
  readonly flags?: Readonly<Record<string, string | undefined>>;
  readonly reloading?: boolean;
  readonly isDev?: boolean;
  readonly files: FileAccess;
  readonly networkAddresses: readonly NetworkAddress[];
  readonly nowMs: number;
}

export interface LoadedConfig extends ConfigDecision {
  /** A directory to restrict to its owner before anything is written there. */
  readonly tighten: { readonly path: string; readonly mode: number } | undefined;
}

/** Uses this machine's files and addresses. */
export function loadConfigHere(
  inputs: Omit<LoadConfigInputs, "files" | "networkAddresses" | "nowMs">,
): LoadedConfig {
  const machine = { files: nodeFiles, networkAddresses: nodeNetworkAddresses(), nowMs: Date.now() };
  return loadConfig({ ...inputs, ...machine });
}

export function loadConfig(inputs: LoadConfigInputs): LoadedConfig {
  const problems = new ProblemList();
  const builtIn = inputs.sources ?? [];
  const files = inputs.tree
    ? []
    : readConfigSources(pathsOf(inputs), inputs.files, problems, builtIn.length > 0);
  const sources = [...builtIn, ...files];
  if (!inputs.tree && sources.length === 0 && problems.of("error").length === 0) {
    problems.error({ source: "-config", line: 0, column: 0 }, "", "is required: a file or a directory");
  }
  const decision = decideConfig({ ...inputs, sources });
  const { config } = decision;
  const unread = problems.of("error");
  if (config === undefined || unread.length > 0) {
    return {
      ...decision,
      config: undefined,
      errors: unread.length > 0 ? unread : decision.errors,
      tighten: undefined,
    };
  }
  const verdicts = new FileProblems(inputs, decision.settings, problems);
  checkListedFiles(config, verdicts);
  if (config.plugins) {
    const names = files.map(({ name }) => name);
    checkPlugins(config.plugins, names, verdicts);
  }
  const tighten = checkDataDirectory(config, verdicts);
  const errors = problems.of("error");
  const folders = pathsOf(inputs).filter((path) => inputs.files.facts(path)?.kind === "directory");
  return {
    ...decision,
    config: errors.length === 0 ? { ...config, folders } : undefined,
    errors,
    warnings: [...decision.warnings, ...problems.of("warning")] satisfies readonly ConfigProblem[],
    tighten,
  };
}

function pathsOf({ paths, environment }: LoadConfigInputs): readonly string[] {
  if (paths.length > 0) return paths;
  const path = new Environment(environment).find("CONFIG_PATH")?.value;
  return path === undefined ? [] : [path];
}

function checkListedFiles(config: ServerConfig, verdicts: FileProblems): void {
  for (const [index, { tls }] of config.listeners.entries()) {
    if (tls !== undefined) checkTlsFiles(tls, `listener[${index}]`, verdicts);
  }
  const { sharedStore } = config.storage;
  if (sharedStore?.kind === "consul" && sharedStore.tokenFile !== undefined) {
    checkSecretFile("storage.token_file", sharedStore.tokenFile, verdicts);
  }
  for (const { options, path } of [...config.seals, ...config.formerSeals]) {
    checkSealFiles(options, path, verdicts);
  }
}

function checkDataDirectory({ storage }: ServerConfig, verdicts: FileProblems): LoadedConfig["tighten"] {
  if (storage.path === undefined) return undefined;
  const { error, warning, tightenTo } = evaluateDataDirectory(storage.path, verdicts.files);
  if (error !== undefined) verdicts.error("storage.path", error);
  if (warning !== undefined) verdicts.warn("storage.path", warning);
  return tightenTo === undefined ? undefined : { path: storage.path, mode: tightenTo };
}
