// Subscribes to the server's events, so that changed secrets are read again immediately. If the server has no
// events, or the token may not subscribe, secrets are read again only at regular intervals.
import type { Logger } from "#lib/base/logger.ts";
import { kindOf404 } from "#lib/base/not-found.ts";
import { isJsonObject, type Json, type JsonObject, objectOf, parseJson } from "#lib/client/json-text.ts";
import type { ApiRequest, VaultClient } from "#lib/client/vault-client.ts";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import { Backoff, pause } from "../process/backoff.ts";
import { streamedMessages } from "./event-stream.ts";

export interface ChangeWatchOptions {
  readonly logger: Logger;
  readonly onChanged: (isAffected: (dependency: VaultDependency) => boolean) => void;
  /** Called when the server denies a token that could subscribe before. */
  readonly onDenied: () => void;
}

/** Also subscribes to events of the engine config, and to passwords that an engine has rotated. */
const ALL = {
  path: "sys/events/subscribe/*",
  filter: 'event_type matches "^(kv-v[12]|config)/|^(database|ldap)/rotate$"',
};
/** The path that policies for Vault's agent allow. */
const SECRETS = { path: "sys/events/subscribe/kv*", filter: "" };
/** Some load balancers close idle connections after 20 seconds. */
const WAIT_SECONDS = 15;
/**
 * Timeout of each poll, and so the delay when a node vanishes without closing its connections. It replaces
 * the configured timeout, which may be shorter than the wait for events.
 */
const RESPONSE_MS = 30_000;
const GONE = 410;
/** The node lags, or there are too many requests. */
const BUSY = [412, 429];
const FIRST_WAIT_MS = 250;
/** Also how late a change is noticed after an outage. */
const MAX_WAIT_MS = 5000;
/** The server may be upgraded, or the policy changed. */
const UNAVAILABLE_MS = 300_000;
/** Templates wait at most this long for the first response. */
const MAX_START_MS = 2000;
/** After a stream has delivered nothing, long polls replace it for this long. */
const FIRST_POLLING_MS = 10_000;
const MAX_POLLING_MS = 900_000;
/** How often to read a secret whose changes arrive as events. It is Vault Agent's default interval. */
export const WATCHED_REFRESH_MS = 300_000;

export class ChangeWatch implements Disposable {
  readonly #options: ChangeWatchOptions;
  readonly #backoff = new Backoff(FIRST_WAIT_MS, MAX_WAIT_MS);
  readonly #polling = new Backoff(FIRST_POLLING_MS, MAX_POLLING_MS);
  /** Whether the last response was a stream, or a poll that offered one. */
  #hasStreams = false;
  #pollsUntilMs = 0;
  #failures = 0;
  #cursor = "";
  #stop = new AbortController();
  #followed = ALL;
  #wasRejected = false;
  /** Whether a subscription has succeeded with the current token. */
  #hasFollowed = false;

  constructor(options: ChangeWatchOptions) {
    this.#options = options;
  }

  /** Whether changes currently arrive as events. */
  get isActive(): boolean {
    return this.#hasFollowed && this.#failures === 0;
  }

  /** Continues with another token. Resolves once the subscription is active: no later change is missed. */
  async use(client: VaultClient): Promise<void> {
    this.#stop.abort();
    const stop = new AbortController();
    this.#stop = stop;
    this.#hasFollowed = false;
    this.#hasStreams = false;
    this.#followed = ALL;
    const started = new AbortController();
    void this.#run(client.with({ timeoutMs: RESPONSE_MS }), stop.signal, () => started.abort());
    await pause(MAX_START_MS, AbortSignal.any([started.signal, stop.signal]));
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #run(client: VaultClient, signal: AbortSignal, onStarted: () => void): Promise<void> {
    while (!signal.aborted) {
      let waitMs = 0;
      try {
        const streams = this.#hasStreams && performance.now() >= this.#pollsUntilMs;
        this.#hasStreams = false;
        waitMs = await (streams ? this.#stream(client, signal) : this.#poll(client, signal));
        this.#failures = 0;
      } catch (error) {
        // One failure is normal when a server restarts. Templates may not read again for minutes.
        if (!signal.aborted && ++this.#failures === 2)
          this.#options.logger.warn("cannot watch for changed secrets; will retry", { error: String(error) });
        waitMs = this.#backoff.next();
      }
      onStarted();
      if (waitMs > 0) await pause(waitMs, signal);
    }
  }

  /** If the stream fails to start, the next poll finds and handles the reason. @returns as `#poll` */
  async #stream(client: VaultClient, signal: AbortSignal): Promise<number> {
    let messages = 0;
    try {
      for await (const message of streamedMessages(client, this.#request(0), signal)) {
        const batch = batchOf(message);
        if (batch === undefined || signal.aborted) break;
        // Streams that end immediately must not be reopened in a tight loop.
        if (++messages > 1) this.#backoff.reset();
        this.#polling.reset();
        this.#take(batch);
      }
    } catch (error) {
      this.#options.logger.debug("the event stream has ended", { error: String(error) });
    }
    if (signal.aborted) return 0;
    this.#hasStreams = messages > 0;
    if (this.#hasStreams) return this.#backoff.next();
    this.#pollsUntilMs = performance.now() + this.#polling.next();
    return 0;
  }

  #request(waitSeconds: number): ApiRequest {
    const { path, filter } = this.#followed;
    const query = [
      ["wait", String(waitSeconds)],
      ["cursor", this.#cursor],
      ...(filter === "" ? [] : [["filter", filter] as const]),
    ] as const;
    return { method: "GET", path, query };
  }

  /** @returns the time to wait before the next request */
  async #poll(client: VaultClient, signal: AbortSignal): Promise<number> {
    // Templates wait for the first poll of each token before they replace their leases.
    const request = this.#request(this.#cursor === "" || !this.#hasFollowed ? 0 : WAIT_SECONDS);
    const { status, bytes } = await client.call({ ...request, expected: () => true });
    if (signal.aborted) return 0;
    if (status === GONE) {
      this.#cursor = "";
      return 0;
    }
    const data = status === 200 ? objectAt(parseJson(new TextDecoder().decode(bytes)), "data") : {};
    const batch = batchOf(data);
    if (batch === undefined) return this.#rejected(status, bytes);
    this.#backoff.reset();
    this.#hasFollowed = true;
    this.#hasStreams = data.streaming === true;
    this.#take(batch);
    return 0;
  }

  #take({ cursor, events }: Batch): void {
    const isFirst = this.#cursor === "";
    this.#cursor = cursor;
    // Changes before this cursor are unknown.
    if (isFirst) this.#options.onChanged(isRead);
    if (events.length > 0) this.#options.onChanged(dependencyFilter(events));
  }

  #rejected(status: number, bytes: Uint8Array): number {
    // A load balancer that has never forwarded a subscription probably blocks the path.
    const hasWorked = this.#hasFollowed || this.#cursor !== "";
    const isMisrouted = hasWorked && status === 404 && kindOf404(bytes) === "misrouted";
    if (status >= 500 || BUSY.includes(status) || isMisrouted) return this.#backoff.next();
    if (this.#followed === ALL && !this.#hasFollowed) {
      this.#followed = SECRETS;
      return 0;
    }
    const { logger, onDenied } = this.#options;
    if (this.#hasFollowed) {
      // Usually the token expired during an outage, or a replacement server does not know the cursor.
      // Otherwise the next response reports what was missed.
      this.#hasFollowed = false;
      if (status === 403) onDenied();
      else this.#cursor = "";
      return this.#backoff.next();
    }
    const reason =
      status === 403
        ? `the token is not allowed to read ${SECRETS.path}`
        : `the server does not provide events (status ${status})`;
    const level = this.#wasRejected ? "debug" : "info";
    this.#wasRejected = true;
    logger[level]("polling for changed secrets instead", { reason });
    return UNAVAILABLE_MS;
  }
}

interface Batch {
  readonly cursor: string;
  readonly events: readonly JsonObject[];
}

function batchOf(message: Json | undefined): Batch | undefined {
  const { cursor, events } = objectOf(message);
  if (typeof cursor !== "string" || !Array.isArray(events)) return undefined;
  return { cursor, events: events.filter(isJsonObject) };
}

function objectAt(value: Json | undefined, ...names: readonly string[]): JsonObject {
  let found = value;
  for (const name of names) found = isJsonObject(found) ? found[name] : undefined;
  return objectOf(found);
}

const isRead = ({ kind }: VaultDependency): boolean => kind === "read" || kind === "list";

/** Whether a dependency reads one of the changed secrets, or lists a folder with a new or removed name. */
function dependencyFilter(events: readonly JsonObject[]): (dependency: VaultDependency) => boolean {
  const secrets = new Set<string>();
  const names = new Set<string>();
  const settings = new Set<string>();
  for (const event of events) {
    const data = objectAt(event, "data");
    const metadata = objectAt(data, "event", "metadata");
    const path = String(metadata.data_path ?? metadata.path ?? "");
    const mount = String(objectAt(data, "plugin_info").mount_path ?? "");
    // Also affects namespaces that inherit the settings.
    if (String(data.event_type).startsWith("config/")) settings.add(`${mount}data/`);
    const rest = path.slice(mount.length).replace(/^(data|metadata)\//, "");
    // Paths of kv version 2 in templates may omit `data/`.
    const spellings = [path, mount + rest, `${mount}data/${rest}`, `${mount}metadata/${rest}`];
    for (const spelling of spellings) secrets.add(spelling);
    if (changesNames(String(data.event_type), metadata)) {
      for (const spelling of spellings) for (const folder of foldersOf(spelling)) names.add(folder);
    }
  }
  const isRead = (path: string): boolean =>
    secrets.has(path) || settings.values().some((folder) => path.startsWith(folder));
  return (dependency) =>
    (dependency.kind === "read" && isRead(dependency.path)) ||
    (dependency.kind === "list" && names.has(dependency.path));
}

/** New versions do not change the list of names. */
function changesNames(type: string, { current_version: version }: JsonObject): boolean {
  if (!type.startsWith("kv-v2/")) return true;
  // Without `read` on the metadata, `data-delete` is the only event of a permanent deletion.
  return /^kv-v2\/(?:metadata-|data-delete)/.test(type) || (type === "kv-v2/data-write" && version === "1");
}

function foldersOf(path: string): string[] {
  const parts = path.split("/");
  return parts.map((_, at) => parts.slice(0, at).join("/")).filter((folder) => folder !== "");
}
