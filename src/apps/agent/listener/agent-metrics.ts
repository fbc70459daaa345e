// The agent's metrics with the names of Vault's agent, in both of its formats.
import { utf8 } from "#lib/base/bytes.ts";
import type { Exchange, HttpResponse } from "#lib/http/exchange.ts";
import { Counter } from "#lib/metrics/counter.ts";
import { textFormatOf } from "#lib/metrics/rendering/requested-format.ts";
import { counterMembers, INTERVAL_SECONDS, timestamp } from "#lib/metrics/rendering/vault-json.ts";
import type { LoginCount } from "../login/token-renewer.ts";

const TEXT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
const INTERVAL_MS = INTERVAL_SECONDS * 1000;

const HELP = {
  "auth.success": "Logins",
  "auth.failure": "Failed logins",
  "proxy.success": "Requests that the server handled successfully",
  "proxy.client_error": "Requests that the server rejected",
  "proxy.error": "Requests that failed",
  "cache.hit": "Requests served from the cache",
  "cache.miss": "Requests that were forwarded",
} as const;

type CounterName = keyof typeof HELP;
const NAMES = Object.keys(HELP) as CounterName[];

/** Vault Proxy has its own prefix, but only for the auto-auth metrics. */
function namesOf(key: string, isProxy: boolean): string[] {
  return [`vault.agent.${key}`, ...(isProxy && key.startsWith("auth") ? [`vault.proxy.${key}`] : [])];
}

export class AgentMetrics implements Disposable {
  readonly #counters = new Map(NAMES.map((name) => [name, new Counter()]));
  readonly #isLoggedIn: () => boolean;
  readonly #logins: Readonly<LoginCount>;
  readonly #timer: NodeJS.Timeout;
  /** Wall time at which the current interval began. */
  #beganMs = Date.now();
  #hasWholeInterval = false;

  constructor(isLoggedIn: () => boolean, logins: Readonly<LoginCount>) {
    this.#isLoggedIn = isLoggedIn;
    this.#logins = logins;
    this.#timer = setInterval(() => this.#turn(), INTERVAL_MS).unref();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  /** Counts a forwarded request by the status of its response. */
  forwarded(status: number): void {
    this.#count(status >= 500 ? "proxy.error" : status >= 400 ? "proxy.client_error" : "proxy.success");
  }

  /** Counts a request to the cache. */
  cacheAsked(isHit: boolean): void {
    this.#count(isHit ? "cache.hit" : "cache.miss");
  }

  respond({ incoming }: Pick<Exchange, "incoming">): HttpResponse {
    if (incoming.method !== "GET" && incoming.method !== "HEAD")
      return { status: 405, contentType: "application/json", body: utf8('{"errors":[]}\n') };
    const { pathname, searchParams } = new URL(incoming.url ?? "", "http://agent");
    const format = searchParams.get("format") ?? undefined;
    const isProxy = pathname.startsWith("/proxy/");
    this.#takeLogins();
    switch (textFormatOf({ format, accept: incoming.headers.accept })) {
      case undefined:
        return { status: 200, contentType: "application/json", body: utf8(this.#json(isProxy)) };
      case "prometheus":
        return { status: 200, contentType: TEXT_TYPE, body: utf8(this.#text(isProxy)) };
      default: {
        const reason = `metric response format ${JSON.stringify(format)} unknown`;
        return { status: 400, contentType: "text/plain", body: utf8(reason) };
      }
    }
  }

  #count(name: CounterName): void {
    this.#counters.get(name)?.add();
  }

  /** Logins are counted even without a listener. */
  #takeLogins(): void {
    this.#counters.get("auth.success")?.setTotal(this.#logins.successes);
    this.#counters.get("auth.failure")?.setTotal(this.#logins.failures);
  }

  #turn(): void {
    this.#takeLogins();
    for (const counter of this.#counters.values()) counter.turn();
    this.#beganMs = Date.now();
    this.#hasWholeInterval = true;
  }

  /** Counters are those of the last whole interval, or of the first one while it lasts. */
  #json(isProxy: boolean): string {
    const isWhole = this.#hasWholeInterval;
    const { rss, heapUsed } = process.memoryUsage();
    const gauges = [
      ...namesOf("authenticated", isProxy).map((name) => [name, Number(this.#isLoggedIn())] as const),
      ["vault.runtime.alloc_bytes", heapUsed],
      ["vault.runtime.sys_bytes", rss],
    ] as const;
    const counters = [...this.#counters]
      .flatMap(([key, { lastInterval, sinceInterval }]) =>
        namesOf(key, isProxy).map((name) => ({ name, count: isWhole ? lastInterval : sinceInterval })),
      )
      .filter(({ count }) => count > 0);
    return JSON.stringify({
      Timestamp: timestamp(this.#beganMs - (isWhole ? INTERVAL_MS : 0)),
      Gauges: gauges.map(([name, value]) => ({ Name: name, Value: value, Labels: {} })),
      Points: [],
      Counters: counters
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .map(({ name, count }) => ({ Name: name, ...counterMembers(count), Labels: {} })),
      Samples: [],
    });
  }

  #text(isProxy: boolean): string {
    const { rss } = process.memoryUsage();
    const named = (key: string): string[] => namesOf(key, isProxy).map((name) => name.replaceAll(".", "_"));
    const counters = [...this.#counters].flatMap(([key, { total }]) =>
      named(key).map((name) => [name, "counter", HELP[key], total] as const),
    );
    const lines: readonly (readonly [name: string, type: string, help: string, value: number])[] = [
      ...named("authenticated").map(
        (name) => [name, "gauge", "Whether the agent is logged in", Number(this.#isLoggedIn())] as const,
      ),
      ...counters,
      ["process_resident_memory_bytes", "gauge", "Resident memory", rss],
    ];
    return lines
      .map(
        ([name, type, help, value]) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${value}\n`,
      )
      .join("");
  }
}
