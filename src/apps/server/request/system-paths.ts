// The paths of `sys/`, each declared by the part of the core that it belongs to.

import { failoverPaths } from "#cluster/membership/paths/failover-paths.ts";
import { admissionPaths, joiningPaths } from "#cluster/membership/paths/join-paths.ts";
import { autopilotPaths, raftPaths, replicationPaths } from "#cluster/membership/paths/raft-paths.ts";
import { sitePaths } from "#cluster/membership/paths/site-paths.ts";
import { withoutSecrets } from "#core/activity/activity-event.ts";
import { type ActivityPathOptions, activityPath } from "#core/activity/activity-path.ts";
import type { ActivityPlace } from "#core/activity/activity-place.ts";
import {
  type AccessPaths,
  ENGINES_GRANTING_ACCESS,
  rightsPatterns,
} from "#core/activity/permission-paths.ts";
import { auditPaths } from "#core/audit/audit-paths.ts";
import { configurationPaths } from "#core/configuration/configuration-paths.ts";
import { controlGroupPaths, controlGroupSettingsPath } from "#core/control-groups/control-group-paths.ts";
import { credentialPaths } from "#core/effects/credential-paths.ts";
import { subscribePath } from "#core/events/subscribe-path.ts";
import { openApiPaths } from "#core/help/open-api-path.ts";
import { bookmarksPath } from "#core/identity/bookmarks-path.ts";
import { type Entity, shownName } from "#core/identity/entity.ts";
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import { validatePath } from "#core/identity/mfa/validate-path.ts";
import { pausePath } from "#core/jobs/pause-path.ts";
import { irrevocablePaths, releasePath } from "#core/leases/irrevocable-paths.ts";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { lockoutPaths } from "#core/lockout/lockout-paths.ts";
import { managedKeyPaths } from "#core/managed-keys/managed-key-paths.ts";
import { folderSummaryPath } from "#core/mounts/folder-summary-path.ts";
import { inspectPaths } from "#core/mounts/inspect-paths.ts";
import { mountPaths } from "#core/mounts/mount-paths.ts";
import { locate, placeBelow } from "#core/mounts/namespaces/locate.ts";
import { namespacePaths } from "#core/mounts/namespaces/namespace-paths.ts";
import { pluginCatalogPaths } from "#core/mounts/plugins/catalog-paths.ts";
import { pinPaths } from "#core/mounts/plugins/pin-paths.ts";
import { pluginReloadPaths } from "#core/mounts/plugins/reload-paths.ts";
import { pluginRuntimePaths } from "#core/mounts/plugins/runtime-paths.ts";
import { remountPaths } from "#core/mounts/remount-paths.ts";
import { searchedNamesOf, secretNamesPath } from "#core/mounts/secret-names-path.ts";
import { shownMounts, uiMountsPaths } from "#core/mounts/ui-mounts-paths.ts";
import { pagePaths } from "#core/mounts/ui-paths.ts";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import { holderPaths } from "#core/policies/paths/holder-paths.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import { writeDefaultPolicy } from "#core/policies/policy-store.ts";
import { leaseQuotaPaths } from "#core/quotas/lease-quota-paths.ts";
import { quotaPaths } from "#core/quotas/quota-paths.ts";
import { scopeFinder } from "#core/quotas/scope-finder.ts";
import { EncryptionCounter } from "#core/sealing/encryption-counter.ts";
import { healthPaths } from "#core/sealing/health-paths.ts";
import { rekeyPaths } from "#core/sealing/quorum/rekey-paths.ts";
import { rootPaths } from "#core/sealing/quorum/root-paths.ts";
import { replacedKeysPath } from "#core/sealing/replaced-keys.ts";
import { rotationPaths } from "#core/sealing/rotation-paths.ts";
import { sealPaths } from "#core/sealing/seal-paths.ts";
import { siteRootKeyPath } from "#core/sealing/site-root-key.ts";
import { namespacesDownTo } from "#core/state/namespace-record.ts";
import { isPaused } from "#core/state/pause-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { lastUsesPath } from "#core/tokens/last-uses.ts";
import type { Tokens } from "#core/tokens/tokens.ts";
import { toolPaths } from "#core/tools/tool-paths.ts";
import { conditionsPath, publicConditions } from "#core/verification/conditions/conditions-path.ts";
import { verificationPaths } from "#core/verification/verification-paths.ts";
import { wrappingPaths } from "#core/wrapping/wrapping-paths.ts";
import { Secret } from "#lib/base/secret.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { ENGINES } from "../engines/engine-list.ts";
import { AccessLookup } from "./access-lookup.ts";
import { allClusterFacts } from "./conditions/cluster-facts.ts";
import { rotatedSecrets } from "./rotated-secrets.ts";
import type { AssembleOptions, SystemPathServices } from "./server-services.ts";

export function systemPaths(options: AssembleOptions, parts: SystemPathServices): AnyPath<unknown>[] {
  return [
    ...nodePaths(options, parts.tokens),
    ...ofAllNamespaces(transactional(namespacePathsOf(options, parts))),
    ...transactional(clusterWidePaths(options, parts)),
    lastUsesPath,
    siteRootKeyPath(options.thread.store),
    ...options.telemetry.systemPaths,
  ];
}

/** Marks paths whose handlers act only through their transaction, unless a path says otherwise. */
function transactional(paths: readonly AnyPath<unknown>[]): AnyPath<unknown>[] {
  // A new audit device gets a test entry before the commit.
  return paths.map((path) => ({ isTransactional: !path.enablesAudit, ...path }));
}

function clusterWidePaths(options: AssembleOptions, parts: SystemPathServices): AnyPath<unknown>[] {
  const { thread, audit, auditRules } = options;
  const { mounts } = parts;
  return [
    ...auditPaths(audit, {
      random: secureRandom,
      get allowsApiCreation() {
        return auditRules.allowsApiCreation;
      },
      get allowsPrefix() {
        return auditRules.allowsPrefix;
      },
      writesTestEntry: options.isAudited,
    }),
    releasePath(parts.effectServices.effectsOwner),
    pausePath(thread.status),
    ...verificationPaths(
      (transaction) => allClusterFacts({ ...options, effectServices: parts.effectServices }, transaction),
      () => thread.clock.wallMs(),
    ),
    ...configurationPaths(),
    ...quotaPathsOf(options, parts),
    controlGroupSettingsPath,
    ...pluginCatalogPaths(ENGINES, parts.plugins),
    ...pinPaths(parts.plugins),
    ...pluginReloadPaths({
      mounts,
      transactor: thread.transactor,
      start: (mount) => options.plugins.start(mount),
    }),
    ...pluginRuntimePaths(),
    ...inspectPaths(mounts, options.node.facts.isInspectable),
  ];
}

/** Below the timeouts of clients and load balancers. */
const RECOUNT_WAIT_MS = 20_000;

function quotaPathsOf(
  { thread, isAudited = true }: AssembleOptions,
  { router, jobs }: SystemPathServices,
): AnyPath<unknown>[] {
  const { cache } = thread;
  const findMount = scopeFinder({
    cache,
    locate: (path) => locate(cache, { path }),
    findMount: (...at) => router.findMount(...at),
  });
  return [
    ...quotaPaths(findMount),
    ...leaseQuotaPaths({
      findMount,
      // Only a staged core is unaudited, and its jobs start after the import.
      finished: (job) => jobs.finished(job, isAudited ? RECOUNT_WAIT_MS : 0),
    }),
  ];
}

/** The paths that exist in each namespace. */
function namespacePathsOf(options: AssembleOptions, parts: SystemPathServices): AnyPath<unknown>[] {
  const { thread } = options;
  const { mounts, removal, move, upgrade, tokens, policies, router } = parts;
  const placeOf = (request: Request, path: string) => placeBelow(thread.cache, request, path);
  return [
    ...mountPaths({
      logger: thread.logger,
      mounts,
      removal,
      upgrade,
      plugins: parts.plugins,
    }),
    ...remountPaths({ mounts, move, placeOf }),
    ...uiMountsPaths(mounts, {
      mountOf(request, path) {
        const place = placeOf(request, path);
        return { place, entry: router.findMount(place.namespace, place.path)?.entry };
      },
    }),
    ...openApiPathsOf(parts),
    ...namespacePaths({
      cache: thread.cache,
      mounts,
      removal: parts.namespaceRemoval,
      seedPolicies: writeDefaultPolicy,
    }),
    ...policyPaths(policies, { tokens: rightsOf(tokens), routeOf: routeOf(options, parts) }),
    ...passwordPolicyPaths(),
    ...managedKeyPaths(parts.managedKeys, mounts),
    ...leasePaths([parts.effectServices.leases, tokens.leases], () => isPaused(thread)),
    ...irrevocablePaths(parts.effectServices.leases),
    ...credentialPaths({
      mountOf: (...accessor) => mounts.byAccessor(...accessor),
      kindOf: (mount, kind) => mounts.engineOfMount(mount)?.credentials?.find(({ name }) => name === kind),
      others: (call) => rotatedSecrets({ mounts, store: thread.store }, call),
    }),
    ...lockoutPaths(parts.lockout, (...of) => mounts.byAccessor(...of) !== undefined),
    ...toolPaths(),
    subscribePath({
      lineage: () => options.members.ids?.lineageId ?? "",
      appliedIndex: () => thread.status.get("appliedIndex"),
    }),
    ...wrappingPaths(parts.wrapping),
    ...controlGroupPaths(parts.controlGroups),
    // An MFA service sends a push notification, or consumes a passcode.
    { ...validatePath(parts.identity, tokens), isTransactional: false },
    ...pagePaths(),
    secretNamesPath(mounts, thread.barrier),
    folderSummaryPath(mounts),
    bookmarksPath,
    ...holderPaths(policies, new AccessLookup(parts), routeOf(options, parts)),
    activityPath(activitySources(options, parts)),
  ];
}

function routeOf({ thread }: AssembleOptions, { router }: SystemPathServices) {
  return (request: Request, path: string) => {
    const place = placeBelow(thread.cache, request, path);
    return router.find(place.namespace, place.path);
  };
}

function openApiPathsOf({ mounts, router }: SystemPathServices): AnyPath<unknown>[] {
  return openApiPaths(async (call) => {
    const shown = await shownMounts(mounts, call);
    const open = await mapInSlices(shown, ({ entry }) =>
      router.findMount(call.request.namespace, entry.path),
    );
    return open.filter((mount) => mount !== undefined);
  });
}

function ofAllNamespaces(paths: readonly AnyPath<unknown>[]): AnyPath<unknown>[] {
  return paths.map((path) => ({ ...path, inNamespaces: true }));
}

/** About nodes, their seal and their cluster. */
function nodePaths(options: AssembleOptions, tokens: Tokens): AnyPath<unknown>[] {
  const { node, thread, membership } = options;
  const { quorum } = node;
  const { barrier, cache, transactor, memory } = thread;
  const encryptions = (term: number) => new EncryptionCounter(memory.encryptions).of(term);
  return [
    ...sealPaths(node),
    replacedKeysPath(thread.store, (wrappedRootKey) => node.probeSeal(wrappedRootKey)),
    ...healthPaths(node, () => publicConditions(options.conditions)),
    conditionsPath(options.conditions),
    ...transactional(rotationPaths({ barrier, cache, encryptions })),
    ...rekeyPaths(quorum),
    ...rootPaths({
      quorum,
      issueRootToken: async (origin) => {
        const made = await transactor.run((transaction) => tokens.issueRoot(transaction), origin);
        return Secret.ofText(made.result.clientToken);
      },
    }),
    ...joiningPaths(node),
    ...admissionPaths(membership),
    ...raftPaths(membership),
    ...sitePaths(membership.sites),
    ...failoverPaths({
      failover: options.failover,
      withoutSecrets,
      placeOf: (request, path) => placeBelow(thread.cache, request, path),
      requireKeys: (keys) => quorum.requireKeys({ keys }),
      wallMs: () => node.wallMs(),
    }),
    ...replicationPaths(membership),
    ...options.archivePaths,
    ...transactional(autopilotPaths(membership)),
  ];
}

function rightsOf(tokens: Tokens): Parameters<typeof policyPaths>[1]["tokens"] {
  return {
    byId: (token, transaction) => tokens.rightsById(token, transaction),
    byAccessor: (...of) => tokens.rightsByAccessor(...of),
    ofEntity: (...of) => tokens.rightsOfEntity(...of),
  };
}

function activitySources(
  { thread, activity }: Pick<AssembleOptions, "thread" | "activity">,
  { mounts, router, identity }: Pick<SystemPathServices, "mounts" | "router" | "identity">,
): ActivityPathOptions {
  /** Callers may belong to a namespace above. */
  const findEntity = (
    transaction: Transaction,
    namespacePath: string,
    find: (records: IdentityRecords) => Entity | undefined,
  ): Entity | undefined => {
    for (const { namespace } of namespacesDownTo(transaction, namespacePath).reverse()) {
      const entity = find(identity.records(transaction, namespace));
      if (entity) return entity;
    }
    return undefined;
  };
  return {
    search: (query) => activity.everywhere(query),
    placeOf(request, path): ActivityPlace {
      const { namespace, namespacePath, path: own } = placeBelow(thread.cache, request, path);
      const mount = router.findMount(namespace, own)?.entry;
      const name = mount && own.slice(mount.path.length);
      const others = mount && name ? (searchedNamesOf(mounts, mount)?.pathsOf?.(name) ?? []) : [];
      return { namespacePath, paths: [own, ...others.map((one) => `${mount?.path}${one}`)] };
    },
    async entitiesNamed(transaction, namespace, name) {
      const records = identity.records(transaction, namespace);
      const found = [records.entityByName(name)];
      for (const { uuid } of await mounts.list(transaction, namespace, "auth")) {
        const entity = records.entityByAlias(uuid, name);
        // Only by the name that events show, so that a search cannot confirm a role ID.
        if (entity && shownName(entity).toLowerCase() === name.toLowerCase()) found.push(entity);
      }
      return found.flatMap((entity) => entity?.id ?? []);
    },
    nameOfEntity(transaction, at, id) {
      const entity = findEntity(transaction, at, (records) => records.entities.byId(id));
      return entity && shownName(entity);
    },
    hasEntity: (transaction, at, id) => identity.records(transaction, at).entities.byId(id) !== undefined,
    rightsPaths: () => permissionPaths(mounts),
    wallMs: () => thread.clock.wallMs(),
  };
}

/** Loads every auth method, since the log also has entries of mounts that no longer exist. */
function permissionPaths(mounts: SystemPathServices["mounts"]): AccessPaths {
  const of = (kind: "auth" | "secret", type: string) =>
    rightsPatterns(mounts.engineOf(kind, type)?.paths ?? []);
  const methods = ENGINES.filter(({ kind }) => kind === "auth");
  const types = ["token", ...methods.flatMap(({ type, formerType = type }) => [type, formerType])];
  return {
    sys: of("secret", "system"),
    identity: of("secret", "identity"),
    ...Object.fromEntries(types.map((type) => [`auth/${type}`, of("auth", type)])),
    ...Object.fromEntries(ENGINES_GRANTING_ACCESS.map((type) => [`secret/${type}`, of("secret", type)])),
  };
}
