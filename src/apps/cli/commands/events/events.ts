// `events subscribe`: prints each event as one line of JSON.
import { setTimeout as delay } from "node:timers/promises";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { durationFlag, namesFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject, objectOf, stringifyJson } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Query } from "#lib/client/server-address.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { OutputFormat } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";

interface EventSourceOptions {
  readonly client: VaultClient;
  readonly path: string;
  readonly query: Query;
  readonly warn: (message: string) => void;
}

const GONE = 410;
/** A node that has not responded this long after the requested wait is considered lost. */
const RESPONSE_MS = 15_000;
/** Between two rounds through the nodes. */
const PAUSE_MS = 500;
const GIVE_UP_MS = 300_000;

interface ServerResponse {
  readonly cursor: string;
  readonly events: readonly JsonObject[];
  readonly nodes: readonly string[];
}

/** Polls with the last cursor, which is valid on all nodes, and tries the next node if one is lost. */
class EventSource {
  readonly #options: EventSourceOptions;
  /** The current node first, then the nodes to try if it is lost. */
  #addresses: readonly string[];
  #cursor = "";

  constructor(options: EventSourceOptions) {
    this.#options = options;
    this.#addresses = [options.client.origin];
  }

  /** @returns nothing once `signal` is aborted. @throws ApiError, TransportError, CliError */
  async next(waitSeconds: number, signal: AbortSignal): Promise<readonly JsonObject[]> {
    const aborted = Promise.withResolvers<undefined>();
    const abort = (): void => aborted.resolve(undefined);
    signal.addEventListener("abort", abort, { once: true });
    try {
      const asked = this.#retryUntilResponse(waitSeconds, signal);
      // Nothing awaits this after an interruption, and an unhandled rejection would crash the process.
      asked.catch(() => undefined);
      return (await Promise.race([asked, aborted.promise])) ?? [];
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  async #retryUntilResponse(waitSeconds: number, signal: AbortSignal): Promise<readonly JsonObject[]> {
    let lostAtMs: number | undefined;
    for (let failures = 0; ;) {
      const [address = ""] = this.#addresses;
      try {
        const response = await this.#ask(address, waitSeconds);
        if (failures > 0) this.#options.warn(`continuing on ${address}`);
        this.#follow(response);
        return response.events;
      } catch (error) {
        if (this.#cursor === "" || signal.aborted || !isLost(error)) throw error;
        lostAtMs ??= performance.now();
        if (performance.now() - lostAtMs > GIVE_UP_MS) throw error;
        if (failures === 0) this.#options.warn(`lost the connection to ${address}, trying the other nodes`);
        this.#addresses = [...this.#addresses.slice(1), address];
        if (++failures % this.#addresses.length === 0) await delay(PAUSE_MS, undefined, { signal });
      }
    }
  }

  async #ask(address: string, waitSeconds: number): Promise<ServerResponse> {
    const { client, path, query } = this.#options;
    const node = client.with({ address, retries: 0, timeoutMs: waitSeconds * 1000 + RESPONSE_MS });
    const terms = [["wait", String(waitSeconds)] as const, ["cursor", this.#cursor] as const];
    try {
      return responseIn((await node.envelope({ method: "GET", path, query: [...query, ...terms] }))?.data);
    } catch (error) {
      if (!(error instanceof ApiError && error.status === GONE)) throw error;
      this.#options.warn("Some events were missed, because the server no longer had them.");
      this.#cursor = "";
      return await this.#ask(address, 0);
    }
  }

  /** The token goes to nodes that the cluster reports, but not over http if the first address is https. */
  #follow({ cursor, nodes }: ServerResponse): void {
    const { client } = this.#options;
    const [address = ""] = this.#addresses;
    const scheme = address.slice(0, address.indexOf(":") + 1);
    // Without a token, the command is talking to an agent that adds one. Other nodes would deny it.
    const others = client.hasToken ? nodes.filter((node) => node !== address && node.startsWith(scheme)) : [];
    this.#addresses = [...new Set([address, client.origin, ...others])];
    this.#cursor = cursor;
  }
}

function responseIn(data: unknown): ServerResponse {
  const { cursor, events, nodes = [] } = objectOf(data);
  if (typeof cursor !== "string" || !Array.isArray(events) || !Array.isArray(nodes))
    throw new CliError("the server's response contains no events", 2);
  return {
    cursor,
    events: events.filter(isJsonObject),
    nodes: nodes.filter((node) => typeof node === "string"),
  };
}

/** The node is gone, sealed, or knows no leader. */
function isLost(error: unknown): boolean {
  return error instanceof TransportError || (error instanceof ApiError && error.status >= 500);
}

/** Some load balancers close idle connections after 20 seconds. */
const MAX_WAIT_SECONDS = 15;

const subscribe = defineCommand({
  summary: "Print events as they happen",
  usage: "[options] EVENT_TYPE",
  description: [
    "Prints events of the given type as lines of JSON until interrupted. `*` in the type matches any text; `*` alone matches all events.",
    "If the connection to a node is lost, it continues on another node without missing events.",
  ],
  examples: [
    ["Watch all key-value secrets:", "events subscribe 'kv*'"],
    ["Watch one secret:", `events subscribe -filter='data_path == "secret/data/app"' kv-v2/data-write`],
  ],
  flags: {
    filter: textFlag("Filter expression, such as 'operation != \"data-delete\"'."),
    namespaces: namesFlag("Pattern that selects child namespaces to include. Can be given multiple times."),
    timeout: durationFlag("Stop after this time. The default is to run until interrupted."),
  },
  output: "format",
  extraFormats: ["raw"],
  async run(call) {
    const { filter, namespaces, timeout } = call.flags;
    const seconds = timeout === undefined ? 0 : Number(parseDurationSeconds(timeout));
    const endsAtMs = seconds > 0 ? performance.now() + seconds * 1000 : Number.POSITIVE_INFINITY;
    const source = new EventSource({
      client: await call.client(),
      path: `sys/events/subscribe/${call.argument(0)}`,
      query: [
        ...(filter === undefined ? [] : [["filter", filter] as const]),
        ...namespaces.map((pattern) => ["namespaces", pattern] as const),
      ],
      warn: (message) => call.warn(`WARNING! ${message}`),
    });
    const { interrupted } = call.terminal;
    call.terminal.endWithReader();
    // The first request does not wait, so that the cursor marks the start.
    for (let waitSeconds = 0; performance.now() < endsAtMs && !interrupted.aborted;) {
      const polled = source.next(waitSeconds, interrupted);
      for (const event of await call.attempt("Error subscribing to events", polled))
        call.terminal.out(await textOf(event, call.format));
      waitSeconds = Math.min(MAX_WAIT_SECONDS, Math.ceil((endsAtMs - performance.now()) / 1000));
    }
  },
});

/** Vault prints JSON whatever the format is. */
async function textOf(event: JsonObject, format: OutputFormat): Promise<string> {
  if (format !== "yaml") return `${stringifyJson(event)}\n`;
  const { yamlOutput } = await import("../../output/yaml.ts");
  return `---\n${yamlOutput(event).trimEnd()}\n`;
}

export const group: CommandGroup = {
  description: "Subscribes to server events, such as changes to secrets, policies, mounts and leases.",
  examples: [["Watch all key-value secrets:", "events subscribe 'kv*'"]],
  entries: { subscribe },
};
