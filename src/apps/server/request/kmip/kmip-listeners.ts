// Runs the listeners of the `kmip` mounts. A node that is sealed or cannot forward to the leader has none, so
// clients move on to the next server.
import type { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import { HOLD_KEYS } from "#core/effects/effects-owner.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { pathFromRoot, storedAt } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { ListenerSpec } from "#engines/kmip/listeners/wanted-listeners.ts";
import { decimalSerial } from "#engines/kmip/scopes/credentials.ts";
import { type KmipRequest, readRequest, writeRejection } from "#integrations/kmip/message/messages.ts";
import { KmipRejection } from "#integrations/kmip/message/rejection.ts";
import { onlyReads, operationName } from "#integrations/kmip/message/vocabulary.ts";
import { KmipListener } from "#integrations/kmip/server/kmip-listener.ts";
import { parseHostPort } from "#lib/address/host-port.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Connection } from "#lib/base/connection.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { NodeRequester } from "../requests-of-node.ts";
import { clientCheck } from "./client-check.ts";
import {
  assignPorts,
  listenersOf,
  listenProblem,
  type MountListener,
  type NodePorts,
} from "./mount-listeners.ts";

export interface KmipListenersOptions {
  readonly thread: CoreResources;
  readonly mounts: Pick<Mounts, "ofType">;
  readonly ask: NodeRequester;
  /** A restored copy opens no listeners until an operator releases it. */
  isHeld(): boolean;
  readonly ports: NodePorts;
  readonly members: Pick<ClusterMembers, "member" | "onChange">;
  /** This node's Raft ID. */
  readonly self: number;
}

/** Several changes within this time are handled together. */
const PAUSE_MS = 100;
/** The previous owner may hold an address for a while. */
const AGAIN_MS = 5000;
const DRAIN_MS = 5000;
/** Limits logging, since clients with a wrong certificate retry constantly. */
const COMPLAINT_MS = 60_000;
const TLS = { tls12: "TLSv1.2", tls13: "TLSv1.3" } as const;

interface Running {
  /** All settings, as text. */
  readonly settings: string;
  readonly listener: KmipListener;
}

export class KmipListeners {
  readonly #options: KmipListenersOptions;
  readonly #closing = new AbortController();
  readonly #watching: Promise<void>;
  /** By address. */
  readonly #running = new Map<string, Running>();
  /** Storage keys of the mounts' settings. */
  #settings: readonly string[] = [];
  #hasChanged = true;
  #wasSealed = true;
  /** The leader has no cluster port, and KMIP has no redirects. */
  #cannotForward = false;
  #resting: AbortController | undefined;
  /** By reason, so that a load balancer's health checks do not hide a rejected certificate. */
  readonly #complainedAtMs = new Map<string, number>();
  /** The last error of each address, which is logged once. */
  readonly #troubles = new Map<string, string>();

  constructor(options: KmipListenersOptions) {
    this.#options = options;
    const { cache } = options.thread;
    cache.onChange("mount", () => {
      this.#hasChanged = true;
    });
    cache.onChange("core", (key) => {
      if (key === undefined || HOLD_KEYS.includes(key)) this.#hasChanged = true;
    });
    // All engines write settings. Only changes to KMIP mounts may trigger a mount search.
    cache.onChange("settings", (key) => {
      if (key === undefined || this.#settings.some((ours) => key.startsWith(ours))) this.#hasChanged = true;
    });
    options.members.onChange(() => {
      this.#noteLeader();
      if (this.#hasChanged) this.#resting?.abort();
    });
    this.#watching = this.#watch(this.#closing.signal);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#watching;
    await this.#apply(new Map());
  }

  /** Reconciles after each change of settings, mounts, seal or leader. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { status, cache, pause } = this.#options.thread;
    while (!signal.aborted) {
      const seen = status.announcements;
      const isDone = await this.#look();
      await pause(isDone ? PAUSE_MS : AGAIN_MS, signal);
      if (!isDone || this.#hasChanged || signal.aborted) continue;
      const resting = new AbortController();
      this.#resting = resting;
      const stop = () => resting.abort();
      signal.addEventListener("abort", stop);
      await Promise.race([status.changed(seen, resting.signal), cache.changed(resting.signal)]);
      signal.removeEventListener("abort", stop);
      stop();
    }
  }

  /** @returns whether the listeners match the settings */
  async #look(): Promise<boolean> {
    const { barrier, cache, logger } = this.#options.thread;
    const { isSealed } = barrier;
    if (!isSealed) cache.refresh();
    this.#noteLeader();
    if (!this.#hasChanged && isSealed === this.#wasSealed) return true;
    this.#hasChanged = false;
    this.#wasSealed = isSealed;
    try {
      const isClosed = isSealed || this.#cannotForward || this.#options.isHeld();
      if (await this.#apply(isClosed ? new Map() : await this.#wanted())) return true;
    } catch (error) {
      // Sealed in the meantime, or a record of a later version.
      if (!barrier.isSealed)
        logger.warn("cannot read the KMIP listener configuration", { error: String(error) });
    }
    this.#hasChanged = true;
    return false;
  }

  /** While no leader is known, the listeners stay as they are. */
  #noteLeader(): void {
    const { thread, members, self } = this.#options;
    const id = thread.status.get("leader");
    const leader = members.member(id);
    if (id !== self && leader === undefined) return;
    const cannotForward = id !== self && leader?.redirectAddr !== undefined;
    this.#hasChanged ||= cannotForward !== this.#cannotForward;
    this.#cannotForward = cannotForward;
  }

  async #wanted(): Promise<Map<string, MountListener>> {
    const { thread, mounts } = this.#options;
    const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
    const entries = await mounts.ofType(transaction, "kmip");
    // Set before the settings are read, so that no later change is missed.
    this.#settings = entries.map((entry) => {
      const { namespace, uuid } = storedAt(entry);
      return storageKey("settings", namespace, `${uuid}/`);
    });
    const { granted, denied } = assignPorts(await listenersOf(thread, entries));
    for (const { wanted } of denied) this.#warn(wanted.address, "another KMIP listener uses this port");
    return new Map(granted.map((one) => [one.wanted.address, one]));
  }

  async #apply(wanted: ReadonlyMap<string, MountListener>): Promise<boolean> {
    const settingsOf = (one: MountListener | undefined) =>
      one && JSON.stringify([pathFromRoot(one.entry), one.wanted]);
    const ending = [...this.#running].filter(
      ([address, { settings }]) => settings !== settingsOf(wanted.get(address)),
    );
    await Promise.all(ending.map(([address]) => this.#end(address)));
    let isDone = true;
    for (const [address, one] of wanted)
      if (!this.#running.has(address)) isDone = (await this.#begin(one, settingsOf(one) ?? "")) && isDone;
    return isDone;
  }

  async #end(address: string): Promise<void> {
    const running = this.#running.get(address);
    this.#running.delete(address);
    await running?.listener.close(DRAIN_MS);
    this.#options.thread.logger.info("KMIP listener closed", { address });
  }

  async #begin({ entry, wanted }: MountListener, settings: string): Promise<boolean> {
    const { thread, ask } = this.#options;
    const { address } = wanted;
    const place = parseHostPort(address);
    if (typeof place === "string") return true;
    // A write is checked only against the ports that the leader had at the time.
    const problem = listenProblem(this.#options.ports, entry, address);
    if (problem !== undefined) {
      this.#warn(address, problem);
      return true;
    }
    const from = { ask, mountPath: pathFromRoot(entry), wallMs: () => thread.clock.wallMs() };
    try {
      const listener = new KmipListener({
        ...place,
        tls: tlsOf(wanted),
        verify: wanted.hasImports ? await clientCheck(wanted.clientAuthorities, from.wallMs) : undefined,
        respond: (message, client) => respondToMessage(from, message, client),
        rejected: (reason, { remoteAddress }) => this.#complain(address, reason, remoteAddress),
      });
      await listener.listen();
      this.#running.set(address, { settings, listener });
    } catch (error) {
      this.#warn(address, `${String(error)}; will retry`);
      return false;
    }
    this.#troubles.delete(address);
    thread.logger.info("KMIP listener started", { address, mount: pathFromRoot(entry) });
    return true;
  }

  #warn(address: string, reason: string): void {
    if (this.#troubles.get(address) === reason) return;
    this.#troubles.set(address, reason);
    this.#options.thread.logger.warn("cannot listen for KMIP clients", { address, reason });
  }

  #complain(address: string, reason: string, client: string): void {
    const nowMs = this.#options.thread.monotonicMs();
    for (const [known, atMs] of this.#complainedAtMs)
      if (nowMs - atMs >= COMPLAINT_MS) this.#complainedAtMs.delete(known);
    if (this.#complainedAtMs.has(reason)) return;
    this.#complainedAtMs.set(reason, nowMs);
    this.#options.thread.logger.warn("rejected a KMIP client", { address, client, reason });
  }
}

export function tlsOf({ identity, clientAuthorities, minVersion, maxVersion, ciphers }: ListenerSpec) {
  return {
    cert: identity.certificate,
    key: identity.key,
    ca: trustAnchors(clientAuthorities.join("\n")),
    minVersion: TLS[minVersion],
    maxVersion: TLS[maxVersion],
    ...(ciphers !== undefined && { ciphers }),
  };
}

interface ResponseOptions {
  readonly ask: NodeRequester;
  /** Of the mount, as the root namespace sees it, with a trailing slash. */
  readonly mountPath: string;
  readonly wallMs: () => number;
}

/**
 * Passes a KMIP message to the core. This node serves read-only messages; the leader serves all others.
 * @returns the response; `undefined`: it is not known whether the message was executed
 */
export async function respondToMessage(
  { ask, mountPath, wallMs }: ResponseOptions,
  message: Uint8Array,
  client: Connection,
): Promise<Uint8Array | undefined> {
  const seconds = Math.floor(wallMs() / 1000);
  let request: KmipRequest | undefined;
  try {
    request = readRequest(message);
    const { operations } = request;
    const { message: response } = await ask({
      operation: onlyReads(operations) ? "read" : "update",
      path: `${mountPath}message/${serialOf(client)}/${namesOf(operations)}`,
      parameters: { message: encodeBase64(message) },
      connection: client,
    });
    return decodeBase64(String(response));
  } catch (error) {
    if (error instanceof VaultError && error.code === "outcome_unknown") return undefined;
    const { message: response } = ((error instanceof VaultError && error.data) || {}) as JsonObject;
    if (typeof response === "string") return decodeBase64(response);
    const rejection =
      error instanceof KmipRejection ? error : new KmipRejection("generalFailure", reasonOf(error));
    return writeRejection(rejection, seconds, request);
  }
}

function serialOf({ clientCertificate }: Connection): string {
  const certificate = clientCertificate && readCertificate(clientCertificate);
  return certificate ? decimalSerial(certificate) : "none";
}

/** Each operation once. */
function namesOf(operations: KmipRequest["operations"]): string {
  return [...new Set(operations.map(({ number }) => operationName(number) ?? "unknown"))].join("-");
}

function reasonOf(error: unknown): string {
  return error instanceof VaultError && error.code !== "internal" ? error.message : "internal server error";
}
