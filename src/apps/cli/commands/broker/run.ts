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
import { DEFAULT_MOUNT, PROXY_POLICY, SERVICES_METADATA, usePolicyOf } from "#lib/base/broker-policies.ts";
import { type FlagSet, namesFlag, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { type Logger, SILENT_LOGGER } from "#lib/base/logger.ts";
import { INVALID_TOKEN } from "#lib/base/permission-denied.ts";
import { variableProblem } from "#lib/base/placeholder-variable.ts";
import { Secret } from "#lib/base/secret.ts";
import { isJsonObject, type JsonObject, objectOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { ApiError } from "#lib/client/response.ts";
import { systemAuthorities } from "#lib/client/tls-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { setting } from "../../environment.ts";
import { cleanPath } from "../../input/paths.ts";
import { readTextFile } from "../../input/text.ts";
import { runProgram } from "../../run-program.ts";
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
    { aliases: ["further-ca-cert"] },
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
    const { environment } = call.terminal;
    const mount = cleanPath(call.flags.mount ?? DEFAULT_MOUNT);
    const services = await usableServices(call, mount);
    const furtherCaPath = call.flags["extra-ca-cert"];
    const furtherCa = furtherCaPath
      ? await readTextFile(call.terminal, furtherCaPath, "the authorities")
      : "";
    const shared = call.flags.proxy || setting(environment, "BROKER_PROXY");
    await using stack = new AsyncDisposableStack();
    const ownToken = async (wish: TokenSpec): Promise<OwnToken> =>
      stack.use(await OwnToken.create(call, wish));
    const { policy, service } = call.flags;
    const named = await policyNamer(call, mount);
    const policies = policy.length > 0 ? policy : [...services.keys()].map(usePolicyOf).map(named);
    const proxyToken = { ...PROXY_TOKEN, policies: [named(PROXY_POLICY)] };
    const name = `broker-run-${basename(call.argument(0))}`;
    const meta = service.length > 0 ? { [SERVICES_METADATA]: [...services.keys()].join() } : undefined;
    const token = await ownToken({ purpose: "the application", name, policies, meta });
    if (policy.length > 0) await warnIfNotRenewable(call, token.client);
    const logger = call.flags.verbose ? loggerOf(call) : SILENT_LOGGER;
    const options = { environment, token: token.text, furtherCa, logger };
    const port = shared
      ? await reachSharedProxy(stack, shared, options)
      : await startOwnProxy(stack, { mount, client: (await ownToken(proxyToken)).client }, options);
    const files = await writeAuthorities(stack, [furtherCa, await brokerAuthority(call, mount)]);
    const given = programEnvironment(environment, [...services.values()], { port, ...files });
    warnOf(call, given, services);
    return await runProgram(call.args, { environment: given });
  },
});

/** Otherwise, the application would lose access after an hour without notice. */
async function warnIfNotRenewable(call: RunCall, client: VaultClient): Promise<void> {
  const error = await client.post("auth/token/renew-self", {}).catch((error: unknown) => error);
  if (isDeniedByPolicy(error))
    call.warn(
      "Warning: the application's token cannot be renewed, and expires in an hour: allow update on auth/token/renew-self in its policy.",
    );
}

function isDeniedByPolicy(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403 && !error.message.includes(INVALID_TOKEN);
}

function warnOf(call: RunCall, given: Environment, byName: ReadonlyMap<string, UsableService>): void {
  const services = [...byName.values()];
  for (const [variable, names] of sharedVariables(byName))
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
  const { service: wanted, policy } = call.flags;
  // Other services could exceed the limit on the total size. Version 0.1.0 ignores the parameter.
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
  if (wanted.length > 0 && policy.length > 0 && response?.data?.enforces_broker_services !== true)
    throw new CliError(
      "The server cannot restrict -policy with -service: upgrade it to 0.2.0, or omit -service to allow every service of the policy",
      2,
    );
  return wanted.length === 0 ? all : new Map([...all].filter(([name]) => wanted.includes(name)));
}

function usableService(service: JsonObject): UsableService {
  return {
    hosts: textsOf(service.hosts),
    variables: textsOf(service.variables),
    placeholder: textOf(service.placeholder),
    place: textOf(service.place),
  };
}

async function brokerAuthority(call: RunCall, mount: string): Promise<string> {
  const { data } = await call.requestResponse("Error reading the broker's CA certificate", (client) =>
    client.read(`${mount}/ca`),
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

/** @param cluster where the engine is, and a client with the proxy's own token. @returns the port */
async function startOwnProxy(
  stack: AsyncDisposableStack,
  { client, mount }: { readonly client: VaultClient; readonly mount: string },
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

const TTL_SECONDS = 3600;
const RENEWAL_MS = (TTL_SECONDS * 1000) / 3;
/** Outlasts an election, without delaying the exit for long if the cluster does not respond. */
const REVOCATION_MS = 5000;
/** The status of a write that was forwarded to a leader that then failed. */
const OUTCOME_UNKNOWN = 409;

interface TokenSpec {
  /** Shown in the error if creation fails. */
  readonly purpose: string;
  /** Shown in the audit log. */
  readonly name: string;
  readonly policies: readonly string[];
  readonly meta?: Readonly<Record<string, string>> | undefined;
}

class OwnToken implements AsyncDisposable {
  readonly text: string;
  /** Uses this token. */
  readonly client: VaultClient;
  readonly #renewal: NodeJS.Timeout;
  readonly #onRevocationDenied: () => void;

  private constructor(text: string, client: VaultClient, onRevocationDenied: () => void) {
    this.text = text;
    this.client = client;
    this.#onRevocationDenied = onRevocationDenied;
    // A failed renewal is retried before the token expires.
    const renew = () => void client.post("auth/token/renew-self", {}).catch(() => undefined);
    this.#renewal = setInterval(renew, RENEWAL_MS).unref();
  }

  /** @throws CliError */
  static async create(
    call: Pick<Call<FlagSet>, "client" | "requestResponse" | "warn">,
    { purpose, name, policies, meta }: TokenSpec,
  ): Promise<OwnToken> {
    const request = {
      policies,
      ttl: `${TTL_SECONDS}s`,
      // This parameter also removes a `default` that is listed in `policies`.
      no_default_policy: !policies.includes("default"),
      limit_identity_policies: true,
      display_name: name,
      ...(meta && { meta }),
    };
    const failure = `Error creating a token for ${purpose}, with ${policies.join(", ")}`;
    // A caching agent would give identical requests one token, which the first exit would revoke.
    const headers = [["Coffer-Nonce", randomUuid()]] as const;
    const made = await call.requestResponse(failure, (client) =>
      client.envelope({ method: "POST", path: "auth/token/create", json: request, headers }),
    );
    const text = made.auth?.clientToken ?? "";
    if (text === "") throw new CliError("The server's response contains no token", 2);
    const client = (await call.client()).with({ token: Secret.ofText(text), retries: 5 });
    const token = new OwnToken(text, client, () =>
      call.warn(
        `Warning: the token with ${policies.join(", ")} was not revoked, and expires within an hour: allow update on auth/token/revoke-self in its policy.`,
      ),
    );
    for (const name of policies)
      if (made.warnings?.includes(`Policy ${JSON.stringify(name)} does not exist`))
        call.warn(
          `Warning: the policy ${name} does not exist, so ${purpose} cannot use it: "broker add" creates it.`,
        );
    // Early 0.1.0 builds ignore the parameter with a warning.
    if (!made.auth?.entityId || !made.warnings?.some((one) => one.includes("limit_identity_policies")))
      return token;
    await token[Symbol.asyncDispose]();
    throw new CliError(`${failure}: the server cannot limit identity policies; upgrade it to 0.2.0`, 2);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewal);
    // If revocation fails, the token still expires.
    const client = this.client.with({ timeoutMs: REVOCATION_MS });
    const revoke = () =>
      client.envelope({ method: "POST", path: "auth/token/revoke-self", json: {}, repeatable: true });
    await revoke()
      .catch((error) => {
        if (error instanceof ApiError && error.status === OUTCOME_UNKNOWN) return revoke();
        throw error;
      })
      .catch((error) => isDeniedByPolicy(error) && this.#onRevocationDenied());
  }
}
