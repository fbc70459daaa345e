// The complete configuration of the agent, in Vault's format, from files, environment and flags.
import { FILE_LOG_KEYS, type FileLogOptions, readFileLog } from "#config/log.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { ignored, type KeyTable, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import { Stanza } from "#lib/config-reader/stanza.ts";
import {
  AUTH_METHOD,
  AUTO_AUTH,
  type AutoAuthSettings,
  FILE_SINK,
  FILE_SINK_CONFIG,
  readAutoAuth,
} from "./auto-auth.ts";
import { BROKER, type BrokerSettings, readBroker } from "./broker.ts";
import { EXEC, type ExecSettings, readExec } from "./exec.ts";
import { API_PROXY, CACHE, type ForwardingSettings, readForwarding } from "./forwarding.ts";
import { AGENT_API, type AgentListenerSettings, LISTENER, readListeners } from "./listener.ts";
import { AGENT_METHODS } from "./method-config.ts";
import { PERSIST } from "./persist.ts";
import {
  ENV_TEMPLATE,
  type EnvTemplateSettings,
  readEnvTemplates,
  readTemplates,
  TEMPLATE,
  type TemplateSettings,
  WAIT,
} from "./template-blocks.ts";
import { TEMPLATE_EXEC, TEMPLATE_EXEC_ENV } from "./template-command.ts";
import { readTemplateConfig, TEMPLATE_CONFIG, type TemplateConfig } from "./template-config.ts";
import { readVaultServer, VAULT, VAULT_RETRY, type VaultServerSettings } from "./vault-server.ts";

/** A proxy forwards requests and renders no templates. */
export type AgentKind = "agent" | "proxy";

export interface AgentSettings extends ForwardingSettings {
  readonly vault: VaultServerSettings;
  /** Without it, requests are forwarded with their own tokens. */
  readonly autoAuth: AutoAuthSettings | undefined;
  readonly templates: readonly TemplateSettings[];
  readonly envTemplates: readonly EnvTemplateSettings[];
  readonly exec: ExecSettings | undefined;
  readonly templateConfig: TemplateConfig;
  readonly listeners: readonly AgentListenerSettings[];
  readonly broker: BrokerSettings | undefined;
  readonly exitAfterAuth: boolean;
  /** An injector started this agent before the application. */
  readonly isInitContainer: boolean;
  readonly pidFile: string | undefined;
  readonly log: FileLogOptions;
}

const GO_CONNECTIONS = "idle connections are closed automatically";

const TOP_KEYS = {
  vault: used("Server address and TLS settings."),
  auto_auth: used("Auto-auth method and token sinks."),
  template: used("A file to render with secrets."),
  template_config: used("Settings for all templates."),
  env_template: used("An environment variable for the child process."),
  exec: used("The child process to run."),
  exit_after_auth: used("Exit after the first login, once all files are written.", {
    defaultValue: "false",
    flag: "exit-after-auth",
  }),
  pid_file: used("File for the process ID."),
  listener: used("An address to accept requests on."),
  broker: used("Credential broker proxy."),
  api_proxy: used("Request forwarding settings."),
  cache: used("Response cache for API clients. Templates always share responses."),
  telemetry: ignored("listeners serve metrics at /agent/v1/metrics"),
  disable_idle_connections: ignored(GO_CONNECTIONS),
  disable_keep_alives: ignored(GO_CONNECTIONS),
  disable_mlock: ignored("Node.js cannot lock memory"),
} satisfies KeyTable;

const AGENT = {
  title: "",
  description: "Top level of the configuration.",
  keys: { ...TOP_KEYS, ...FILE_LOG_KEYS },
} satisfies StanzaShape;

type AgentKey = keyof (typeof AGENT)["keys"];

export const AGENT_STANZAS: readonly StanzaShape[] = [
  AGENT,
  VAULT,
  VAULT_RETRY,
  AUTO_AUTH,
  AUTH_METHOD,
  ...Array.from(AGENT_METHODS.values(), ({ shape }) => shape),
  FILE_SINK,
  FILE_SINK_CONFIG,
  TEMPLATE,
  TEMPLATE_EXEC,
  TEMPLATE_EXEC_ENV,
  WAIT,
  TEMPLATE_CONFIG,
  ENV_TEMPLATE,
  EXEC,
  LISTENER,
  AGENT_API,
  BROKER,
  API_PROXY,
  CACHE,
  PERSIST,
];

type Location = ConstructorParameters<typeof Stanza>[1];
type Context = ConstructorParameters<typeof Stanza>[2];

/** Reports a problem if the settings cannot be used together. */
export function readAgent(kind: AgentKind, object: Location["object"], context: Context): AgentSettings {
  const root = new Stanza<AgentKey>(AGENT, { object, path: "", field: "" }, context);
  const settings = {
    vault: readVaultServer(root),
    autoAuth: readAutoAuth(root),
    ...(kind === "agent" ? readSecretTexts(root) : rejectSecretTexts(root)),
    templateConfig: readTemplateConfig(root),
    listeners: readListeners(root),
    broker: readBroker(root),
    ...readForwarding(root),
    exitAfterAuth: root.flag("exit_after_auth") ?? false,
    isInitContainer:
      root.flag("exit_after_auth") === true && root.context.environment.find("CONFIG") !== undefined,
    pidFile: root.word("pid_file"),
    log: readFileLog(root),
  };
  root.finish();
  if (settings.autoAuth !== undefined || !root.has("auto_auth")) checkWhole(root, settings);
  return settings;
}

type SecretTexts = Pick<AgentSettings, "templates" | "envTemplates" | "exec">;

function readSecretTexts(root: Stanza<AgentKey>): SecretTexts {
  const templates = readTemplates(root);
  for (const [destination, sharing] of Map.groupBy(templates, (template) => template.destination)) {
    if (sharing.length > 1)
      root.warn("template", `${sharing.length} blocks write to ${destination}, so they overwrite each other`);
  }
  return { templates, envTemplates: readEnvTemplates(root), exec: readExec(root) };
}

/** A configuration file that is shared with an agent must also work for the proxy. */
function rejectSecretTexts(root: Stanza<AgentKey>): SecretTexts {
  const given = { template: root.blocks("template"), env_template: root.blocks("env_template", 1) };
  const all = { ...given, exec: root.blocks("exec") };
  for (const key of ["template", "env_template", "exec"] as const)
    if (all[key].length > 0) root.warn(key, "has no effect: only an agent renders secrets, not a proxy");
  return { templates: [], envTemplates: [], exec: undefined };
}

function checkWhole(root: Stanza<AgentKey>, settings: AgentSettings): void {
  const { autoAuth, templates, envTemplates, exec } = settings;
  const runsProgram = exec !== undefined || root.isWrong("exec");
  if (envTemplates.length > 0 && !root.has("exec")) root.error("env_template", "requires an exec block");
  if (exec !== undefined && envTemplates.length === 0)
    root.error("exec", "requires at least one env_template block");
  if (runsProgram && templates.length > 0)
    root.error("template", "cannot be combined with exec and env_template: run a second agent for files");
  if (runsProgram && settings.exitAfterAuth)
    root.error("exit_after_auth", "cannot be true with exec: the agent exits with its child process");
  checkNamespaces(root, settings);
  if (settings.vault.tls.skipVerify && autoAuth?.method.config.has("ca_cert"))
    root.warn("auto_auth", "ca_cert in method has no effect: tls_skip_verify also applies to the login");
  if (autoAuth === undefined) checkWithoutLogin(root, settings);
  if (autoAuth?.method.wrapMs !== undefined) checkWrapped(root, settings, autoAuth);
  const hasWork =
    settings.broker !== undefined ||
    (autoAuth?.sinks.length ?? 1) + templates.length + envTemplates.length + settings.listeners.length > 0;
  // Errors in templates were already reported.
  if (!hasWork && !root.has("template") && !root.has("env_template"))
    root.error("auto_auth", "has nothing to do: add a sink, a template or a listener");
}

/**
 * In Vault Agent, the variable or flag also overrides the namespace of the login. Doing the same would break
 * agents that log in to one namespace and read from another.
 */
function checkNamespaces(root: Stanza<AgentKey>, { vault, autoAuth }: AgentSettings): void {
  const [ofRequests, ofLogin] = [vault.namespace, autoAuth?.method.namespace];
  const position = root.context.settings.get("vault.namespace")?.position;
  if (position?.line !== 0 || ofRequests === undefined || ofLogin === undefined) return;
  if (withoutSlashes(ofRequests) === withoutSlashes(ofLogin)) return;
  root.context.problems.warn(
    position,
    "vault.namespace",
    `is "${ofRequests}", but the method block sets "${ofLogin}": logging in to "${ofLogin}" and using ` +
      `"${ofRequests}" for other requests. Vault Agent would log in to "${ofRequests}"`,
  );
}

/** Checks settings that do not work with wrap_ttl in method, since the agent then has no token. */
function checkWrapped(root: Stanza<AgentKey>, settings: AgentSettings, { sinks }: AutoAuthSettings): void {
  const { templates, envTemplates, ownToken, broker } = settings;
  const [sink, ...others] = sinks;
  if (sink === undefined || others.length > 0 || sink.wrapMs !== undefined)
    root.error("auto_auth", "with wrap_ttl in method requires exactly one sink, which must not set wrap_ttl");
  if (templates.length + envTemplates.length > 0 || ownToken !== "never" || broker !== undefined)
    root.error(
      "auto_auth",
      "has wrap_ttl in method, which leaves no token for templates and requests: set it in the sink instead",
    );
}

/** Without its own token the agent can only forward requests. */
function checkWithoutLogin(root: Stanza<AgentKey>, settings: AgentSettings): void {
  const { templates, envTemplates, listeners, broker, ownToken, exitAfterAuth } = settings;
  const usesToken = ownToken !== "never" || broker !== undefined;
  const isNeeded = templates.length + envTemplates.length > 0 || usesToken || exitAfterAuth;
  if (isNeeded || listeners.length === 0)
    root.error("auto_auth", "is missing: add a block with the auth method to log in with");
}
