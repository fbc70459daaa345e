// The first segment of every key of replicated state: `<area>/<namespace id>/…`
// (docs/internals/storage-layout.md).
// Changes in announced areas are posted to every thread, so caches of their records stay current.

interface AreaRules {
  readonly announced: boolean;
  /** Belongs to the cluster itself, not to its data: in no snapshot archive, and unchanged by a restore. */
  readonly isOwn?: true;
}

const AREAS = {
  /** Seal configuration, root key, keyring, cluster name. */
  core: { announced: true },
  /** Raft members with their addresses and certificates; plain, since a sealed node replicates too. */
  member: { announced: true, isOwn: true },
  /** Proofs under the barrier that members' records are genuine. */
  "member-seal": { announced: true, isOwn: true },
  /** The DR primary site, and a planned move to another. */
  site: { announced: true, isOwn: true },
  /** A snapshot archive that is about to replace all other data, in pieces. */
  restore: { announced: false, isOwn: true },
  /** Namespaces by path. */
  namespace: { announced: true },
  /** Mount entries by path. */
  mount: { announced: true },
  /** Mount path by accessor. */
  "mount-accessor": { announced: false },
  /** Generation keys: one per invariant over a set, rewritten by each change of the set. */
  guard: { announced: true },
  policy: { announced: true },
  /** Plugins that serve as engines, auth methods or databases, and their pinned versions. */
  plugin: { announced: true },
  /** Keys in HSMs, by name and by ID. */
  "managed-key": { announced: true },
  audit: { announced: true },
  token: { announced: true },
  "token-accessor": { announced: false },
  "token-parent": { announced: false },
  /** Tokens by the auth mount whose login created them. */
  "token-login": { announced: false },
  "token-role": { announced: true },
  /** When tokens were used last. */
  "token-use": { announced: false },
  /** Entities and groups, which every request of their tokens depends on. */
  identity: { announced: true },
  /** Entities and groups by name and alias, and members by group. */
  "identity-index": { announced: false },
  /** Login MFA: settings, users' authenticators, and pending logins. */
  factor: { announced: false },
  /** Secrets that users have pinned or opened in the web UI, by entity. */
  bookmarks: { announced: false },
  /** Names that are locked out after failed logins, by mount. */
  lockout: { announced: false },
  /** Expiry times of tokens and leases: time, kind, id. */
  expiry: { announced: false },
  /** Leases by ID, which begins with the path that issued them. */
  lease: { announced: false },
  /** Leases by token, reserved accounts on external systems, irrevocable leases. */
  "lease-index": { announced: false },
  /** Work on external systems, and the passwords that are rotated there. */
  outside: { announced: false },
  /** The clients of each month. */
  client: { announced: false },
  /** Durable jobs: work longer than one entry. */
  job: { announced: true },
  /** Engines' records. */
  logical: { announced: false },
  /** Engines' records that they keep cached: configuration, roles, keys. */
  settings: { announced: true },
} as const satisfies Record<string, AreaRules>;

export type KeyArea = keyof typeof AREAS;

/** Prefixes of all records of a namespace. Jobs and expiry times belong to the whole cluster. */
export function keysOfNamespace(namespace: string): string[] {
  return Object.keys(AREAS).map((area) => storageKey(area as KeyArea, namespace, ""));
}

/** Expiry keys are sorted by time across all namespaces. */
export const EXPIRY_PREFIX = "expiry/" satisfies `${KeyArea}/`;

/** `<area>/<namespace>/<rest>` */
export function storageKey(area: KeyArea, namespace: string, rest: string): string {
  return `${area}/${namespace}/${rest}`;
}

/**
 * Replaces the namespace ID in keys of cluster-wide records. It is also the root namespace's ID, so their
 * names must differ from those of namespaced records in the same area.
 */
const CLUSTER = "root";

export function clusterKey(area: KeyArea, rest: string): string {
  return storageKey(area, CLUSTER, rest);
}

/** Whether threads are told of changes of `key`. */
export function isAnnounced(key: string): boolean {
  return rulesOf(key)?.announced === true;
}

/** Read while the node is sealed, wrapped by a seal, or encrypted under a root key. */
const OUTSIDE_KEYRING =
  /^(?:member|restore)\/|^site\/root\/(?:root-key\/|failover-keys$)|^core\/root\/(?:seal-config|root-key|recovery-root-key|root-key-upgrade|keyring)$/;

/**
 * Whether `key` is stored without encryption by the keyring. Writers and the integrity check share this list.
 */
export function isOutsideKeyring(key: string): boolean {
  return OUTSIDE_KEYRING.test(key);
}

export const ARCHIVED_PREFIXES = Object.keys(AREAS)
  .map((area) => `${area}/`)
  .filter(isArchived);

export function isArchived(key: string): boolean {
  const rules = rulesOf(key);
  return rules !== undefined && rules.isOwn !== true;
}

function rulesOf(key: string): AreaRules | undefined {
  const area = key.slice(0, key.indexOf("/"));
  return Object.hasOwn(AREAS, area) ? AREAS[area as KeyArea] : undefined;
}
