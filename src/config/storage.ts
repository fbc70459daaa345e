// storage (or backend): where a node keeps its log and state. `raft`, `file` and `inmem` use the same engine;
// the last two are single-node clusters. All other types keep the log in a store that the nodes share.
import { toText } from "#lib/base/hcl/convert-hcl.ts";
import { emptyBlock, type HclBlock } from "#lib/base/hcl/hcl-block.ts";
import {
  filledBy,
  ignored,
  type KeyTable,
  overriddenBy,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { STORAGE_ADDRESS_KEYS } from "#physical/store-keys.ts";
import { type SharedStoreOptions, STORE_TYPES } from "#physical/store-types.ts";
import { type RetryJoinOptions, readRetryJoin } from "./storage/retry-join.ts";

const DISK_RESERVE = used(
  "Free disk space below which writes are rejected; 0 disables the check. A reserve file of the same size is also kept.",
  { defaultValue: "12 to 64 MiB, depending on data size" },
);
const DISK_RESERVE_BOUNDS = { min: 0, max: 1024 ** 4 };

/**
 * The space that a node keeps free, so that a full disk stops only writes. @returns bytes; `undefined`
 * derives it from the size of the data
 */
function readDiskReserve(stanza: Stanza<"disk_reserve">): number | undefined {
  return stanza.byteSize("disk_reserve", DISK_RESERVE_BOUNDS);
}

const DEFAULT_ENTRY_BYTES = 1024 * 1024;
/** The minimum fits a mount table entry; writes above the maximum would stall the log. */
const ENTRY_SIZE_BOUNDS = { min: 4096, max: 64 * 1024 * 1024, isZeroUnset: true, isCapped: true };

function readMaxEntryBytes(stanza: Stanza<"max_entry_size">): number {
  return stanza.byteSize("max_entry_size", ENTRY_SIZE_BOUNDS) ?? DEFAULT_ENTRY_BYTES;
}

export interface StorageOptions {
  /** As in the configuration, for display only. */
  readonly type: string;
  /** The data directory; `undefined`: in memory only. */
  readonly path: string | undefined;
  readonly maxEntryBytes: number;
  readonly diskReserveBytes: number | undefined;
  /** `undefined`: a single node, without a cluster port. */
  readonly cluster: ClusterOptions | undefined;
  /** The shared store with the log; `undefined`: each node has the log on its own disk. */
  readonly sharedStore?: SharedStoreOptions;
}

export interface ClusterOptions {
  /** The configured name of this node; `undefined`: the node generates one and keeps it. */
  readonly nodeId: string | undefined;
  /** The node's DR site; `undefined`: the cluster has a single site, which may span nearby zones. */
  readonly site: string | undefined;
  /** The configured names of the machine and zone that the node runs in. */
  readonly host?: string | undefined;
  readonly zone?: string | undefined;
  readonly autopilotUpdateIntervalMs: number;
  /** The time after which a node renews its certificate for connections to other members. */
  readonly nodeCertificateLifetimeMs: number;
  readonly retryJoin: readonly RetryJoinOptions[];
  readonly joinsAsNonVoter: boolean;
}

const TIMERS = "heartbeat and election timing adapts automatically";
const NO_SCHEDULE = "the state is always on disk; snapshots are created on request";
const NO_RAFT_WAL = "the log store always verifies its data";
const ENTERPRISE = "it is a Vault Enterprise feature";

export const RAFT_STORAGE = {
  title: 'storage "raft"',
  description: "Integrated storage (Raft). The default.",
  keys: {
    path: used("Data directory.", overriddenBy("RAFT_PATH")),
    node_id: used("Node name in the cluster.", overriddenBy("RAFT_NODE_ID")),
    site: used(
      "Disaster recovery site of this node, such as a region. Only nodes in the primary site vote.",
      overriddenBy("RAFT_SITE"),
    ),
    autopilot_redundancy_zone: used(
      "Zone of this node, for warnings about the quorum. It does not change which nodes vote.",
      filledBy("RAFT_ZONE"),
    ),
    host: used("Machine that this node runs on, for warnings about the quorum.", {
      defaultValue: "the host name",
      ...filledBy("RAFT_HOST"),
    }),
    retry_join: used("Block: how to find and join the cluster. Repeatable."),
    retry_join_as_non_voter: used("Join as a non-voter.", {
      defaultValue: "false",
      ...overriddenBy("RAFT_RETRY_JOIN_AS_NON_VOTER"),
    }),
    max_entry_size: used("Maximum write size in bytes.", { defaultValue: "1048576" }),
    disk_reserve: DISK_RESERVE,
    autopilot_update_interval: used("Autopilot health check interval.", {
      defaultValue: '"2s"',
    }),
    node_certificate_lifetime: used(
      "Lifetime of the node's cluster certificate, which renews automatically.",
      {
        defaultValue: '"720h"',
      },
    ),
    performance_multiplier: ignored(TIMERS),
    trailing_logs: ignored(
      "the log is retained by size: 64 MiB, up to 512 MiB for a lagging voter and 2 GiB for a non-voter",
    ),
    autopilot_reconcile_interval: ignored(
      "autopilot acts immediately; autopilot_update_interval sets how often it checks",
    ),
    snapshot_threshold: ignored(NO_SCHEDULE),
    snapshot_interval: ignored(NO_SCHEDULE),
    max_transaction_size: ignored("max_entry_size limits every write"),
    max_mount_and_namespace_table_entry_size: ignored("mounts are stored individually"),
    autopilot_upgrade_version: ignored(ENTERPRISE),
    raft_wal: ignored(NO_RAFT_WAL),
    raft_log_verifier_enabled: ignored(NO_RAFT_WAL),
    raft_log_verification_interval: ignored(NO_RAFT_WAL),
    ...STORAGE_ADDRESS_KEYS,
  },
} satisfies StanzaShape;

type RaftKey = keyof (typeof RAFT_STORAGE)["keys"];

const DAY_MS = 86_400_000;
/** Certificates are valid for ten years, so that a member can return after a long absence. */
const CERTIFICATE_LIFETIMES = { min: 4000, max: 5 * 365 * DAY_MS };

const NODE_ID = /^[\w.:@+/-]{1,256}$/;
/** Site names appear in commands, paths and metric labels. */
const SITE = /^[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?$/;
/** As long as a DNS name, which Kubernetes allows for a node. */
const PLACE = /^\P{Cc}{0,253}$/u;

function readRaftStorage(stanza: Stanza<RaftKey>): StorageOptions | undefined {
  const path = stanza.word("path");
  const maxEntryBytes = readMaxEntryBytes(stanza);
  const diskReserveBytes = readDiskReserve(stanza);
  const cluster = {
    nodeId: readNodeId(stanza),
    site: readSite(stanza),
    host: readPlace(stanza, "host"),
    zone: readPlace(stanza, "autopilot_redundancy_zone"),
    autopilotUpdateIntervalMs:
      stanza.durationMs("autopilot_update_interval", { min: 100, max: 3_600_000, isZeroUnset: true }) ?? 2000,
    nodeCertificateLifetimeMs:
      stanza.durationMs("node_certificate_lifetime", CERTIFICATE_LIFETIMES) ?? 30 * DAY_MS,
    retryJoin: stanza.blocks("retry_join").map((block, index) => readRetryJoin(stanza, block, index)),
    joinsAsNonVoter: stanza.flag("retry_join_as_non_voter") ?? false,
  };
  if (cluster.joinsAsNonVoter && cluster.retryJoin.length === 0) {
    stanza.error("retry_join_as_non_voter", "requires at least one retry_join block");
  }
  if (path !== undefined) return { type: "raft", path, maxEntryBytes, diskReserveBytes, cluster };
  stanza.error("path", "is required, here or as VAULT_RAFT_PATH");
  return undefined;
}

function readNodeId(stanza: Stanza<RaftKey>): string | undefined {
  const nodeId = stanza.word("node_id");
  if (nodeId !== undefined && !NODE_ID.test(nodeId)) {
    stanza.error("node_id", "must be at most 256 letters, digits and . _ : @ + / -");
  }
  return nodeId;
}

/** Earlier releases ignored these keys, so an unusable value only warns. */
function readPlace(stanza: Stanza<RaftKey>, key: RaftKey): string | undefined {
  return stanza.value(key, (value) => {
    const isText = value.kind === "string" || value.kind === "number";
    const name = isText ? toText(value).trim() : undefined;
    if (name !== undefined && PLACE.test(name)) return name || undefined;
    stanza.warn(key, "is ignored: it must be a name of at most 253 characters");
    return undefined;
  });
}

function readSite(stanza: Stanza<RaftKey>): string | undefined {
  const site = stanza.word("site");
  if (site !== undefined && !SITE.test(site)) {
    stanza.error(
      "site",
      "must be at most 63 lowercase letters, digits and . _ -, and begin and end with a letter or digit",
    );
  }
  return site;
}

const SINGLE_KEYS = {
  max_entry_size: used("Maximum write size in bytes.", { defaultValue: "1048576" }),
  max_parallel: ignored("writes are queued and committed in groups"),
  max_value_size: ignored("use max_entry_size"),
  ...STORAGE_ADDRESS_KEYS,
} satisfies KeyTable;

export const FILE_STORAGE = {
  title: 'storage "file"',
  description: "Single node, data on disk.",
  keys: { path: used("Data directory."), disk_reserve: DISK_RESERVE, ...SINGLE_KEYS },
} satisfies StanzaShape;

export const INMEM_STORAGE = {
  title: 'storage "inmem"',
  description:
    "Single node, whose data is deleted when it stops. Its encrypted files are in memory (`/dev/shm`) if 512 MiB are free there, and otherwise in the temporary directory.",
  keys: SINGLE_KEYS,
} satisfies StanzaShape;

type Root = Stanza<"storage" | "backend">;
type AnyRoot = Pick<Stanza<never>, "child" | "context">;

/** Without a block, the storage is raft with the values of environment variables. */
export function readStorage(root: Root): StorageOptions | undefined {
  return readStorageBlock(root, onlyBlock(root) ?? emptyBlock(root.location.object.position, ["raft"]));
}

/** @param root the parent of the block, whatever the block's name */
export function readStorageBlock(root: AnyRoot, block: HclBlock): StorageOptions | undefined {
  const type = block.labels[0]?.toLowerCase() ?? "";
  const location = { block, name: "storage", field: `storage.${type}` };
  switch (type) {
    case "raft":
      return root.child(RAFT_STORAGE, location, readRaftStorage);
    case "file":
      return root.child(FILE_STORAGE, location, readFile);
    case "inmem":
      return root.child(INMEM_STORAGE, location, (stanza) => ({
        type: "inmem",
        path: undefined,
        maxEntryBytes: readMaxEntryBytes(stanza),
        diskReserveBytes: undefined,
        cluster: undefined,
      }));
  }
  if (!Object.hasOwn(STORE_TYPES, type)) {
    root.context.problems.error(block.position, "storage", rejectionOf(type));
    return undefined;
  }
  const kind = type as keyof typeof STORE_TYPES;
  return STORE_TYPES[kind].read(root, location, (settings, stanza) =>
    sharedStorage(type, settings && ({ kind, ...settings } as SharedStoreOptions), stanza),
  );
}

/** The node's copy of the state lasts only as long as its process. */
function sharedStorage(
  type: string,
  sharedStore: SharedStoreOptions | undefined,
  stanza: Stanza<"max_entry_size">,
): StorageOptions | undefined {
  const maxEntryBytes = readMaxEntryBytes(stanza);
  if (sharedStore === undefined) return undefined;
  const cluster: ClusterOptions = {
    nodeId: undefined,
    site: undefined,
    autopilotUpdateIntervalMs: 2000,
    nodeCertificateLifetimeMs: 30 * DAY_MS,
    retryJoin: [],
    joinsAsNonVoter: false,
  };
  return { type, path: undefined, maxEntryBytes, diskReserveBytes: 0, cluster, sharedStore };
}

/** Vault configurations may name a database. The message says what to configure instead. */
function rejectionOf(type: string): string {
  const name = JSON.stringify(type.slice(0, 32));
  return (
    `type ${name} is not supported: use postgresql, mysql, etcd, consul, s3, dynamodb, gcs or azure, ` +
    'or storage "raft" { path = "/vault/data" } with a retry_join block for each other server. For ' +
    "raft with Vault's Helm chart, also set server.ha.raft.enabled to true, so that the pods get a " +
    "volume, and move server.ha.config to server.ha.raft.config"
  );
}

function onlyBlock(root: Root): HclBlock | undefined {
  const storage = root.block("storage", 1);
  const backend = root.block("backend", 1);
  if (storage !== undefined && storage.position.source === backend?.position.source) {
    root.error("backend", `is an alias of storage, which is already set on line ${storage.position.line}`);
  }
  return storage ?? backend;
}

function readFile(stanza: Stanza<keyof (typeof FILE_STORAGE)["keys"]>): StorageOptions | undefined {
  const path = stanza.word("path");
  const maxEntryBytes = readMaxEntryBytes(stanza);
  const diskReserveBytes = readDiskReserve(stanza);
  if (path === undefined) stanza.error("path", "is required");
  return path === undefined
    ? undefined
    : { type: "file", path, maxEntryBytes, diskReserveBytes, cluster: undefined };
}
