// Deletes expired policies, which have no effect but would stay in storage forever.
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { KeyArea } from "#storage/key-areas.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Policies } from "./policies.ts";
import { policyPrefix } from "./policy-record.ts";
import { removeExpiredPolicies } from "./policy-store.ts";

const BATCH = 100;
const POLICY_AREA = "policy/" satisfies `${KeyArea}/`;
const NEVER = Number.POSITIVE_INFINITY;

export interface PolicySweeperOptions extends Pick<CoreThread, "transactor" | "cache" | "logTimeMs"> {
  readonly policies: Pick<Policies, "current">;
}

interface Scan {
  /** Those with expired policies. */
  readonly namespaces: ReadonlySet<string>;
  readonly nextExpiryMs: number;
}

export class PolicySweeper {
  readonly #options: PolicySweeperOptions;
  /** No policy expires before this log time, unless one has changed since the last scan. */
  #nextExpiryMs = 0;
  #hasChanged = false;

  constructor(options: PolicySweeperOptions) {
    this.#options = options;
    options.cache.onChange("policy", () => {
      this.#hasChanged = true;
    });
  }

  /** @returns the number of deleted policies */
  async sweep(): Promise<number> {
    const { transactor, cache, logTimeMs } = this.#options;
    cache.refresh();
    if (!this.#hasChanged && logTimeMs() < this.#nextExpiryMs) return 0;
    this.#hasChanged = false;
    // A sweep that fails is repeated.
    this.#nextExpiryMs = 0;
    const { result } = await transactor.run((transaction) => this.#scan(transaction));
    let removed = 0;
    for (const namespace of result.namespaces) removed += await this.#sweepNamespace(namespace);
    this.#nextExpiryMs = result.nextExpiryMs;
    return removed;
  }

  async #scan(transaction: Transaction): Promise<Scan> {
    const namespaces = new Set<string>();
    let nextExpiryMs = NEVER;
    const pause = timeSlices();
    for await (const keys of transaction.allKeys(POLICY_AREA)) {
      for (const key of keys) {
        await pause();
        const namespace = key.slice(POLICY_AREA.length, key.indexOf("/", POLICY_AREA.length));
        const prefix = policyPrefix(namespace);
        if (!key.startsWith(prefix)) continue;
        const policy = this.#options.policies.current(namespace, key.slice(prefix.length));
        if (policy) nextExpiryMs = Math.min(nextExpiryMs, policy.expiresAtMs ?? NEVER);
        else namespaces.add(namespace);
      }
    }
    return { namespaces, nextExpiryMs };
  }

  async #sweepNamespace(namespace: string): Promise<number> {
    const { transactor, policies } = this.#options;
    const isValid = (name: string): boolean => policies.current(namespace, name) !== undefined;
    for (let total = 0; ;) {
      const { result } = await transactor.run((transaction) =>
        removeExpiredPolicies(transaction, namespace, { isValid, limit: BATCH }),
      );
      total += result;
      if (result < BATCH) return total;
    }
  }
}
