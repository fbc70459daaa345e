// Several operators may run, but only the holder of a Lease works
// (https://kubernetes.io/docs/concepts/architecture/leases/). Each measures with its own clock.
import { pause } from "#apps/agent/process/backoff.ts";
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ClusterClient, KubernetesObject } from "./objects.ts";

export interface ElectionOptions {
  readonly client: ClusterClient;
  readonly namespace: string;
  readonly leaseName: string;
  /** Unique for each process. */
  readonly identity: string;
  readonly logger: Logger;
}

const LEASE_SECONDS = 15;
const RETRY_MS = 2000;
/** A leader that could not renew for this long writes nothing more, since another one can take over soon. */
const HELD_MS = 10_000;

interface LeaseSpec {
  readonly holderIdentity?: string | null;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string | null;
  readonly renewTime?: string | null;
  readonly leaseTransitions?: number;
}

/** `unknown`: the API did not respond, or a concurrent write won. */
type Holder = "this" | "other" | "unknown";

type Lease = KubernetesObject & { readonly spec?: LeaseSpec };

export class LeaderElection {
  readonly #options: ElectionOptions;
  /** The last renewal of the holder, and when this process saw it first. */
  #lastRenewal = { text: "", atMs: 0 };
  /** When this process began its last renewal that succeeded. */
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  /** As the API returned it after this renewal. */
  #renewed: Lease | undefined;

  constructor(options: ElectionOptions) {
    this.#options = options;
  }

  /** Whether no other operator can be working. False for a moment when the API or this process was slow. */
  get isHeld(): boolean {
    return performance.now() - this.#renewedAtMs < HELD_MS;
  }

  /** Resolves when this process is the leader. @returns false if `signal` aborted it before */
  async acquire(signal: AbortSignal): Promise<boolean> {
    let hasLogged = false;
    while (!signal.aborted) {
      const holder = await this.#renew();
      if (holder === "this") return true;
      if (holder === "other" && !hasLogged) {
        this.#options.logger.info("waiting for the leader lease: another operator holds it");
        hasLogged = true;
      }
      await pause(RETRY_MS, signal);
    }
    return false;
  }

  /** Renews the lease. Resolves when another operator has it, or it was released because `signal` aborted. */
  async holdUntilLost(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await pause(RETRY_MS, signal);
      if (!signal.aborted && (await this.#renew()) === "other") return;
    }
    await this.#release();
  }

  get #path(): string {
    return `/apis/coordination.k8s.io/v1/namespaces/${this.#options.namespace}/leases`;
  }

  async #renew(): Promise<Holder> {
    const { client, leaseName, identity, logger } = this.#options;
    const startedMs = performance.now();
    const known = this.#renewed;
    this.#renewed = undefined;
    try {
      const lease = known ?? (await client.get<Lease>(`${this.#path}/${leaseName}`));
      const now = new Date().toISOString().replace("Z", "000Z");
      const spec = { holderIdentity: identity, leaseDurationSeconds: LEASE_SECONDS, renewTime: now };
      if (!lease) {
        const metadata = { name: leaseName };
        const made = { ...spec, acquireTime: now, leaseTransitions: 0 };
        this.#renewed = await client.create<Lease>(this.#path, { ...LEASE, metadata, spec: made });
        this.#renewedAtMs = startedMs;
        return "this";
      }
      const isOwn = lease.spec?.holderIdentity === identity;
      if (!isOwn && this.#isAlive(lease)) return "other";
      const transitions = (lease.spec?.leaseTransitions ?? 0) + (isOwn ? 0 : 1);
      const taken = isOwn ? {} : { acquireTime: now, leaseTransitions: transitions };
      // `metadata.resourceVersion` makes the API reject all but the first of several writers.
      this.#renewed = await client.replace<Lease>(`${this.#path}/${leaseName}`, {
        ...LEASE,
        metadata: lease.metadata,
        spec: { ...lease.spec, ...spec, ...taken },
      });
      this.#renewedAtMs = startedMs;
      return "this";
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 409) return "unknown";
      // After an outage of the API, the holder gets time to renew, too.
      this.#lastRenewal = { text: "", atMs: 0 };
      logger.warn("cannot renew the leader lease, will try again", { reason: (error as Error).message });
      return "unknown";
    }
  }

  #isAlive({ spec }: Lease): boolean {
    const { holderIdentity, renewTime, leaseDurationSeconds = LEASE_SECONDS } = spec ?? {};
    if (!holderIdentity) return false;
    const text = `${holderIdentity} ${renewTime}`;
    if (text !== this.#lastRenewal.text) this.#lastRenewal = { text, atMs: performance.now() };
    return performance.now() - this.#lastRenewal.atMs < leaseDurationSeconds * 1000;
  }

  async #release(): Promise<void> {
    const { client, leaseName, identity } = this.#options;
    try {
      const lease = await client.get<Lease>(`${this.#path}/${leaseName}`);
      if (lease?.spec?.holderIdentity !== identity) return;
      const spec = { ...lease.spec, holderIdentity: "" };
      await client.replace(`${this.#path}/${leaseName}`, { ...LEASE, metadata: lease.metadata, spec });
    } catch {
      // If the release fails, the lease expires.
    }
  }
}

const LEASE = { apiVersion: "coordination.k8s.io/v1", kind: "Lease" };
