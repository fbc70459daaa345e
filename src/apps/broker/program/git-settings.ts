// Makes Git send a placeholder without a prompt or credential helper, and use HTTPS instead of SSH.
import { matchesHost } from "#lib/broker/request-pattern.ts";

export interface GitService {
  readonly hosts: readonly string[];
  readonly placeholder: string;
  readonly paths?: readonly string[];
}

/** The URLs for which Git sends a placeholder. */
interface Scope {
  /** May have a port. Each `*` matches one label. */
  readonly host: string;
  /** Whole segments, without a trailing slash. */
  readonly path: string;
  readonly placeholder: string;
}

/** A wildcard of a service matches any number of labels, and one of Git only one. */
const WILDCARDS = ["*.", "*.*.", "*.*.*."];
/** Each host and rule adds variables, and the size of the environment is limited. */
export const MAX_GIT_HOSTS = 1000;
const MAX_RULES = 1000;
/** The end of a rule that can allow the first request of a fetch or push. */
const GIT_RULE = /(?:\/info\/refs|\*)$/;

/** @param services the preferred one first @returns keys and values */
export function gitSettings(services: readonly GitService[]): (readonly [string, string])[] {
  const { byHost, followsPaths } = choicesOf(services);
  const hosts = [...byHost.keys()];
  const rewrites = hosts.flatMap((host) =>
    sshPrefixes(host, hosts).map((prefix) => [`url.https://${host}/.insteadOf`, prefix] as const),
  );
  const scopes = [...byHost].flatMap(([host, all]) => scopesOf(host, followsPaths ? all : all.slice(0, 1)));
  // Git would erase the user's own credential from a helper after a 401, or store a placeholder there.
  const helpers = [...new Set([...hosts, ...allHosts(services)])]
    .slice(0, 2 * MAX_GIT_HOSTS)
    .flatMap(patternsOf)
    .map((host) => [`credential.https://${host}.helper`, ""] as const);
  return [...headerSettings(scopes), ...helpers, ...rewrites];
}

interface Choices {
  /** The services among which Git chooses, the preferred one first. */
  readonly byHost: ReadonlyMap<string, readonly GitService[]>;
  /** False if their rules would need too many settings. */
  readonly followsPaths: boolean;
}

function choicesOf(services: readonly GitService[]): Choices {
  const hosts = gitHosts(services).slice(0, MAX_GIT_HOSTS);
  const byHost = new Map(hosts.map((host) => [host, candidatesFor(host, services)]));
  let rules = 0;
  for (const [host, candidates] of byHost)
    for (const { paths = [] } of candidates.length > 1 ? candidates : [])
      rules += patternsOf(host).length * paths.filter((rule) => GIT_RULE.test(rule)).length;
  return { byHost, followsPaths: rules <= MAX_RULES };
}

function patternsOf(host: string): string[] {
  return host.startsWith("*.") ? WILDCARDS.map((labels) => labels + host.slice(2)) : [host];
}

/** Skips API-only hosts, which would bloat the environment. */
export function gitHosts(services: readonly GitService[]): readonly string[] {
  return allHosts(services).filter((host) => !/^(?:api|uploads?|registry)\./.test(host));
}

function allHosts(services: readonly GitService[]): readonly string[] {
  return [...new Set(services.flatMap(({ hosts }) => hosts.map(withoutDefaultPort)))];
}

const withoutDefaultPort = (host: string): string => host.replace(/:443$/, "");
const withoutPort = (host: string): string => host.replace(/:\d+$/, "");

/** Git adds each matching header, unless an earlier match has a longer host, or else a longer path. */
function headerSettings(scopes: readonly Scope[]): (readonly [string, string])[] {
  const isWildcard = ({ host }: Scope): number => Number(host.startsWith("*"));
  const sorted = scopes.toSorted(
    (a, b) => b.host.length - a.host.length || b.path.length - a.path.length || isWildcard(b) - isWildcard(a),
  );
  // A wildcard is as long as a one-character label, so only scopes with the same key here can tie.
  const alike = Map.groupBy(sorted, ({ host, path }) => host.replace(/^(?:.\.)+/, "") + path);
  const tied = new Set(
    alike
      .values()
      .flatMap((group) => group.filter((scope, at) => group.slice(0, at).some((one) => areTied(one, scope)))),
  );
  return sorted.flatMap((scope) => {
    const key = `http.https://${scope.host}${scope.path}/.extraHeader`;
    const header = `Authorization: Basic ${Buffer.from(`x-access-token:${scope.placeholder}`).toString("base64")}`;
    // An empty value removes the earlier headers. These include the user's, so it is used only for a tie.
    return (tied.has(scope) ? ["", header] : [header]).map((value) => [key, value] as const);
  });
}

/** Such as `*.example.com` and `a.example.com`. */
function areTied(a: Scope, b: Scope): boolean {
  if (a.path !== b.path || a.host.length !== b.host.length) return false;
  const labels = b.host.split(".");
  return a.host.split(".").every((label, at) => label === "*" || [label, "*"].includes(labels[at] ?? ""));
}

/** A repository gets the first service whose rules allow it. */
function scopesOf(host: string, candidates: readonly GitService[]): Scope[] {
  const byPath = new Map<string, string>();
  for (const { paths = [], placeholder } of candidates.length > 1 ? candidates : [])
    for (const path of paths.length === 0 ? [""] : paths.flatMap(prefixesOf))
      if (!byPath.keys().some((taken) => `${path}/`.startsWith(`${taken}/`))) byPath.set(path, placeholder);
  // Without a placeholder, Git would prompt for a password instead of showing the proxy's error.
  if (!byPath.has("") && candidates[0]) byPath.set("", candidates[0].placeholder);
  return patternsOf(host).flatMap((host) =>
    [...byPath].map(([path, placeholder]) => ({ host, path, placeholder })),
  );
}

/** Services that list the host come before those whose wildcard covers it. */
function candidatesFor(host: string, services: readonly GitService[]): GitService[] {
  const place = { host: withoutPort(host), port: Number(host.split(":")[1] ?? 443) };
  const listing = services.filter(({ hosts }) => hosts.map(withoutDefaultPort).includes(host));
  const covering = services.filter(({ hosts }) => hosts.some((pattern) => matchesHost(pattern, place)));
  return [...new Set([...listing, ...covering])];
}

/** Git compares whole segments, so `/org/app*` covers only the repository `app`. */
function prefixesOf(rule: string): string[] {
  const start = rule.replace(GIT_RULE, "");
  if (start === rule || start.includes("*")) return [];
  const path = encodeURI(start.toWellFormed()).replace(/[#?]/g, encodeURIComponent);
  return isPartialName(rule) ? [path, `${path}.git`] : [path.replace(/\/$/, "")];
}

const isPartialName = (rule: string): boolean => /(?<!\/|\.git)\*$/.test(rule);

/** For each service, the first rule that Git cannot follow when it chooses among the services for a host. */
export function ignoredGitRules(services: readonly GitService[]): ReadonlyMap<GitService, string> {
  const { byHost, followsPaths } = choicesOf(services);
  const competing = new Set(
    byHost.values().flatMap((candidates) => (candidates.length > 1 ? candidates : [])),
  );
  const isIgnored = (rule: string): boolean =>
    GIT_RULE.test(rule) && (!followsPaths || isPartialName(rule) || prefixesOf(rule).length === 0);
  return new Map(
    [...competing].flatMap((service) => {
      const rule = service.paths?.find(isIgnored);
      return rule === undefined ? [] : [[service, rule] as const];
    }),
  );
}

/** Git replaces only literal prefixes. @param host may have a port, which is that of HTTPS */
function sshPrefixes(host: string, all: readonly string[]): readonly string[] {
  const name = withoutPort(host);
  // Next to the default port, another one is usually not for Git, such as that of a container registry.
  if (name.startsWith("*") || (host !== name && all.includes(name))) return [];
  return [`git@${name}:`, `ssh://git@${name}/`, `ssh://git@${name}:22/`, `git+ssh://git@${name}/`];
}

/** `ssh://user@host:port/path` or `user@host:path`. */
const SSH_URL = /^(?:(?:git\+ssh|ssh\+git|ssh):\/\/(?:[^/@]*@)?([^/:]+)|(?:[^/:@]*@)?([^/:]+):(?!\/\/| ))/;

interface GitUrls {
  /** As Git reports them, after its rewrites. */
  readonly remotes: readonly string[];
  /** As typed, before them. */
  readonly args: readonly string[];
}

/** The URLs with which Git reaches a host of the services over SSH. */
export function sshUrlsPastProxy({ remotes, args }: GitUrls, services: readonly GitService[]): string[] {
  const hosts = gitHosts(services).slice(0, MAX_GIT_HOSTS);
  const rewritten = hosts.flatMap((host) => sshPrefixes(host, hosts));
  const typed = args.filter((url) => !rewritten.some((prefix) => url.startsWith(prefix)));
  return [...new Set([...remotes, ...typed])].filter((url) => {
    const [, inUrl, host = inUrl] = SSH_URL.exec(url.toLowerCase()) ?? [];
    return (
      host !== undefined && hosts.some((pattern) => matchesHost(withoutPort(pattern), { host, port: 443 }))
    );
  });
}
