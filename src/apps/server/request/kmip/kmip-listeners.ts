// Runs the listeners of the `kmip` mounts. A node that is sealed or cannot forward to the leader has none, so
// clients move on to the next server.

import type { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import { HOLD_KEYS } from "#core/effects/effects-owner.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { pathFromRoot, storedAt } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { KmipListener } from "#integrations/kmip/server/kmip-listener.ts";
import { parseHostPort } from "#lib/address/host-port.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { storageKey } from "#storage/key-areas.ts";
import { mountCode } from "../mount-code.ts";
import type { NodeRequester } from "../node-requester.ts";
import type { MountListener } from "./mount-listeners.ts";
import { listenProblem, type NodePorts } from "./node-ports.ts";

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
      const stop = () => resting.abort(PAUSE_ABORTED);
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
    if (entries.length === 0) return new Map();
    const { assignPorts, listenersOf } = await mountCode.kmip();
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
      const { kmipListener } = await mountCode.kmip();
      const listener = await kmipListener(wanted, from, {
        ...place,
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
