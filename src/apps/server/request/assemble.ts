// Assembles the core on one request thread.

import type { ControlGroups } from "#core/control-groups/control-groups.ts";
import { isRotatingLeased } from "#core/effects/credential-work.ts";
import { LeavingMembers } from "#core/identity/group-members.ts";
import { Identity } from "#core/identity/identity.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { mountAliases } from "#core/identity/mount-aliases.ts";
import type { OidcOptions } from "#core/identity/oidc/token-paths.ts";
import { Jobs } from "#core/jobs/jobs.ts";
import { Lockout } from "#core/lockout/lockout.ts";
import { StoredLocks } from "#core/lockout/stored-locks.ts";
import { ManagedKeys } from "#core/managed-keys/managed-keys.ts";
import { NO_AUDIT } from "#core/model/audit-log.ts";
import { EngineCatalog } from "#core/model/engine-catalog.ts";
import type { ExternalCallRunner } from "#core/model/external-work.ts";
import type { Route } from "#core/model/route.ts";
import { MountMove } from "#core/mounts/mount-move.ts";
import { MountRemoval } from "#core/mounts/mount-removal.ts";
import { MountUpgrade } from "#core/mounts/mount-upgrade.ts";
import { Mounts } from "#core/mounts/mounts.ts";
import {
  inItsNamespace,
  locate,
  type RequestedPlace,
  requireUnlocked,
} from "#core/mounts/namespaces/locate.ts";
import { NamespaceRemoval } from "#core/mounts/namespaces/namespace-removal.ts";
import { PluginRegistry } from "#core/mounts/plugins/plugin-registry.ts";
import { pluginVersion } from "#core/mounts/plugins/registration.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import { LoginRenewals } from "#core/pipeline/login-renewals.ts";
import { Pipeline } from "#core/pipeline/pipeline.ts";
import { requireSpace, spaceForWrites } from "#core/pipeline/space-for-writes.ts";
import { PasswordPolicies } from "#core/policies/passwords/password-policies.ts";
import { Policies } from "#core/policies/policies.ts";
import { quotasOfMounts } from "#core/quotas/mount-quotas.ts";
import { RateLimits } from "#core/quotas/rate-limits.ts";
import { RequestCounters } from "#core/quotas/request-counters.ts";
import { NodeRoutes, systemEngine } from "#core/router/node-routes.ts";
import { Router } from "#core/router/router.ts";
import { applyProgressOf } from "#core/state/consistent-reads.ts";
import { type MountEntry, storedAt } from "#core/state/mount-entry.ts";
import { partWriter } from "#core/state/part-writer.ts";
import { isPaused } from "#core/state/pause-record.ts";
import { TokenIdHasher } from "#core/tokens/token-id-hasher.ts";
import { Tokens, tokenEngine } from "#core/tokens/tokens.ts";
import { ResponseWrapping } from "#core/wrapping/response-wrapping.ts";
import { WrappingJwt } from "#core/wrapping/wrapping-jwt.ts";
import type { WrappingPathOptions } from "#core/wrapping/wrapping-paths.ts";
import { writeResponse } from "#http-api/write-response.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { EarlierDelegators } from "#migrations/state/earlier-delegators.ts";
import type { PluginPort } from "#plugins/mount/plugin-port.ts";
import type { DatabasePrograms } from "#sdk/logical/database-programs.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { storageKey } from "#storage/key-areas.ts";
import { timeForExpiry } from "#storage/shared/log-time.ts";
import { ENGINES } from "../engines/engine-list.ts";
import { pluginEngines } from "../engines/load-engine.ts";
import { allowedEntryBytes } from "../links/proposal-channel.ts";
import { createControlGroups } from "./control-group-wiring.ts";
import { createEffectServices } from "./effect-services.ts";
import { hasIdentityKey, type IdentityTokens, identityTokens } from "./identity-tokens.ts";
import { listenProblem } from "./kmip/node-ports.ts";
import { mountCode, withMountCode } from "./mount-code.ts";
import { cloudIdentityIn, ownCloudIdentity } from "./own-cloud-identity.ts";
import { lastCleanup } from "./plugins/last-cleanup.ts";
import type { AssembleOptions, ServerServices, SystemPathServices } from "./server-services.ts";
import { systemPaths } from "./system-paths.ts";

export function assemble(options: AssembleOptions): ServerServices {
  const { thread } = options;
  const { cache, store, barrier, logger, logTimeMs } = thread;
  const catalog = new EngineCatalog();
  const policies = new Policies({ cache, store, barrier, logger: logger.named("policy"), logTimeMs });
  const mounts = createMounts(thread, catalog);
  const passwords = new PasswordPolicies({ cache, random: secureRandom });
  const copyReason = (): string | undefined => effectServices.effectsOwner.copyReason();
  const managedKeys = new ManagedKeys({ ...thread, copyReason });
  const plugins = new PluginRegistry({ cache, programs: options.plugins, copyReason });
  const databases = databasePrograms(plugins, options.plugins);
  const router = new Router({
    cache,
    catalog,
    contextOf: (entry) =>
      mountContext({ ...options, mounts, passwords, databases, tokensOf, managedKeys }, entry),
  });
  const jobs = new Jobs({ ...thread, isPaused: () => isPaused(thread) });
  const idHasher = new TokenIdHasher(cache);
  const identity = createIdentity(options, mounts, idHasher);
  const tokensOf = identityTokens(thread, oidcOptions(options, identity));
  const routing = { mounts, router, jobs };
  const measuring = (externalCalls: ExternalCallRunner) =>
    options.telemetry.instruments.externalCalls(externalCalls);
  const clusterId = () => options.members.ids?.clusterId;
  const lastFailover = () => options.members.ids?.replaced?.at(-1);
  const effectServices = createEffectServices(thread, { ...routing, clusterId, lastFailover, measuring });
  const tokenParts = { policies, effectServices, ...routing, idHasher, identities: identity };
  const tokens = createTokens(options, tokenParts);
  const controlGroups = createControlGroups({ cache, logTimeMs, tokens, identity, pipeline: () => pipeline });
  const parts = {
    ...routing,
    ...mountJobs({ mounts, jobs, tokens, identity, effectServices }, options),
    policies,
    identity,
    tokens,
    effectServices,
    controlGroups,
    wrapping: createWrapping(tokens, controlGroups, options),
    leavingMembers: new LeavingMembers(identity),
    lockout: createLockout(thread, idHasher),
    plugins,
    managedKeys,
    identityTokens: tokensOf,
  };
  const system = systemEngine(systemPaths(options, parts));
  const builtIn = [system, tokenEngine(tokens), identityEngine({ ...oidcOptions(options, identity), jobs })];
  catalog.add([...builtIn, ...[...ENGINES, ...pluginEngines(options.plugins)].map(withMountCode)]);
  const nodeRoutes = new NodeRoutes(system);
  const paths = declaredPaths(thread, router, system.paths);
  const pipeline: Pipeline = createPipeline(options, parts, nodeRoutes);
  return { ...parts, nodeRoutes, paths, pipeline };
}

function createMounts(thread: CoreResources, catalog: EngineCatalog): Mounts {
  return new Mounts({
    ...thread,
    catalog,
    pathUsers: quotasOfMounts,
    hasIdentityKey: (...key) => hasIdentityKey(thread, ...key),
  });
}

function createIdentity(
  { thread: { cache, clock, pause, outbound }, data }: AssembleOptions,
  mounts: Mounts,
  idHasher: TokenIdHasher,
): Identity {
  return new Identity({
    cache,
    hashText: (text) => idHasher.nameOf(text),
    mountOf: (...of) => mounts.byAccessor(...of),
    authMounts: (...of) => mounts.list(...of, "auth"),
    wallMs: () => clock.wallMs(),
    egress: new MountEgress({ proxy: PROXY, ...outbound }),
    pause,
    maxWriteBytes: allowedEntryBytes(data.maxEntryBytes, MAX_EXTRA_BYTES),
  });
}

function oidcOptions({ thread, node }: AssembleOptions, identity: Identity): OidcOptions {
  const { keyWork, barrier } = thread;
  return { identity, keyWork, barrier, apiAddress: () => node.facts.apiAddress };
}

function createLockout(thread: CoreResources, idHasher: TokenIdHasher): Lockout {
  return new Lockout({
    ...thread,
    counters: thread.loginFailures,
    locks: new StoredLocks({ ...thread, hashText: (text) => idHasher.nameOf(text) }),
    defaults: thread.lockouts,
    logger: thread.logger.named("lockout"),
  });
}

type MountJobNeeds = "mounts" | "jobs" | "tokens" | "identity" | "effectServices";

function mountJobs(
  { mounts, jobs, tokens, identity, effectServices: { leases } }: Pick<ServerServices, MountJobNeeds>,
  { thread, plugins }: AssembleOptions,
): Pick<ServerServices, "removal" | "move" | "upgrade" | "namespaceRemoval"> {
  const logger = thread.logger.named("mounts");
  const removal = new MountRemoval({
    logger,
    mounts,
    jobs,
    dependents: [tokens.mountLogins],
    belongings: [mountAliases(identity)],
    leases,
    isRotating: (transaction, entry) =>
      isRotatingLeased(transaction, entry, mounts.engineOfMount(entry)?.credentials),
    cleanUp: lastCleanup(thread, plugins),
    leaderTerm: () => thread.status.openLeaderTerm,
    sealEpoch: () => thread.barrier.epoch,
  });
  const move = new MountMove({ mounts, jobs, removal, leases, logger });
  const revokeTokens = tokens.revokeSomeOf.bind(tokens);
  const namespaceRemoval = new NamespaceRemoval({ mounts, removal, jobs, leases, revokeTokens });
  return { removal, move, upgrade: new MountUpgrade(mounts, jobs), namespaceRemoval };
}

function findMounted(
  { barrier, cache }: CoreResources,
  router: Router,
  requested: RequestedPlace,
): Route | undefined {
  if (barrier.isSealed) return undefined;
  cache.refresh();
  const place = locate(cache, requested);
  return place && router.find(place.namespace, place.path);
}

const PROXY = proxyOfEnvironment(process.env);

function declaredPaths(
  thread: CoreResources,
  router: Router,
  system: readonly AnyPath<unknown>[],
): DeclaredPaths {
  const findRoute = (requested: RequestedPlace) => findMounted(thread, router, requested);
  const rawBodies = ENGINES.flatMap((engine) => engine.rawBodies ?? []);
  return new DeclaredPaths({ system, rawBodies, findRoute });
}

interface ContextSources {
  data: AssembleOptions["data"];
  thread: CoreResources;
  mounts: Mounts;
  passwords: PasswordPolicies;
  databases: DatabasePrograms;
  tokensOf: IdentityTokens;
  managedKeys: ManagedKeys;
}

function databasePrograms(plugins: PluginRegistry, port: PluginPort): DatabasePrograms {
  return {
    isRegistered: (name, version) =>
      plugins.inUse({ type: "database", name, version: pluginVersion(version) }) !== undefined,
    call: (asked) => port.callDatabase(asked),
  };
}

function mountContext(
  { data, thread, mounts, passwords, databases, tokensOf, managedKeys }: ContextSources,
  entry: MountEntry,
): MountContext {
  const egress = new MountEgress({ proxy: PROXY, ...thread.outbound });
  const { pause, clock } = thread;
  const { namespace } = storedAt(entry);
  const wallMs = () => clock.wallMs();
  return {
    type: entry.type,
    uuid: entry.uuid,
    accessor: entry.accessor,
    namespace,
    namespacePath: entry.namespacePath ?? "",
    path: entry.path,
    options: entry.options ?? {},
    limits: mounts.limitsOf(entry),
    specialPaths: entry.plugin?.paths,
    random: secureRandom,
    wallMs,
    pause,
    logger: thread.logger.named(`mount.${entry.accessor}`),
    passwords: thread.passwords,
    makePassword: (policy) => passwords.makePassword(namespace, policy),
    egress,
    ownIdentity: cloudIdentityIn(namespace, ownCloudIdentity({ egress, pause, wallMs })),
    identityToken: (wanted) => tokensOf(entry, wanted),
    otherListeners: async () => {
      const { otherListeners } = await mountCode.kmip();
      return await otherListeners({ thread, mounts, namespacePorts: data.kmipNamespacePorts }, entry);
    },
    listenProblem: (address) => listenProblem(data, entry, address),
    managedKey: (reference) => managedKeys.find(entry, reference),
    databases,
    commitPart: partWriter(
      { ...thread, namespace, requireRoom: () => requireSpace(spaceForWrites(thread.status, data), "data") },
      entry,
    ),
    keyWork: thread.keyWork,
    countUncheckedRenewal: thread.countUncheckedRenewal,
  };
}

interface TokenInput
  extends Pick<ServerServices, "policies" | "mounts" | "router" | "jobs" | "effectServices"> {
  idHasher: TokenIdHasher;
  identities: Identity;
}

function createTokens({ thread }: AssembleOptions, input: TokenInput): Tokens {
  const { mounts, router, effectServices, ...parts } = input;
  const { cache, store, status, barrier, transactor, logger, logTimeMs } = thread;
  return new Tokens({
    earlierDelegators: (delegating) => new EarlierDelegators(delegating),
    cache,
    store,
    status,
    logTimeMs,
    barrier,
    transactor,
    logger: logger.named("token"),
    ...parts,
    mounts,
    leases: [effectServices.leases],
    logins: new LoginRenewals({
      cache,
      pathOfAccessor: (...of) => mounts.pathOfAccessor(...of),
      findMount: (...at) => router.findMount(...at),
      limitsOf: (entry) => mounts.limitsOf(entry),
      credentials: (...of) => effectServices.effects.credentials(...of),
    }),
    graceFromMs: (...of) => effectServices.effectsOwner.graceFromMs(...of),
    cubbyholes: {
      of({ cubbyholeId, namespace }) {
        const mount = mounts.at(namespace, "cubbyhole/");
        return mount && storageKey("logical", namespace, `${mount.uuid}/${cubbyholeId}/`);
      },
    },
  });
}

function createWrapping(
  { forWrapping: tokens }: Tokens,
  controlGroups: ControlGroups,
  { node, data }: AssembleOptions,
): WrappingPathOptions {
  const jwt = new WrappingJwt(() => node.facts.apiAddress);
  const { maxEntryBytes } = data;
  return {
    tokens,
    jwt,
    release: (...held) => controlGroups.release(...held),
    wrapping: new ResponseWrapping({ tokens, jwt, maxEntryBytes, write: writeResponse }),
  };
}

function createPipeline(
  { data, thread, audit, isAudited = true, telemetry, lastUses, loadedSnapshots }: AssembleOptions,
  { tokens, router, wrapping, controlGroups, effectServices, lockout }: SystemPathServices,
  nodeRoutes: NodeRoutes,
): Pipeline {
  const { instruments } = telemetry;
  return new Pipeline({
    ...thread,
    logTimeMs: () => timeForExpiry(thread.logTimeMs(), thread.status, thread.clock),
    tokens: instruments.tokens(tokens),
    wrapping: wrapping.wrapping,
    controlGroups,
    leases: effectServices.leases,
    effects: effectServices.effects,
    lockout,
    meter: instruments.requests,
    clients: telemetry.clients,
    ...(lastUses && { uses: lastUses }),
    rateLimits: new RateLimits({
      ...thread,
      tokens,
      counters: new RequestCounters(thread.memory.requestCounters),
    }),
    audit: isAudited ? audit : NO_AUDIT,
    spaceForWrites: () => spaceForWrites(thread.status, data),
    isPaused: () => isPaused(thread),
    isSealed: () => thread.barrier.isSealed,
    locate: (request) => inItsNamespace(thread.cache, request),
    requireUnlocked: (namespacePath) => requireUnlocked(thread.cache, namespacePath),
    ...applyProgressOf(thread.status),
    hasDrSecondary: () => thread.status.get("otherSites") === 1,
    findNodeRoute: (path) => nodeRoutes.find(path),
    findRoute: (namespace, path) => nodeRoutes.find(path) ?? router.find(namespace, path),
    snapshots: loadedSnapshots,
  });
}
