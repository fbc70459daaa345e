// One request thread with the real cache, barrier, router, services, proposer and pipeline. Several threads of one
// node see each other's writes as in production: through the store and the ring of changed keys.

import { createControlGroups } from "#apps/server/request/control-group-wiring.ts";
import { createEffectServices, type EffectServices } from "#apps/server/request/effect-services.ts";
import { Barrier } from "#core/barrier/barrier.ts";
import { ConnectionSlots } from "#core/effects/connection-slots.ts";
import { isRotatingLeased } from "#core/effects/credential-work.ts";
import { LeavingMembers } from "#core/identity/group-members.ts";
import { Identity } from "#core/identity/identity.ts";
import { type IdentityEngineOptions, identityEngine } from "#core/identity/identity-engine.ts";
import { expiredWaitingLogins } from "#core/identity/mfa/waiting-login.ts";
import { EngineTasks } from "#core/jobs/engine-tasks.ts";
import { ExpiryWork } from "#core/jobs/expiry-work.ts";
import { JobWork } from "#core/jobs/job-work.ts";
import { Jobs } from "#core/jobs/jobs.ts";
import { MountJobs } from "#core/jobs/mount-jobs.ts";
import { WorkRunner } from "#core/jobs/work-runner.ts";
import { Lockout } from "#core/lockout/lockout.ts";
import { DEFAULT_LOCKOUT } from "#core/lockout/lockout-rule.ts";
import { expiredLocks, StoredLocks } from "#core/lockout/stored-locks.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import { EngineCatalog } from "#core/model/engine-catalog.ts";
import type { TokenLeaseRevoker } from "#core/model/lease.ts";
import type { DataSource } from "#core/model/route.ts";
import { MountMove } from "#core/mounts/mount-move.ts";
import { MountRemoval } from "#core/mounts/mount-removal.ts";
import { Mounts } from "#core/mounts/mounts.ts";
import { inItsNamespace, requireUnlocked } from "#core/mounts/namespaces/locate.ts";
import { NamespaceRemoval } from "#core/mounts/namespaces/namespace-removal.ts";
import { LoginRenewals } from "#core/pipeline/login-renewals.ts";
import { Pipeline } from "#core/pipeline/pipeline.ts";
import { requireSpace, type SpaceForWrites } from "#core/pipeline/space-for-writes.ts";
import { PasswordPolicies } from "#core/policies/passwords/password-policies.ts";
import { Policies } from "#core/policies/policies.ts";
import { quotasOfMounts } from "#core/quotas/mount-quotas.ts";
import { RateLimits } from "#core/quotas/rate-limits.ts";
import { RequestCounters } from "#core/quotas/request-counters.ts";
import type { NodeRoutes } from "#core/router/node-routes.ts";
import { Router } from "#core/router/router.ts";
import { applyProgressOf } from "#core/state/consistent-reads.ts";
import type { JobKind } from "#core/state/job-record.ts";
import type { LeaderTask } from "#core/state/leader-task.ts";
import { type MountEntry, storedAt } from "#core/state/mount-entry.ts";
import { partWriter } from "#core/state/part-writer.ts";
import { isPaused } from "#core/state/pause-record.ts";
import { Proposer } from "#core/state/proposer.ts";
import { StateCache } from "#core/state/state-cache.ts";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { Transactor } from "#core/state/transactor.ts";
import { TokenIdHasher } from "#core/tokens/token-id-hasher.ts";
import { Tokens, tokenEngine } from "#core/tokens/tokens.ts";
import { ResponseWrapping } from "#core/wrapping/response-wrapping.ts";
import { WrappingJwt } from "#core/wrapping/wrapping-jwt.ts";
import { writeResponse } from "#http-api/write-response.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { EarlierDelegators } from "#migrations/state/earlier-delegators.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { KeyWork, MountContext } from "#sdk/logical/mount-context.ts";
import { storageKey } from "#storage/key-areas.ts";
import { ChangeRingReader } from "#storage/shared/change-ring.ts";
import { keyWorkOf } from "./key-work.ts";
import { plainPasswords } from "./plain-passwords.ts";
import type { SimplePolicies } from "./simple-policies.ts";
import type { TestNode } from "./test-node.ts";

export interface ThreadOptions {
  engines: readonly AnyEngine[];
  policies: SimplePolicies;
  /** Real policies decide, which the test has stored. */
  hasStoredPolicies: boolean;
  audit: AuditLog;
  leases: readonly TokenLeaseRevoker[];
  /** Mounts reach nothing outside, unless the test names its own fakes. */
  egress: () => Egress;
  /** Default: the server has none. */
  ownIdentity: MountContext["ownIdentity"];
  identityToken: MountContext["identityToken"];
}

export const noAudit: AuditLog = { isEnabled: false, request: () => {}, response: () => {} };
const SYSTEM_LIMITS = { defaultTtlSeconds: 2_764_800, maxTtlSeconds: 2_764_800 };

export class TestThread {
  /** Loaded snapshots by ID. */
  readonly snapshots = new Map<string, DataSource>();
  readonly cache: StateCache;
  readonly barrier: Barrier;
  readonly idHasher: TokenIdHasher;
  readonly transactor: Transactor;
  readonly jobs: Jobs;
  readonly mounts: Mounts;
  readonly identity: Identity;
  readonly tokens: Tokens;
  readonly router: Router;
  readonly wrapping: ResponseWrapping;
  readonly controlGroups: ReturnType<typeof createControlGroups>;
  readonly wrappingJwt = new WrappingJwt(() => "https://coffer.test:8200");
  readonly effectServices: EffectServices;
  readonly lockout: Lockout;
  readonly removal: MountRemoval;
  readonly move: MountMove;
  readonly namespaceRemoval: NamespaceRemoval;
  readonly pipeline: Pipeline;
  /** Tasks of a leader, which tests start where they need them. */
  readonly runner: LeaderTask;
  readonly sweeper: LeaderTask;
  readonly engineTasks: LeaderTask;
  /** Work on other servers. */
  readonly egressTask: LeaderTask;
  /** The paths that this node serves while it is sealed, or for an unknown namespace. */
  nodeRoutes: NodeRoutes | undefined;
  space: SpaceForWrites = { level: "ample", fullDisk: "" };
  readonly #node: TestNode;
  readonly #options: ThreadOptions;
  readonly #proposer: Proposer;
  readonly #passwordPolicies: PasswordPolicies;
  readonly #keyWork: KeyWork;

  constructor(node: TestNode, options: ThreadOptions) {
    this.#node = node;
    this.#keyWork = keyWorkOf(node);
    this.#options = options;
    const { status, keys, clock, disk, consensus, logger } = node;
    const { store } = disk;
    const barrier = new Barrier({ keys, status, store });
    this.barrier = barrier;
    const cache = new StateCache({ store, status, barrier, ring: new ChangeRingReader(node.ring) });
    this.cache = cache;
    this.idHasher = new TokenIdHasher(cache);
    const monotonicMs = () => clock.monotonicMs();
    const logTimeMs = () => clock.logTimeMs();
    const proposer = new Proposer({ consensus, logger, nextId: () => node.nextId(), monotonicMs });
    this.#proposer = proposer;
    this.transactor = new Transactor({
      ...applyProgressOf(status),
      store,
      barrier,
      cache,
      proposer,
      logTimeMs,
    });
    const catalog = new EngineCatalog();
    this.mounts = new Mounts({
      cache,
      catalog,
      systemLimits: SYSTEM_LIMITS,
      pathUsers: quotasOfMounts,
    });
    this.#passwordPolicies = new PasswordPolicies({ cache, random: secureRandom });
    this.router = new Router({ cache, catalog, contextOf: (entry) => this.#contextOf(entry) });
    this.jobs = new Jobs({
      store,
      monotonicMs,
      pause: clock.pause,
      isPaused: () => isPaused({ status, store }),
    });
    this.identity = new Identity({
      cache,
      hashText: (text) => this.idHasher.nameOf(text),
      mountOf: (...of) => this.mounts.byAccessor(...of),
      authMounts: (...of) => this.mounts.list(...of, "auth"),
      wallMs: () => clock.wallMs(),
      egress: options.egress(),
      pause: clock.pause,
      maxWriteBytes: 4 * 1024 * 1024,
    });
    this.effectServices = this.#makeEgress();
    this.tokens = this.#makeTokens();
    const builtIn = [tokenEngine(this.tokens), identityEngine(this.#identityOptions())];
    catalog.add([...builtIn, ...options.engines]);
    const { transactor, tokens, effectServices, mounts, jobs } = this;
    const { leases } = effectServices;
    this.removal = new MountRemoval({
      logger,
      sealEpoch: () => status.get("sealEpoch"),
      leaderTerm: () => status.openLeaderTerm,
      mounts,
      jobs,
      leases,
      dependents: [tokens.mountLogins],
      belongings: [],
      isRotating: (transaction, entry) =>
        isRotatingLeased(transaction, entry, mounts.engineOfMount(entry)?.credentials),
    });
    this.move = new MountMove({ mounts, jobs, removal: this.removal, leases, logger });
    this.namespaceRemoval = new NamespaceRemoval({
      mounts,
      jobs,
      removal: this.removal,
      leases,
      revokeTokens: (...of) => tokens.revokeSomeOf(...of),
    });
    const common = { store, cache, status, transactor, logger, monotonicMs, logTimeMs, pause: clock.pause };
    this.egressTask = new WorkRunner(common, effectServices.queues);
    this.runner = new WorkRunner(
      common,
      new JobWork({
        ...common,
        kinds: [
          ...tokens.jobKinds,
          ...leases.jobKinds,
          this.removal as JobKind,
          this.move as JobKind,
          this.namespaceRemoval as JobKind,
          new LeavingMembers(this.identity) as JobKind,
          new MountJobs({
            cache,
            byAccessor: (...of) => mounts.byAccessor(...of),
            findMount: (...at) => this.router.findMount(...at),
          }) as JobKind,
        ],
      }),
    );
    this.sweeper = new WorkRunner(
      common,
      new ExpiryWork({
        ...common,
        handlers: [tokens.expiry, leases, expiredWaitingLogins, expiredLocks],
      }),
    );
    this.engineTasks = new WorkRunner(
      common,
      new EngineTasks({
        ...common,
        mounts: {
          list: (...of) => this.mounts.whoseEngine(...of),
          engineOf: (entry) => this.mounts.engineOfMount(entry),
          find: (...at) => this.router.findMount(...at),
        },
      }),
    );
    this.wrapping = new ResponseWrapping({
      tokens: tokens.forWrapping,
      jwt: this.wrappingJwt,
      maxEntryBytes: 1024 * 1024,
      write: writeResponse,
    });
    this.lockout = new Lockout({
      ...common,
      counters: node.loginFailures,
      locks: new StoredLocks({ ...common, barrier, hashText: (text) => this.idHasher.nameOf(text) }),
      defaults: Object.fromEntries(options.engines.map(({ type }) => [type, DEFAULT_LOCKOUT])),
    });
    this.controlGroups = createControlGroups({
      ...common,
      tokens,
      identity: this.identity,
      pipeline: () => this.pipeline,
    });
    this.pipeline = this.#makePipeline();
  }

  #makeEgress(): EffectServices {
    const { clock, disk, status, logger, clusterId } = this.#node;
    const { cache, barrier, transactor, mounts, router, jobs } = this;
    return createEffectServices(
      {
        store: disk.store,
        barrier,
        cache,
        status,
        transactor,
        logger,
        pause: clock.pause,
        memory: { connectionSlots: ConnectionSlots.memory() },
        clock,
        logTimeMs: () => clock.logTimeMs(),
        monotonicMs: () => clock.monotonicMs(),
      },
      { mounts, router, jobs, clusterId: () => clusterId, lastFailover: () => disk.lastFailover },
    );
  }

  #makeTokens(): Tokens {
    const { logger, disk, clock } = this.#node;
    const { cache, mounts, router } = this;
    return new Tokens({
      earlierDelegators: (delegating) => new EarlierDelegators(delegating),
      cache,
      status: this.#node.status,
      store: disk.store,
      logTimeMs: () => clock.logTimeMs(),
      barrier: this.barrier,
      idHasher: this.idHasher,
      transactor: this.transactor,
      jobs: this.jobs,
      logger,
      policies: this.#options.hasStoredPolicies ? this.storedPolicies() : this.#options.policies,
      identities: this.identity,
      mounts,
      logins: new LoginRenewals({
        cache,
        pathOfAccessor: (...of) => mounts.pathOfAccessor(...of),
        findMount: (...at) => router.findMount(...at),
        limitsOf: (entry) => mounts.limitsOf(entry),
        credentials: (...of) => this.effectServices.effects.credentials(...of),
      }),
      cubbyholes: { of: (token) => this.#cubbyholePrefix(token) },
      leases: [this.effectServices.leases, ...this.#options.leases],
      graceFromMs: (...of) => this.effectServices.effectsOwner.graceFromMs(...of),
    });
  }

  #identityOptions(): IdentityEngineOptions {
    const { identity, jobs, barrier } = this;
    const apiAddress = () => "https://coffer.test:8200";
    return { identity, jobs, barrier, keyWork: this.#keyWork, apiAddress };
  }

  storedPolicies(): Policies {
    const { clock, disk, logger } = this.#node;
    const { cache, barrier } = this;
    return new Policies({ cache, barrier, logger, store: disk.store, logTimeMs: () => clock.logTimeMs() });
  }

  #cubbyholePrefix({ cubbyholeId, namespace }: TokenEntry): string | undefined {
    const mount = this.mounts.at(namespace, "cubbyhole/");
    return mount && storageKey("logical", namespace, `${mount.uuid}/${cubbyholeId}/`);
  }

  #makePipeline(): Pipeline {
    const { clock, logger, disk, status } = this.#node;
    return new Pipeline({
      cache: this.cache,
      store: disk.store,
      barrier: this.barrier,
      tokens: this.tokens,
      lockout: this.lockout,
      wrapping: this.wrapping,
      controlGroups: this.controlGroups,
      leases: this.effectServices.leases,
      effects: this.effectServices.effects,
      logger,
      logTimeMs: () => clock.logTimeMs(),
      findRoute: (namespace, path) => this.router.find(namespace, path),
      locate: (request) => inItsNamespace(this.cache, request),
      requireUnlocked: (namespacePath) => requireUnlocked(this.cache, namespacePath),
      audit: this.#options.audit,
      rateLimits: new RateLimits({
        store: disk.store,
        barrier: this.barrier,
        cache: this.cache,
        counters: new RequestCounters(this.#node.requestCounters),
        monotonicMs: () => clock.monotonicMs(),
        logTimeMs: () => clock.logTimeMs(),
        tokens: this.tokens,
      }),
      proposer: this.#proposer,
      findNodeRoute: (path) => this.nodeRoutes?.find(path),
      spaceForWrites: () => this.space,
      isPaused: () => isPaused({ status, store: disk.store }),
      isSealed: () => this.barrier.isSealed,
      ...applyProgressOf(status),
      hasDrSecondary: () => false,
      snapshots: {
        open: async (id) => this.snapshots.get(id) ?? throwInvalid(`there is no loaded snapshot ${id}`),
      },
    });
  }

  #contextOf(entry: MountEntry): MountContext {
    const { namespace } = storedAt(entry);
    return {
      type: entry.type,
      uuid: entry.uuid,
      accessor: entry.accessor,
      namespace,
      namespacePath: entry.namespacePath ?? "",
      path: entry.path,
      options: entry.options ?? {},
      limits: this.mounts.limitsOf(entry),
      random: secureRandom,
      wallMs: () => this.#node.clock.wallMs(),
      pause: this.#node.clock.pause,
      logger: this.#node.logger.named(`mount.${entry.accessor}`),
      keyWork: this.#keyWork,
      passwords: plainPasswords,
      makePassword: (policy) => this.#passwordPolicies.makePassword(namespace, policy),
      egress: this.#options.egress(),
      ownIdentity: this.#options.ownIdentity,
      ...(this.#options.identityToken && { identityToken: this.#options.identityToken }),
      commitPart: partWriter(
        {
          transactor: this.transactor,
          cache: this.cache,
          namespace,
          requireRoom: () => requireSpace(this.space, "data"),
        },
        entry,
      ),
    };
  }
}
