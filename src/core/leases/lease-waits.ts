// Waits until leases are revoked. External systems may be slow, reject the revocation, or not respond.
import { VaultError } from "#lib/base/vault-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { type ExternalCallRunner, type FindMountOf, retryRejected } from "../model/external-work.ts";
import type { Wait } from "../model/lease.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { isPaused } from "../state/pause-record.ts";
import { waitUntil } from "../state/wait-until.ts";
import { type LeaseEntry, leaseKey, leaseRecord } from "./lease-entry.ts";

/** After this time the wait probes the server, because the lease does not record failed connections. */
const CHECK_SERVER_AFTER_MS = 1000;
const PAGE = 100;
const PAUSED = "an operator has paused background work";

export interface LeaseWaitsOptions
  extends Pick<CoreThread, "store" | "barrier" | "transactor" | "monotonicMs" | "pause" | "status"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
}

export class LeaseWaits {
  readonly #options: LeaseWaitsOptions;

  constructor(options: LeaseWaitsOptions) {
    this.#options = options;
  }

  /** For a lease that is being revoked. @param before the entry before the revocation */
  forOne(namespace: string, id: string, before: LeaseEntry): Wait {
    const key = leaseKey(namespace, id);
    return this.#until(namespace, async () => this.#waiting(key, before.refusals));
  }

  /** For all leases below a prefix, after the job that revokes them. */
  below(namespace: string, prefix: string, marked: Wait): Wait {
    let after: string | undefined;
    const isOver = this.#until(namespace, async () => {
      for (;;) {
        const range = { prefix: leaseKey(namespace, prefix), limit: PAGE, after };
        const keys = await this.#options.store.keys(range);
        for (const key of keys) {
          const entry = this.#waiting(key);
          if (entry) return entry;
          after = key;
        }
        if (keys.length < PAGE) return undefined;
      }
    });
    return async (timeoutMs) => {
      const startedMs = this.#options.monotonicMs();
      const isMarked = await marked(timeoutMs);
      const leases = { prefix: leaseKey(namespace, prefix), limit: 1 };
      if (!isMarked && isPaused(this.#options) && (await this.#options.store.keys(leases)).length > 0)
        throw failed(PAUSED);
      if (!isMarked) return false;
      return isOver(timeoutMs - (this.#options.monotonicMs() - startedMs));
    };
  }

  /** @returns the lease, if its account still exists @throws VaultError after a new rejection */
  #waiting(key: string, rejectionsBefore = 0): LeaseEntry | undefined {
    const { store, barrier } = this.#options;
    const stored = store.get(key);
    if (!stored) return undefined;
    const entry = leaseRecord.decode(barrier.decrypt(key, stored.value));
    const { state, refusals: rejections = 0, reason, reachedAtMs, isForced } = entry;
    if (state === "live" || state === "making") return undefined;
    if (rejections > rejectionsBefore && !isForced) throw failed(reason);
    // If the server was reached, the account is gone, and the record only awaits a late creation.
    return state === "ending" && reachedAtMs === undefined ? entry : undefined;
  }

  #until(namespace: string, findWaiting: () => Promise<LeaseEntry | undefined>): Wait {
    const { monotonicMs, pause } = this.#options;
    return (timeoutMs) => {
      const startedMs = monotonicMs();
      const waitedMs = () => monotonicMs() - startedMs;
      let isUnchecked = true;
      const isOver = async () => {
        const entry = await findWaiting();
        if (entry && isPaused(this.#options)) throw failed(PAUSED);
        if (entry && isUnchecked && waitedMs() >= CHECK_SERVER_AFTER_MS) {
          isUnchecked = false;
          await this.#requireResponse(namespace, entry);
        }
        return !entry;
      };
      return waitUntil(isOver, { pause, leftMs: () => timeoutMs - waitedMs() });
    };
  }

  async #requireResponse(namespace: string, entry: LeaseEntry): Promise<void> {
    const { transactor, findMount, externalCalls } = this.#options;
    const { mountAccessor, server, internal } = entry;
    const { result: mount } = await transactor.run((now) => findMount(now, namespace, mountAccessor));
    const secret = mount?.engine.secrets?.find(({ name }) => name === entry.secret);
    if (!mount || !server || !secret?.isExternal) return;
    try {
      await externalCalls.run(mount, server, (externalCall) =>
        secret.exists(mount.instance, internal, externalCall),
      );
    } catch (error) {
      if (error instanceof EgressError) throw failed(error.message);
    }
    // The server responds again, so its queue can skip the backoff.
    const queue = { namespace, accessor: mountAccessor, connection: server.connection };
    await transactor.run((now) => retryRejected(now, queue));
  }
}

function failed(reason = "unknown reason"): VaultError {
  return new VaultError("upstream_failed", `failed to revoke the lease; will retry: ${reason}`);
}
