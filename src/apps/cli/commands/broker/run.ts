// `broker run`: starts an application that uses secrets without seeing them, through a dedicated or shared
// proxy on loopback. Tokens are renewed while it runs and revoked when it exits.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import { javaTrustStore } from "#apps/broker/program/java-trust-store.ts";
import {
  type Environment,
  hostsPastProxy,
  programEnvironment,
  secretsLeftIn,
  sharedVariables,
  type UsableService,
} from "#apps/broker/program/program-environment.ts";
import { Relay } from "#apps/broker/program/relay.ts";
import { isOfSameUser } from "#apps/broker/program/same-user.ts";
import { namesFlag, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { type Logger, SILENT_LOGGER } from "#lib/base/logger.ts";
import { DEFAULT_MOUNT, PROXY_POLICY, SERVICES_METADATA, usePolicyOf } from "#lib/broker/broker-policies.ts";
import { variableProblem } from "#lib/broker/placeholder-variable.ts";
import { setting } from "#lib/client/environment.ts";
import { isJsonObject, type JsonObject, objectOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { ApiError } from "#lib/client/response.ts";
import { systemAuthorities } from "#lib/client/tls-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { readTextFile } from "../../input/text.ts";
import { DeferredSignals, runProgram } from "../../run-program.ts";
import { gitWarnings } from "./git-warnings.ts";
import { CHECK, createOwnToken, type TokenSpec } from "./own-token.ts";
import { policyNamer } from "./policies.ts";

const flags = {
  mount: textFlag("Mount path of the broker secrets engine. The default is broker."),
  service: namesFlag(
    "Service that the application may use. Can be specified multiple times. The default is all services that you may use.",
  ),
  policy: textsFlag(
    "Policy for the application's token. Can be specified multiple times. The default is broker-use-SERVICE for each service.",
  ),
  proxy: textFlag(
    "URL of a shared proxy, such as http://host:8300. The default is to start a local proxy. Environment: VAULT_BROKER_PROXY.",
  ),
  "extra-ca-cert": textFlag(
    "PEM file with CAs to trust in addition to the system's, for internal hosts or a shared proxy.",
  ),
  verbose: switchFlag("Print the requests that the proxy rejects."),
};
const PROXY_TOKEN = { purpose: "a local proxy (use -proxy for a shared one)", name: "broker-proxy" };

type RunCall = Call<typeof flags>;

export const run = defineCommand({
  summary: "Run an application that uses credentials without seeing them",
  usage: "[options] PROGRAM [ARGUMENTS...]",
  description:
    "Runs PROGRAM with its requests routed through the broker's proxy. Variables such as GITHUB_TOKEN hold placeholders, which the proxy replaces with the real credentials. The application's token is revoked when it exits.",
  examples: [
    ["Start a coding assistant:", "broker run -- claude"],
    ["Limit it to one service:", "broker run -service=github -- gh repo list"],
  ],
  flags,
  output: "plain",
  takesData: true,
  startsProgram: true,
  isNeverWrapped: true,
  async run(call) {
    const mount = cleanPath(call.flags.mount ?? DEFAULT_MOUNT);
    const services = await usableServices(call, mount);
    const furtherCaPath = call.flags["extra-ca-cert"];
    const furtherCa = furtherCaPath
      ? await readTextFile(call.terminal, furtherCaPath, "the authorities")
      : "";
    const named = await policyNamer(call, mount);
    // Declared before the stack, so that no signal interrupts the revocation.
    using signals = new DeferredSignals();
    await using stack = new AsyncDisposableStack();
    const environment = await signals.during(prepare(call, stack, { mount, services, furtherCa, named }));
    return environment ? await runProgram(call.args, { environment }) : signals.exitCode;
  },
});

interface Setup {
  readonly mount: string;
  readonly services: ReadonlyMap<string, UsableService>;
  readonly furtherCa: string;
  readonly named: (policy: string) => string;
}

/** Creates the tokens and starts the proxy. @returns the application's environment */
async function prepare(
  call: RunCall,
  stack: AsyncDisposableStack,
  { mount, services, furtherCa, named }: Setup,
): Promise<Environment> {
  const { environment } = call.terminal;
  const { service } = call.flags;
  // Policy names are case-insensitive, and the server reports them in lowercase.
  const policy = call.flags.policy.map((name) => name.toLowerCase());
  const shared = call.flags.proxy || setting(environment, "BROKER_PROXY");
  const ownToken = (spec: TokenSpec) => createOwnToken(call, stack, spec);
  const policies = policy.length > 0 ? policy : [...services.keys()].map(usePolicyOf).map(named);
  const proxyToken = { ...PROXY_TOKEN, policies: [named(PROXY_POLICY)] };
  const name = `broker-run-${basename(call.argument(0))}`;
  const meta = service.length > 0 ? { [SERVICES_METADATA]: [...services.keys()].join() } : undefined;
  const token = await ownToken({ purpose: "the application", name, policies, meta });
  const logger = call.flags.verbose ? loggerOf(call) : SILENT_LOGGER;
  const options = { environment, token: token.text, furtherCa, logger };
  const own = shared ? undefined : { mount, client: (await ownToken(proxyToken)).client };
  const port = own
    ? await startOwnProxy(stack, own, options)
    : await reachSharedProxy(stack, shared ?? "", options);
  const configured = own && policy.length > 0 ? await markDenied(services, own, token.text) : services;
  const files = await writeAuthorities(stack, [furtherCa, await brokerAuthority(call, mount)]);
  const given = programEnvironment(environment, [...configured.values()], { port, ...files });
  warnOf(call, given, configured);
  for (const warning of await gitWarnings(call.args, given, configured)) call.warn(warning);
  return given;
}

/** Where the engine is, and a client with the proxy's own token. */
interface ProxyAccess {
  readonly client: VaultClient;
  readonly mount: string;
}

/** Puts the services that the token may not use first, so that the others' variables override theirs. */
async function markDenied(
  services: ReadonlyMap<string, UsableService>,
  { client, mount }: ProxyAccess,
  token: string,
): Promise<ReadonlyMap<string, UsableService>> {
  const cluster = new VaultCluster({ client: () => client.with(CHECK), mount });
  // The proxy reports the same failure with the application's first request.
  const session = await cluster.session({ token, address: "127.0.0.1" }).catch(() => undefined);
  if (!session) return services;
  const allowed = new Set(session.services.map(({ name }) => name));
  const marked = [...services].map(
    ([name, one]) => [name, { ...one, isDenied: !allowed.has(name) }] as const,
  );
  return new Map(marked.sort(([, a], [, b]) => Number(b.isDenied) - Number(a.isDenied)));
}

function warnOf(call: RunCall, given: Environment, byName: ReadonlyMap<string, UsableService>): void {
  const services = [...byName.values()];
  if (services.every(({ isDenied }) => isDenied))
    call.warn("Warning: the policies in -policy allow none of the selected services.");
  for (const [variable, names] of sharedVariables(new Map([...byName].filter(([, one]) => !one.isDenied))))
    call.warn(
      `Warning: ${variable} is set by several services (${names.join(", ")}): using ${names.at(-1)}. Select one with -service.`,
    );
  for (const { variables, placeholder } of services)
    for (const problem of variables.flatMap((name) => variableProblem(name, placeholder) ?? []))
      call.warn(`Warning: a service's variable was not set: ${problem}.`);
  const left = secretsLeftIn(given, services);
  if (left.length > 0)
    call.warn(
      `Warning: the application inherits ${left.join(", ")} from your shell: add a service for each, or unset it.`,
    );
  const past = hostsPastProxy(given, services);
  if (past.length > 0)
    call.warn(`Warning: NO_PROXY bypasses the proxy for ${past.join(", ")}: use a different host name.`);
}

/** Keyed by name. */
async function usableServices(call: RunCall, mount: string): Promise<ReadonlyMap<string, UsableService>> {
  const { service: wanted } = call.flags;
  // Other services could exceed the limit on the total size.
  const query = wanted.length > 0 ? [["services", wanted.join()] as const] : [];
  const response = await call.read("Error reading the services", `${mount}/usable`, query);
  const all = new Map(
    Object.entries(objectOf(response?.data?.services))
      .filter((entry): entry is [string, JsonObject] => isJsonObject(entry[1]))
      .map(([name, service]) => [name, usableService(service)]),
  );
  const missing = wanted.find((name) => !all.has(name));
  if (missing !== undefined)
    throw new CliError(`The service ${missing} does not exist, or you may not use it`);
  if (all.size === 0)
    throw new CliError(
      `No services are available to you: add one, for example with "${call.program} broker add github"`,
    );
  return all;
}

function usableService(service: JsonObject): UsableService {
  return {
    hosts: textsOf(service.hosts),
    paths: textsOf(service.paths),
    variables: textsOf(service.variables),
    placeholder: textOf(service.placeholder),
    place: textOf(service.place),
    placeName: textOf(service.place_name),
  };
}

async function brokerAuthority(call: RunCall, mount: string): Promise<string> {
  const { data } = await call.requestResponse("Error reading the broker's CA certificate", (client) =>
    client.read(`${mount}/ca`).catch((error: unknown) => {
      // The first read creates the CA, so a failover can leave its outcome unknown.
      if (error instanceof ApiError && error.status === 409) return client.read(`${mount}/ca`);
      throw error;
    }),
  );
  return String(data?.certificate);
}

/** Includes the public CAs, because most applications use this file instead of them. */
async function writeAuthorities(stack: AsyncDisposableStack, further: readonly string[]) {
  const folder = await mkdtemp(join(tmpdir(), "coffer-broker-"));
  stack.defer(() => rm(folder, { recursive: true }));
  const pem = [...systemAuthorities(), ...further].join("\n");
  const files = { caFile: join(folder, "ca.pem"), javaTrustStore: join(folder, "ca.jks") };
  await writeFile(files.caFile, pem);
  await writeFile(files.javaTrustStore, javaTrustStore(pem));
  return files;
}

function loggerOf(call: RunCall): Logger {
  const say = (message: string, fields = {}): void =>
    call.warn(`broker: ${message} ${JSON.stringify(fields)}`);
  const logger: Logger = { ...SILENT_LOGGER, info: say, warn: say, error: say, named: () => logger };
  return logger;
}

interface ProgramProxyOptions {
  readonly environment: Environment;
  /** The application's token. */
  readonly token: string;
  /** Additional CA certificates as PEM, or "". */
  readonly furtherCa: string;
  readonly logger: Logger;
}

/** @param address of the shared proxy. @returns the local port. @throws CliError */
async function reachSharedProxy(
  stack: AsyncDisposableStack,
  address: string,
  { token, furtherCa, logger }: ProgramProxyOptions,
): Promise<number> {
  const url = URL.parse(address.includes("://") ? address : `http://${address}`);
  if (url === null)
    throw new CliError(`Invalid proxy address "${address}": expected a URL such as http://host:8300`);
  url.username = token;
  const relay = await Relay.start({
    proxy: { url: url.href, ca: furtherCa },
    admits: isOfSameUser,
    onRejected: (reason) => logger.warn("cannot use the proxy", { reason }),
  });
  return stack.use(relay).port;
}

/** @returns the port */
async function startOwnProxy(
  stack: AsyncDisposableStack,
  { client, mount }: ProxyAccess,
  { environment, token, furtherCa, logger }: ProgramProxyOptions,
): Promise<number> {
  const cluster = new VaultCluster({ client: () => client, mount });
  const origins = new Origins({ furtherCa, proxy: proxyOfEnvironment(environment) });
  stack.defer(() => origins.close());
  const proxy = new BrokerProxy({
    host: "127.0.0.1",
    port: 0,
    cluster,
    origins,
    // The application can reach other hosts without the proxy anyway.
    otherHosts: "all",
    logger,
    token,
    admits: isOfSameUser,
  });
  const port = await proxy.listen();
  stack.defer(() => proxy.close());
  return port;
}
