// Registers this node as a service in Consul, as Vault does: `active.vault.service.consul` finds the leader.
// The node renews a TTL check, which shows whether it is alive and unsealed.
import type { ServerConfig } from "#config/server-config.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ConsulRegistrationOptions as Settings } from "#physical/consul/consul-settings.ts";
import { HttpAccess, type HttpAccessOptions } from "#physical/http-access.ts";
import { consulToken } from "../consensus/open-store.ts";
import { pause } from "../system-clock.ts";
import type { PodState } from "./pod-labels.ts";

export interface ConsulRegistrationOptions extends HttpAccessOptions {
  readonly registration: Settings;
  readonly token: string | undefined;
  /** `api_addr`: where clients reach this node. */
  readonly apiAddress: string;
  readonly state: () => PodState;
  readonly pause: Pause;
  readonly logger: Logger;
}

/** Clients should find a new leader promptly. */
const LOOK_MS = 250;
const RETRY_MS = 2000;
/** A stopping node does not wait longer for Consul. */
const CLOSE_MS = 3000;
const OK = 200;

export class ConsulRegistration {
  readonly #options: ConsulRegistrationOptions;
  readonly #access: HttpAccess;
  readonly #ended = new AbortController();
  readonly #id: string;
  readonly #host: string;
  readonly #port: number;
  #running: Promise<void> | undefined;
  /** As it was registered last. */
  #registered = "";
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;

  constructor(options: ConsulRegistrationOptions) {
    this.#options = options;
    this.#access = new HttpAccess(options);
    const { protocol, hostname, port } = new URL(options.apiAddress);
    this.#host = hostname.replace(/^\[|\]$/g, "");
    this.#port = Number(port || (protocol === "https:" ? 443 : 80));
    this.#id = `${options.registration.service}:${this.#host}:${this.#port}`;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Deregisters the service. Never rejects. */
  async close(): Promise<void> {
    this.#ended.abort();
    await Promise.race([this.#deregister(), this.#options.pause(CLOSE_MS)]);
    this.#access.close();
  }

  async #deregister(): Promise<void> {
    // Otherwise a registration under way could come after it.
    await this.#running;
    await this.#send(`service/deregister/${encodeURIComponent(this.#id)}`).catch(() => {});
  }

  async #run(): Promise<void> {
    const { pause, logger } = this.#options;
    const { signal } = this.#ended;
    while (!signal.aborted) {
      const isDone = await this.#register().then(
        () => true,
        (error: Error) => {
          this.#registered = "";
          if (!this.#hasFailed)
            logger.warn("could not register this node in Consul; will retry", { error: error.message });
          this.#hasFailed = true;
          return false;
        },
      );
      if (isDone) this.#hasFailed = false;
      await pause(isDone ? LOOK_MS : RETRY_MS, signal);
    }
  }

  /** Registers it again when its state changes, and renews the check in time. */
  async #register(): Promise<void> {
    const { registration, state } = this.#options;
    // Read once: a state that changes between the requests would make a healthy service with old tags.
    const current = state();
    const service = JSON.stringify(this.#service(current));
    const isDue = performance.now() - this.#reportedAtMs > registration.checkMs / 3;
    if (service === this.#registered && !isDue) return;
    if (service !== this.#registered) await this.#send("service/register", service);
    await this.#send(`check/update/${encodeURIComponent(this.#checkId)}`, JSON.stringify(healthOf(current)));
    this.#registered = service;
    this.#reportedAtMs = performance.now();
  }

  get #checkId(): string {
    return `${this.#id}:vault-sealed-check`;
  }

  #service(state: PodState) {
    const { registration } = this.#options;
    const { isActive, isInitialized } = state;
    const { Status } = healthOf(state);
    const Notes = "Healthy while the node is unsealed and eligible to lead";
    const TTL = `${registration.checkMs}ms`;
    return {
      ID: this.#id,
      Name: registration.service,
      Tags: [
        ...registration.tags,
        isActive ? "active" : "standby",
        ...(isInitialized ? ["initialized"] : []),
      ],
      Address: registration.address ?? this.#host,
      Port: this.#port,
      Checks: [{ CheckID: this.#checkId, Name: "Vault Sealed Status", Notes, TTL, Status }],
    };
  }

  async #send(path: string, text?: string): Promise<void> {
    const { token } = this.#options;
    const response = await this.#access.send({
      method: "PUT",
      target: `/v1/agent/${path}`,
      headers: token === undefined ? [] : [["X-Consul-Token", token]],
      ...(text !== undefined && { body: utf8(text) }),
    });
    if (response.status !== OK)
      throw new Error(utf8Text(response.body).trim().slice(0, 200) || `status ${response.status}`);
  }
}

function healthOf({ isSealed }: PodState) {
  return isSealed
    ? { Status: "critical", Output: "Vault Sealed" }
    : { Status: "passing", Output: "Vault Unsealed" };
}

/** The `consul` storage block also configures registration. @returns `undefined` if it is disabled */
export function beginConsulRegistration(
  { storage, addresses }: Pick<ServerConfig, "storage" | "addresses">,
  state: () => PodState,
  logger: Logger,
): ConsulRegistration | undefined {
  const { sharedStore } = storage;
  if (sharedStore?.kind !== "consul" || sharedStore.registration === undefined) return undefined;
  const { registration, token, tokenFile, ...access } = sharedStore;
  const running = new ConsulRegistration({
    ...access,
    registration,
    token: consulToken({ token, tokenFile }),
    apiAddress: addresses.apiAddr,
    state,
    pause,
    logger,
  });
  running.start();
  return running;
}
