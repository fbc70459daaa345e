// The environment that makes a child process use the proxy, trust its certificates, and send placeholders.
import { variableProblem } from "#lib/broker/placeholder-variable.ts";
import { type GitService, gitSettings } from "./git-settings.ts";

export interface UsableService extends GitService {
  readonly variables: readonly string[];
  /** The user may use it, but not the application. Its variables still hide those of the user's shell. */
  readonly isDenied?: boolean;
  readonly place: string;
  /** Empty for the default header. */
  readonly placeName?: string;
}

export interface ProxyAccess {
  /** On loopback, without a token: Java could not send one. */
  readonly port: number;
  /** PEM of the public CAs and the broker's. It replaces the trust store of most clients. */
  readonly caFile: string;
  readonly javaTrustStore: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

const PROXY_VARIABLES = ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "WSS_PROXY", "wss_proxy"];
const CA_VARIABLES = [
  ...["SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE", "GIT_SSL_CAINFO", "NODE_EXTRA_CA_CERTS"],
  ...["DENO_CERT", "AWS_CA_BUNDLE", "PIP_CERT", "CARGO_HTTP_CAINFO", "npm_config_cafile"],
  "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH",
];
/** No CIDR ranges: not all programs support them. */
const NOT_PROXIED = "localhost,127.0.0.1,::1";
/** The user's tokens, proxy bypasses, and the variables of bin/coffer. */
const REMOVED = [
  ...["VAULT_TOKEN", "BAO_TOKEN", "ALL_PROXY", "all_proxy"],
  ...["COFFER_PROGRAM", "NODE_COMPILE_CACHE", "MALLOC_ARENA_MAX", "GLIBC_TUNABLES"],
];
/** They would not match the placeholders. */
const REMOVED_FOR_AWS = ["AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN", "AWS_PROFILE"];

/** @param environment the user's */
export function programEnvironment(
  environment: Environment,
  services: readonly UsableService[],
  { port, caFile, javaTrustStore }: ProxyAccess,
): Environment {
  const proxy = `http://127.0.0.1:${port}`;
  const own = environment.NO_PROXY || environment.no_proxy;
  const notProxied = own ? `${own},${NOT_PROXIED}` : NOT_PROXIED;
  const removed = services.some(({ place }) => place === "aws") ? [...REMOVED, ...REMOVED_FOR_AWS] : REMOVED;
  return {
    ...Object.fromEntries(Object.entries(environment).filter(([name]) => !removed.includes(name))),
    ...Object.fromEntries(services.flatMap(variablesOf)),
    ...Object.fromEntries(PROXY_VARIABLES.map((name) => [name, proxy])),
    ...Object.fromEntries(CA_VARIABLES.map((name) => [name, caFile])),
    NO_PROXY: notProxied,
    no_proxy: notProxied,
    NODE_USE_ENV_PROXY: "1",
    JAVA_TOOL_OPTIONS: [environment.JAVA_TOOL_OPTIONS ?? [], javaOptions(port, javaTrustStore)]
      .flat()
      .join(" "),
    ...gitVariables(environment, services),
  };
}

function javaOptions(port: number, trustStore: string): readonly string[] {
  const places = ["http", "https"].flatMap((scheme) => [
    `-D${scheme}.proxyHost=127.0.0.1`,
    `-D${scheme}.proxyPort=${port}`,
  ]);
  return [
    ...places,
    `-Djavax.net.ssl.trustStore=${javaWord(trustStore)}`,
    "-Djavax.net.ssl.trustStoreType=JKS",
  ];
}

/** The JVM splits its options at spaces. Unlike a shell, it has quotes but no backslash escapes. */
function javaWord(text: string): string {
  return /[\s"']/.test(text) ? `"${text.replaceAll('"', `"'"'"`)}"` : text;
}

function variablesOf({
  variables,
  placeholder,
  hosts,
}: UsableService): readonly (readonly [string, string])[] {
  // npm has no variable for its token, but takes any of its settings from one.
  const isRegistry = variables.includes("NPM_TOKEN");
  const settings = isRegistry ? hosts.map((host) => `npm_config_//${host}/:_authToken`) : [];
  // The server checks this too, but earlier releases did not.
  const safe = variables.filter((name) => variableProblem(name, placeholder) === undefined);
  return [...safe, ...settings].map((name) => [name, placeholder]);
}

function gitVariables(environment: Environment, services: readonly UsableService[]): Environment {
  const before = Number(environment.GIT_CONFIG_COUNT) || 0;
  const settings = gitSettings(preferredForGit(services));
  const numbered = settings.flatMap(([key, value], at) => [
    [`GIT_CONFIG_KEY_${before + at}`, key],
    [`GIT_CONFIG_VALUE_${before + at}`, value],
  ]);
  return { ...Object.fromEntries(numbered), GIT_CONFIG_COUNT: String(before + settings.length) };
}

/** Services whose variables are in effect come first, so that Git uses the same account. */
function preferredForGit(services: readonly UsableService[]): readonly UsableService[] {
  const values = new Map(services.flatMap(variablesOf));
  const isOverridden = (service: UsableService): boolean =>
    variablesOf(service).some(([name, value]) => values.get(name) !== value);
  const { inEffect = [], overridden = [] } = Object.groupBy(services.filter(isForGit), (service) =>
    isOverridden(service) ? "overridden" : "inEffect",
  );
  return [...inEffect, ...overridden];
}

export function isForGit({ place, placeName, isDenied }: UsableService): boolean {
  if (isDenied) return false;
  return (
    place === "basic" ||
    (place === "header" && /(?:^|,)\s*authorization\s*(?:,|$)/i.test(placeName || "authorization"))
  );
}

/** Variables that several services set, each with the names of those services. The last one is in effect. */
export function sharedVariables(
  services: ReadonlyMap<string, UsableService>,
): readonly (readonly [variable: string, services: readonly string[]])[] {
  const all = [...services].flatMap(([name, { variables }]) =>
    [...new Set(variables)].map((variable) => ({ variable, name })),
  );
  return [...Map.groupBy(all, ({ variable }) => variable)]
    .filter(([, owners]) => owners.length > 1)
    .map(([variable, owners]) => [variable, owners.map(({ name }) => name)]);
}

const SECRET_NAME = /(?:TOKEN|SECRET|PASSWORD|(?:API|ACCESS|PRIVATE)_?KEY)$/i;

/** Names of variables that appear to hold real credentials. */
export function secretsLeftIn(
  environment: Environment,
  services: readonly UsableService[],
): readonly string[] {
  const placeholders = new Set(services.map(({ placeholder }) => placeholder));
  const named = Object.entries(environment).filter(([name, value]) => SECRET_NAME.test(name) && value);
  return named.filter(([, value]) => !placeholders.has(value ?? "")).map(([name]) => name);
}

/** Hosts of services that `NO_PROXY` names, which clients would send the placeholder to directly. */
export function hostsPastProxy(
  { NO_PROXY = "" }: Environment,
  services: readonly UsableService[],
): readonly string[] {
  const names = NO_PROXY.split(",").map((name) => name.trim().replace(/^\*?\./, ""));
  const isNamed = (host: string) => names.some((name) => name !== "" && `.${host}`.endsWith(`.${name}`));
  return [...new Set(services.flatMap(({ hosts }) => hosts))].filter((host) =>
    isNamed(host.replace(/:\d+$/, "")),
  );
}
