// The first half of self-initialization, on the main thread: takes part in the election, and creates the
// cluster if this node wins. The leader then runs the requests (declared-requests.ts).
import type { StatefulSetSize } from "#cluster/membership/autopilot/scale-down-plan.ts";
import type { JoinTarget, SelfInitVote } from "#cluster/membership/joining/join-target.ts";
import type { OwnIdentity } from "#cluster/membership/own-identity.ts";
import type { RecoveryOptions, SelfInitOptions } from "#config/initialize/initialize.ts";
import type { InitRequest } from "#core/sealing/init-request.ts";
import { SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { PgpKey, pgpKeyOfFile } from "#lib/crypto/pgp-key.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { requireAllPodsListed } from "../registration/stateful-set.ts";
import { pause, systemClock } from "../system-clock.ts";
import { decideElection } from "./election.ts";
import { checkInputs, type NodeInputs, readInputFile } from "./evaluate-request.ts";
import { probePeer } from "./probe-peer.ts";
import type { ServedCluster } from "./served-cluster.ts";

export interface SelfInitializerOptions {
  readonly declared: SelfInitOptions;
  /** The node creates a cluster only on `operator init`. */
  readonly awaitsRequest?: boolean;
  /** All `retry_join` addresses, including this node's. */
  readonly peers: readonly JoinTarget[];
  /** `undefined`: the nodes are not the pods of a known StatefulSet. */
  readonly readSize?: (() => Promise<StatefulSetSize>) | undefined;
  readonly identity: Pick<OwnIdentity, "record">;
  readonly site: string | undefined;
  readonly store: KvReader;
  readonly served: Pick<ServedCluster, "hasServed" | "mismatch">;
  readonly inputs: NodeInputs;
  /** Creates the cluster and stores its first records. @throws VaultError */
  readonly initialize: (request: InitRequest) => Promise<void>;
  readonly logger: Logger;
}

const RETRY: Backoff = { firstMs: 100, maxMs: 2000, factor: 1.5 };
/** Nodes that start together wait for each other, which deserves no warning. */
const STARTUP_MS = 15_000;
const REPEAT_WARNING_MS = 60_000;
const AWAITS_REQUEST =
  'the external storage is empty. If this is a new cluster, run "coffer operator init" once. Otherwise, correct the storage configuration';

export class SelfInitializer {
  readonly #options: SelfInitializerOptions;
  readonly #closing = new AbortController();
  #candidate: number | undefined;
  #logged = { level: "", reason: "", atMs: 0 };

  constructor(options: SelfInitializerOptions) {
    this.#options = options;
  }

  get vote(): SelfInitVote {
    const { identity, site, served } = this.#options;
    const hasCluster = identity.record.cluster !== undefined || this.#hasState || served.hasServed;
    return { hasCluster, site, candidate: hasCluster ? undefined : this.#candidate };
  }

  start(): void {
    void this.#run(this.#closing.signal);
  }

  /** For `operator init`. @returns false if the node needs no request @throws VaultError */
  async request(): Promise<boolean> {
    if (!this.#options.awaitsRequest) return false;
    const reason = await this.#round({ isRequested: true });
    if (reason !== undefined) throwInvalid(reason);
    return true;
  }

  close(): void {
    this.#closing.abort();
  }

  get #hasState(): boolean {
    return this.#options.store.get(SEAL_CONFIG_KEY) !== undefined;
  }

  get #isDone(): boolean {
    const { introduction } = this.#options.identity.record;
    return this.#closing.signal.aborted || introduction !== undefined || this.#hasState;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const startedAtMs = systemClock.monotonicMs();
    for (let attempt = 1; !this.#isDone; attempt++) {
      try {
        const reason = await this.#round();
        const isLate = reason === AWAITS_REQUEST || systemClock.monotonicMs() - startedAtMs > STARTUP_MS;
        if (reason !== undefined)
          this.#report(isLate ? "warn" : "debug", "self-initialization is waiting", reason);
      } catch (error) {
        this.#candidate = undefined;
        this.#report("error", "self-initialization cannot start; retrying", (error as Error).message);
      }
      await pause(backoffMs(attempt, RETRY), signal);
    }
  }

  /** @returns what this node waits for @throws if its inputs are missing, or the initialization fails */
  async #round({ isRequested = false } = {}): Promise<string | undefined> {
    const { declared, peers, identity, site, inputs, initialize, readSize, served } = this.#options;
    if (served.hasServed) return served.mismatch;
    if (this.#options.awaitsRequest && !isRequested) return AWAITS_REQUEST;
    const probes = await Promise.all(peers.map(probePeer));
    if (this.#isDone) return undefined;
    const { incarnation, nodeId, cluster } = identity.record;
    const own = { incarnation, nodeId, site, hasBegun: cluster !== undefined };
    const { candidate, waitsFor } = decideElection(own, probes);
    if (candidate === undefined && waitsFor !== undefined) {
      this.#candidate = undefined;
      return waitsFor;
    }
    if (readSize) requireAllPodsListed(await readSize(), peers.length);
    // Any voter may have to resume the requests, so each checks its inputs.
    for (const request of declared.requests)
      await naming(`request ${request.name}`, async () => checkInputs(request, inputs));
    const request = await initRequestOf(declared.recovery, inputs);
    this.#candidate = candidate;
    if (waitsFor !== undefined || this.#isDone) return waitsFor;
    await initialize(request);
    return undefined;
  }

  #report(level: "debug" | "warn" | "error", message: string, reason: string): void {
    const atMs = systemClock.monotonicMs();
    if (this.#isDone) return;
    const last = this.#logged;
    if (level === last.level && reason === last.reason && atMs - last.atMs < REPEAT_WARNING_MS) return;
    this.#logged = { level, reason, atMs };
    this.#options.logger[level](message, { reason });
  }
}

async function initRequestOf(
  recovery: RecoveryOptions | undefined,
  inputs: NodeInputs,
): Promise<InitRequest> {
  if (!recovery) return { shares: 0, threshold: 0 };
  const keys = recovery.pgpKeyFiles.map((path) =>
    naming(`initialize_recovery.pgp_keys: ${path}`, async () => {
      const text = pgpKeyOfFile(readInputFile(path, inputs));
      await PgpKey.parse(text);
      return text;
    }),
  );
  const pgpKeys = await Promise.all(keys);
  const { threshold, unseals: recoveryUnseals } = recovery;
  return { shares: pgpKeys.length, threshold, pgpKeys, recoveryUnseals, backsUpRecoveryKeys: true };
}

async function naming<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throwInvalid(`${what}: ${(error as Error).message}`);
  }
}
