// This node's auto-unseal seals and their tasks: unsealing, migration, health checks and reloads.

import { statSync } from "node:fs";
import type { NamedSeal, SealOptions } from "#config/seal.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { ReloadOutcome } from "#config/setting-changes.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import { AutoUnsealer } from "#core/sealing/auto-unsealer.ts";
import type { SealBackend, SealCondition } from "#core/sealing/node-port.ts";
import { describeUnwrapFailure } from "#core/sealing/pending-join.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import { SealMigration } from "#core/sealing/seal-migration.ts";
import { SEAL_CONFIG_KEY, sealConfigRecord } from "#core/sealing/seal-records.ts";
import { type SealedProposal, SealWatch } from "#core/sealing/seal-watch.ts";
import { openRootKey, type SiteRootKey, wrappedRootKeys } from "#core/sealing/site-root-key.ts";
import { SiteRootKeyTask } from "#core/sealing/site-root-key-task.ts";
import { type Logger, SILENT_LOGGER } from "#lib/base/logger.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge, type Labels } from "#lib/metrics/reading.ts";
import { pathsOf } from "#sdk/framework/secret-location.ts";
import type { SealMember } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { MeteredSeal, sealMeters } from "../observability/metrics/seal.ts";
import { pause, systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { type OpenedSeal, type OpenedSeals, openSeal } from "./open-seals.ts";

export interface NodeSealOptions extends OpenedSeals {
  readonly store: KvReader;
  readonly memory: SharedMemory;
  readonly commit: (proposal: SealedProposal) => Promise<Outcome["kind"]>;
  /** This node's DR site. */
  readonly site: string | undefined;
  readonly writeSiteRootKey: (made: SiteRootKey) => Promise<void>;
  readonly meter: Meter;
  readonly usesVaultUnits?: boolean;
  readonly logger: Logger;
}

type ConfiguredSeals = Pick<ServerConfig, "seals" | "formerSeals">;

/** A node listens after its first auto-unseal attempt, or after this timeout. */
export const START_WAIT_MS = 3000;
const SHARES: SealBackend = { name: "shamir", failingForMs: undefined, isDisabled: false };
const NOT_WRAPPED =
  "none of the remaining seals has wrapped the root key. Add a seal first, without renaming the others, and remove them once sys/seal-backend-status reports fully_wrapped";

export class NodeSeal {
  /** `undefined`: Shamir seal. */
  readonly seal: SealSet | undefined;
  /** Moves the root key from another seal to this one, once operators have entered that seal's keys. */
  readonly migration: SealMigration;
  readonly #options: NodeSealOptions;
  readonly #previous: SealSet | undefined;
  #members: readonly NodeSealMember[];
  // Absent if operators unseal with key shares.
  #unsealer: AutoUnsealer | undefined;
  #watch: SealWatch | undefined;
  #siteRootKey: SiteRootKeyTask | undefined;
  #startFault: string | undefined;

  constructor(options: NodeSealOptions) {
    const { seals, formerSeals, memory } = options;
    this.#options = options;
    this.#members = seals.map((opened) => this.#memberOf(opened));
    if (seals.length > 0) this.seal = new SealSet(this.#members, pause);
    else sealMeters(options.meter, SHARES.name);
    if (formerSeals.length > 0) this.#previous = new SealSet(formerSeals, pause);
    const status = new NodeStatus(memory.status);
    this.migration = new SealMigration({
      ...options,
      status,
      seal: this.seal,
      previousSeal: this.#previous,
      pause,
    });
    options.meter.gauges(() => this.#gauges);
  }

  /** With Shamir's seal there is nothing to check. */
  get condition(): SealCondition {
    const { seal } = this;
    if (!seal) return { backends: [SHARES], hasWrappedAll: true, startFault: this.#missingSeal };
    const { store, site, formerSeals } = this.#options;
    const rootKeys = wrappedRootKeys(store, site);
    const isForeign = this.#members.some((member) => member.seal.isForeign);
    // An unhealthy seal cannot tell its newest key. A lost seal beside a healthy one must stay removable.
    const isConfirmed = this.#members.some((member) => member.seal.isHealthy);
    const isWrapped =
      this.#siteRootKey?.isFullyWrapped || rootKeys.some(({ value }) => seal.hasWrappedAll(value));
    const former = formerSeals.map(({ name }) => ({
      name,
      failingForMs: undefined,
      isDisabled: true,
    }));
    return {
      backends: [
        ...this.#members.map(({ name, seal: { failingForMs } }) => ({
          name,
          failingForMs,
          isDisabled: false,
        })),
        ...former,
      ],
      hasWrappedAll: isConfirmed && !isForeign && isWrapped,
      startFault: this.#startFault,
    };
  }

  get types(): string[] {
    return this.#members.map(({ seal }) => seal.type);
  }

  /** Set if the data needs an auto-unseal seal, and the node has none. */
  get #missingSeal(): string | undefined {
    try {
      const stored = this.seal ? undefined : this.#options.store.get(SEAL_CONFIG_KEY);
      const config = stored && sealConfigRecord.decode(stored.value);
      if (!config || !this.migration.isUnknown(config)) return undefined;
      return `the data has a ${config.type} seal, which the node's configuration lacks`;
    } catch {
      // Damaged data is reported on its own.
      return undefined;
    }
  }

  noteStartFault(fault: string | undefined): void {
    if (fault !== undefined && fault !== this.#startFault)
      this.#options.logger.error("after a restart this node would stay sealed", { reason: fault });
    this.#startFault = fault;
  }

  /** A static seal has its keys in memory, so its health says nothing about their files. Never rejects. */
  async faultOfKeys({ seals, formerSeals }: ConfiguredSeals): Promise<string | undefined> {
    const all = [...seals, ...formerSeals];
    const opened: OpenedSeal[] = [];
    try {
      for (const one of all.filter(hasKeyFiles)) opened.push(await openSeal(one, SILENT_LOGGER));
      const { store, site } = this.#options;
      const opens = async (members: readonly OpenedSeal[]): Promise<boolean> => {
        const outcome = await openRootKey(new SealSet(members, pause), store, wrappedRootKeys(store, site));
        if (outcome.kind === "unwrapped") outcome.secret.wipe();
        return outcome.kind === "unwrapped";
      };
      if (opened.length < all.length || !this.seal) return undefined;
      // Data that the running keys do not open either has another fault, or no root key yet.
      const running = this.#members.map((member) => member.opened);
      const isReplaced = await opens(running)
        .then(async (does) => does && !(await opens(opened)))
        .catch(() => false);
      return isReplaced
        ? "the static seal's key file now holds a key that does not open the data"
        : undefined;
    } catch (error) {
      return `the static seal's ${(error as Error).message}`;
    } finally {
      for (const { seal } of opened) await seal.close();
    }
  }

  /** With several seals, one gauge per seal name. */
  get #gauges(): GaugeReading[] {
    const isAlone = this.#members.length === 1;
    const unreachableSeconds = Math.max(0, ...this.#members.map(({ seal }) => seal.unreachableSeconds));
    return [
      gauge("seal.unreachable.time", unreachableSeconds * (this.#options.usesVaultUnits ? 1000 : 1)),
      ...this.#members.flatMap((member) =>
        member.gauges(isAlone ? {} : { seal: member.name }, this.#startFault),
      ),
    ];
  }

  /** Unseals the node as soon as possible, and checks the seal from now on. */
  async begin(sealManager: SealManager): Promise<void> {
    const { memory, logger, site, writeSiteRootKey: write } = this.#options;
    const reason = this.#missingSeal;
    if (reason) logger.error("cannot unseal: restore the seal block, and restart the node", { reason });
    if (!this.seal) return;
    this.#unsealer = new AutoUnsealer({ sealManager, logger, pause });
    const first = this.#unsealer.start();
    const guarding = {
      ...this.#options,
      seal: this.seal,
      keys: new KeyMemory(memory.keys),
      status: new NodeStatus(memory.status),
      pause,
      wallMs: () => systemClock.wallMs(),
    };
    const hasDisabledSeal = this.#previous !== undefined;
    if (site !== undefined)
      this.#siteRootKey = new SiteRootKeyTask({ ...guarding, site, hasDisabledSeal, write });
    this.#siteRootKey?.start();
    this.#watch = new SealWatch({
      ...guarding,
      isMigrating: () => this.migration.isInProgress,
      previousSeal: this.#previous,
      checkSiteCopy: () => this.#siteRootKey?.recheck(),
    });
    this.#watch.start();
    await Promise.race([first, pause(START_WAIT_MS)]);
  }

  /** A `SealProbe`. It bypasses the metered seals, since an old snapshot says nothing about their health. */
  async probe(wrappedRootKey: Uint8Array): Promise<string | undefined> {
    if (!this.seal) return undefined;
    const seals = new SealSet(
      this.#members.map(({ opened }) => opened),
      pause,
    );
    const outcome = await seals.unwrap(wrappedRootKey, "root-key");
    if (outcome.kind !== "unwrapped") return describeUnwrapFailure(outcome);
    outcome.secret.wipe();
    return undefined;
  }

  /** Called after the state got another root key, which the seal may be able to open. */
  unsealAgain(): void {
    void this.#unsealer?.start();
  }

  /**
   * SIGHUP: applies new credentials, reads files again, and adds, removes or reorders seals. A seal
   * migration requires a restart.
   * @param mayChangeMembers false if `config` is an earlier one, whose list of seals may have been rejected
   */
  async reload(config: ConfiguredSeals, mayChangeMembers: boolean): Promise<ReloadOutcome> {
    const { logger } = this.#options;
    const { seals: configured } = config;
    if (this.#needsRestartFor(config)) return "needsRestart";
    let outcome: ReloadOutcome = "rejected";
    const kept = configured.map((seal) => this.#members.find((member) => member.isFor(seal)));
    try {
      // First, so that the check uses the settings that a restart would use.
      for (const [at, { options }] of configured.entries()) kept[at]?.reload(options);
      if (!mayChangeMembers) return outcome;
      const rejection = await this.#whyNotUnsealableBy(kept.filter((member) => member !== undefined));
      if (rejection) logger.error(`the seals were not changed: ${rejection}`);
      else {
        const members = configured.map(
          async (seal, at) => kept[at] ?? this.#memberOf(await openSeal(seal, logger)),
        );
        this.#replace(await Promise.all(members));
        outcome = "applied";
      }
    } catch (error) {
      logger.error("the seals were not changed", { reason: (error as Error).message });
    } finally {
      this.#watch?.check();
    }
    return outcome;
  }

  async close(): Promise<void> {
    // Not awaited yet: a running check lasts until the seal is closed.
    const watchStopped = this.#watch?.stop();
    await this.migration.stop();
    await this.seal?.close();
    await this.#previous?.close();
    await this.#unsealer?.stop();
    await watchStopped;
    await this.#siteRootKey?.stop();
  }

  #memberOf(opened: OpenedSeal): NodeSealMember {
    return new NodeSealMember(opened, { ...this.#options, isAlone: () => this.#members.length === 1 });
  }

  /** A restart can replace all seals only before initialization, or if one of them remains as disabled. */
  #needsRestartFor({ seals, formerSeals }: ConfiguredSeals): boolean {
    if (!this.seal) return true;
    if (this.#members.some((member) => seals.some((seal) => member.isFor(seal)))) return false;
    const { store, site } = this.#options;
    const isMigration = formerSeals.some(({ options }) =>
      this.#members.some(({ seal }) => seal.type === options.type),
    );
    return isMigration || wrappedRootKeys(store, site).length === 0;
  }

  /** Decides by decrypting, because another site's seal can have the same name and type. */
  async #whyNotUnsealableBy(members: readonly NodeSealMember[]): Promise<string | undefined> {
    if (members.length === this.#members.length) return undefined;
    if (members.length === 0) return NOT_WRAPPED;
    const { store, site } = this.#options;
    const rootKeys = wrappedRootKeys(store, site);
    if (rootKeys.length === 0) return undefined;
    const outcome = await openRootKey(new SealSet(members, pause), store, rootKeys);
    if (outcome.kind === "unreachable") return `none of the remaining seals is available: ${outcome.reason}`;
    if (outcome.kind !== "unwrapped") return NOT_WRAPPED;
    outcome.secret.wipe();
    return undefined;
  }

  #replace(members: readonly NodeSealMember[]): void {
    const gone = this.#members.filter((member) => !members.includes(member));
    const names = members.map(({ name }) => name).join(", ");
    if (names !== this.#members.map(({ name }) => name).join(", ")) {
      this.#options.logger.info("the seals were changed", { seals: names });
    }
    this.#members = members;
    this.seal?.replace(members);
    this.#siteRootKey?.noteReload({ hasRemovedSeal: gone.length > 0 });
    for (const { seal } of gone) void seal.close();
  }
}

/** A pipe can be read only once. */
function hasKeyFiles({ options }: NamedSeal): boolean {
  if (options.type !== "static") return false;
  const paths = pathsOf([options.current.key, options.previous?.key]);
  return (
    paths.length > 0 && paths.every((path) => statSync(path, { throwIfNoEntry: false })?.isFile() ?? true)
  );
}

interface MemberOptions {
  readonly meter: Meter;
  readonly logger: Logger;
  /** Whether the node has no other seal. */
  readonly isAlone: () => boolean;
}

/** One of the seals, with its metrics. Logs when it becomes unavailable, and when it is available again. */
class NodeSealMember implements SealMember {
  readonly name: string;
  readonly seal: MeteredSeal;
  readonly opened: OpenedSeal;

  constructor(opened: OpenedSeal, { meter, logger, isAlone }: MemberOptions) {
    this.name = opened.name;
    this.opened = opened;
    this.seal = new MeteredSeal(opened.seal, {
      name: opened.name,
      meter,
      clock: systemClock,
      onHealth: (health) => {
        const seal = this.name;
        // The health of a single seal is logged by the watch over all seals.
        if (isAlone()) return;
        if (health.healthy) logger.info("a seal is available again", { seal });
        else logger.warn("a seal is not available", { seal, reason: health.reason });
      },
    });
  }

  isFor({ name, options }: NamedSeal): boolean {
    return name === this.name && options.type === this.seal.type;
  }

  reload(options: SealOptions): void {
    this.opened.reload(options);
  }

  gauges(labels: Labels, startFault: string | undefined): GaugeReading[] {
    const ttl = this.opened.tokenTtlSeconds();
    const healthy = gauge("coffer.seal_healthy", Number(this.seal.isHealthy && !startFault), labels);
    if (ttl === undefined) return [healthy];
    return [healthy, gauge("coffer.seal_token_ttl_seconds", ttl, labels)];
  }
}
