// Every counter by its dotted name, with its description.

const COUNTERS = {
  "core.response_status_code": "Responses by status, without the error statuses of health checks",
  "audit.log_request_failure": "Requests rejected because no audit device could log them",
  "audit.log_response_failure": "Responses withheld because no audit device could log them",
  "token.creation": "Tokens created, by auth method and type",
  "secret.lease.creation": "Secrets created with a lease",
  "database.NewUser.error": "Failed database user creations",
  "database.UpdateUser.error": "Failed database user updates, including retries",
  "database.DeleteUser.error": "Failed database user deletions, including retries",
  "token.create_root": "Root tokens created",
  "autosnapshots.save.errors": "Failed scheduled snapshots",
  "barrier.estimated_encryptions": "Encryptions by this node since it started",
  "cache.hit": "Thread cache hits",
  "cache.miss": "Thread cache misses",
  "cache.write": "Thread cache writes",
  "cache.delete": "Thread cache invalidations",
  "raft.apply": "Entries applied to the stored state",
  "raft.state.leader": "Times this node became the leader",
  "raft.state.follower": "Times this node became a follower",
  "raft.state.candidate": "Times this node became a candidate",
  "raft.transition.heartbeat_timeout": "Times this node started an election because of missing heartbeats",
  "logshipper.streamWALs.missing_guard": "Full state transfers to members that fell behind the retained log",
  "raft_storage.bolt.write.count": "Writes to a store's files",
  "raft_storage.bolt.write.time": "Milliseconds spent in writes to a store's files",
  "ha.rpc.client.forward.errors": "Failed attempts to forward a request",
  "ha.rpc.client.echo.errors": "Failed health checks of the leader or its likely successor",
  "seal.encrypt": "Encryptions by the seal",
  "seal.encrypt.error": "Failed encryptions by the seal",
  "seal.decrypt": "Decryptions by the seal",
  "seal.decrypt.error": "Failed decryptions by the seal",
  "process.cpu_seconds": "CPU time of the process in seconds",
  "coffer.http_responses": "Responses by listener and status",
  "coffer.mount_requests": "Requests by mount, operation and result",
  "coffer.commits": "Writes by outcome",
  "coffer.commit_conflicts": "Writes retried because of a concurrent write to the same data",
  "coffer.cache_overflows": "Times a thread cleared its cache because it missed changes",
  "coffer.password_hash_refused": "Password checks rejected because the node was overloaded",
  "coffer.overload_rejections": "Requests and connections dropped because of overload, by queue and reason",
  "coffer.cache_evictions": "Times a thread cleared its cache because it was full",
  "coffer.logins_rejected": "Logins rejected because the node was overloaded",
  "coffer.renewals_unchecked": "Kubernetes token renewals that could not check their account, by reason",
  "coffer.audit_device_entries": "Audit entries by device and outcome",
  "coffer.log_lines": "Log lines by level",
  "coffer.monitor_dropped_lines": "Log lines that sys/monitor skipped for slow clients",
  "coffer.forward_not_resent": "Requests that were not resent because they may have ended a node, by reason",
  "coffer.stale_reads": "Reads of data that no leader has confirmed, by outcome",
  "coffer.raft_role_changes": "Changes of role, term or leader on this node",
  "coffer.raft_alarms": "Invalid Raft messages, by type",
  "coffer.state_repairs": "Times that this node replaced a damaged state with that of another member",
  "coffer.raft_log_bytes": "Bytes of log entries written to disk",
  "coffer.raft_log_entries": "Log entries written to disk",
  "coffer.expired": "Expired tokens and leases that were removed",
  "coffer.metrics_late_readings": "Scrapes that returned stale values because a thread timed out",
  "coffer.metrics_dropped_series": "Series dropped because a metric had too many",
} as const;

export type CounterName = keyof typeof COUNTERS;

/**
 * Every gauge by its dotted name, with its description. Gauges are computed at each scrape. These have the
 * cluster's name as a label, as in Vault.
 */
const CLUSTER_GAUGES = {
  "core.unsealed": "Whether the node is unsealed",
  "core.active": "Whether the node is active",
  "core.replication.performance.primary": "Always 0: every site has all data",
  "core.replication.performance.secondary": "Always 0: every site has all data",
  "core.replication.dr.primary": "Whether this node's site is a DR primary",
  "core.replication.dr.secondary": "Whether this node's site is a DR secondary",
  "core.in_flight_requests": "Requests in progress",
  "core.mount_table.num_entries": "Mounts by type",
  "core.mount_table.size": "Stored size of the mount tables in bytes, by type",
  "token.count": "Service tokens",
  "token.count.by_policy": "Service tokens by policy",
  "token.count.by_auth": "Service tokens by auth method",
  "token.count.by_ttl": "Service tokens by TTL at creation",
  "secret.kv.count": "Secrets by kv mount",
  "expire.leases.by_expiration": "Tokens and leases by expiration time",
  "identity.entity.count": "Entities",
  "raft_storage.stats.commit_index": "Index of the last committed log entry",
  "raft_storage.stats.applied_index": "Index of the last applied log entry",
  "raft_storage.stats.fsm_pending": "Log entries committed but not applied",
  "raft_storage.stats.term": "Current Raft term",
  "raft_storage.bolt.page.bytes_allocated": "Size of a store's files in bytes",
  "raft_storage.bolt.freelist.free_pages": "Always 0: the stores have no free pages",
  "expire.job_manager.total_jobs": "Background jobs in progress",
  "expire.job_manager.queue_length": "Background jobs in progress, as one queue",
} as const;

const NODE_GAUGES = {
  "autosnapshots.last.success.time": "Unix time of a schedule's latest snapshot; 0 if there is none",
  "autosnapshots.percent.maxspace.used": "Space used by local snapshots, as a percentage of local_max_space",
  "core.locked_users": "Users locked out after failed logins",
  "replication.wal.last_wal": "Last committed log index on the DR primary",
  "replication.wal.last_dr_wal": "As last_wal",
  "replication.wal.last_performance_wal": "Always 0: every site has all data",
  "replication.fsm.last_remote_wal": "Last applied log index on a DR secondary node",
  "replication.fsm.last_upstream_remote_wal": "Last log index that a DR secondary node knows is committed",
  "replication.rpc.server.last_heartbeat": "Unix time of the last contact with another site",
  "logshipper.buffer.size": "Log size in bytes; a disconnected site catches up from this log",
  "logshipper.buffer.max_size": "Maximum log size in bytes retained for a disconnected site",
  "expire.num_leases": "Tokens and leases with an expiration time",
  "expire.num_irrevocable_leases": "Irrevocable leases",
  "identity.num_entities": "Entities",
  "autopilot.healthy": "Whether all members are healthy",
  "autopilot.failure_tolerance": "Number of members that can fail without an outage",
  "autopilot.node.healthy": "Whether a member is healthy",
  "coffer.member_connected": "Whether this node is connected to a member; 1 for the node itself",
  "coffer.quorum_risk_voters": "Voters in a host or zone whose loss would end the quorum; absent for others",
  "raft.peers": "Voting members, including this node",
  "raft.commitNumLogs": "Entries in the last commit",
  "raft_storage.follower.applied_index_delta": "Log entries that a follower has not applied yet",
  "raft_storage.follower.last_heartbeat_ms": "Milliseconds since a follower's last message",
  "seal.unreachable.time": "Seconds since the seal became unreachable; milliseconds with vault_units",
  "coffer.config_fallback": "Whether the pod runs with its saved configuration because a changed one failed",
  "coffer.seal_healthy": "Whether the seal's last operation or health check succeeded",
  "coffer.seal_key_replaced":
    "Whether a seal's key was replaced and the earlier key is not retired; reported by the active node",
  "coffer.seal_token_ttl_seconds":
    "Seconds until the transit seal's token expires; absent if it does not expire",
  "runtime.alloc_bytes": "Heap usage of all threads in bytes",
  "runtime.sys_bytes": "Resident memory of the process in bytes",
  "runtime.heap_objects": "Heap usage in units of 8 bytes, since V8 does not count objects",
  "runtime.malloc_count":
    "Heap allocated since startup in units of 8 bytes, since V8 does not count allocations",
  "runtime.free_count": "Heap freed since startup in units of 8 bytes, since V8 does not count objects",
  "runtime.num_goroutines": "Open handles and requests of all event loops, instead of goroutines",
  "runtime.total_gc_runs": "Garbage collections of all threads",
  "runtime.total_gc_pause_ns": "Duration of garbage collections of all threads in nanoseconds",
  "process.resident_memory_bytes": "Resident memory of the process in bytes",
  "process.resident_anonymous_bytes": "Resident memory of the process without mapped files, in bytes",
  "process.start_time_seconds": "Start time of the process as a Unix timestamp",
  "process.open_fds": "Open file descriptors",
  "process.max_fds": "Maximum number of open file descriptors",
  "coffer.build_info": "Always 1; the versions are labels",
  "coffer.threads": "Running threads by type",
  "coffer.heap_bytes": "Heap usage of a thread in bytes",
  "coffer.event_loop_utilization": "Utilization of a thread's event loop since the last scrape, 0 to 1",
  "coffer.queue_length": "Work that is waiting to start, by queue",
  "coffer.memory_budget_used_bytes": "Memory that clients occupy, by budget",
  "coffer.memory_budget_limit_bytes": "Size of each memory budget",
  "coffer.lease_overdue_seconds": "Age of the oldest token or lease revocation that is due, on the leader",
  "coffer.previous_passwords_in_use": "Accounts that work only with their previous password, on the leader",
  "coffer.password_hash_queue": "Password hashes waiting or in progress",
  "coffer.proposals_under_way": "Writes waiting for their outcome, as counted by the request threads",
  "coffer.raft_pending_proposals": "Accepted writes not applied yet",
  "coffer.raft_parked_proposals": "Writes waiting for another write to the same key",
  "coffer.raft_doubtful_proposals": "Writes with an unknown outcome after a change of leader",
  "coffer.raft_role": "1 for the current role of the node",
  "coffer.raft_leader_known": "Whether the node knows the leader",
  "coffer.raft_voters": "Voting members, including this node",
  "coffer.raft_forged_members": "Members whose stored records were tampered with",
  "coffer.raft_election_timeout_seconds": "Current election timeout",
  "coffer.raft_log_waiting_bytes": "Bytes waiting to be written to the log",
  "coffer.dr_unverified_failover": "Whether a node reports a DR failover that this node cannot verify",
  "coffer.clock_skew_seconds": "How far this node's wall clock is ahead of the cluster's time",
  "coffer.clock_offset_seconds": "How far log time, which decides TTLs, is ahead of the cluster's time",
  "coffer.clock_undecided": "Whether this node leads, and no majority of the members' clocks agrees",
  "coffer.storage_bytes": "Size of a store's files in bytes",
  "coffer.storage_durability_risks":
    "Settings of the external storage backend that can lose acknowledged writes",
  "coffer.storage_free_bytes": "Free disk space of the data directory in bytes",
  "coffer.storage_reads_unverified": "Whether this node lacks the LevelDB binding that verifies each read",
  "coffer.state_damaged": "Whether this node has found damage in its state that is not repaired yet",
  "coffer.storage_full":
    "Data disk state: 0 enough space, 1 nearly full (writes are rejected), 2 full or no room for a restored snapshot",
  "coffer.storage_reserved": "Whether the data disk has too little room for logins and renewals",
  "coffer.snapshot_interval_seconds": "Configured interval of a snapshot schedule",
  "coffer.barrier_keys":
    "Barrier keys. At 7168 or more, rotation waits until a key reaches the cipher's limit",
  "coffer.audit_devices": "Enabled audit devices",
  "coffer.audit_volume_free_bytes": "Free space on the volume of a file audit device in bytes",
  "coffer.audit_volume_size_bytes": "Size of the volume of a file audit device in bytes",
  "coffer.leases_on_hold": "Whether a hold suspends revocations and rotations; reported by the active node",
  "coffer.kv_next_secret_expiration_time_seconds":
    "Earliest expires_at of the secrets in a KV mount, as a Unix timestamp; may be in the past",
  "coffer.pki_next_certificate_end_time_seconds":
    "Earliest expiration time of a mount's valid certificates, as a Unix timestamp",
  "coffer.pki_issuer_end_time_seconds": "Expiration time of an issuer, as a Unix timestamp",
  "coffer.pki_crl_next_update_time_seconds": "Next update of an issuer's CRL, as a Unix timestamp",
  "coffer.listener_certificate_end_time_seconds":
    "Expiration time of a listener's certificate, as a Unix timestamp",
  "coffer.conditions":
    "Live conditions by name and severity: a node's own, and on the leader those of the cluster; absent without any",
  "coffer.verification_findings":
    "Findings of the last integrity check, by severity; reported by the active node",
  "coffer.verification_start_time_seconds": "Start of the last integrity check, as a Unix timestamp",
  "coffer.monitors": "Clients of sys/monitor",
  "coffer.usage_count_age_seconds": "Age of the usage counts of tokens, leases and secrets",
  "coffer.metrics_late_threads": "Threads that did not respond to this scrape in time",
} as const;

export type GaugeName = keyof typeof CLUSTER_GAUGES | keyof typeof NODE_GAUGES;

const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5];

/** Every histogram by its dotted name, with its bounds: histograms can be summed over nodes and mounts. */
export const HISTOGRAMS = {
  "coffer.mount_request_duration_seconds": {
    help: "Duration of requests by mount",
    bounds: SECONDS,
  },
  "coffer.queue_wait_seconds": {
    help: "Time that work waited before it started, by queue",
    bounds: [0.01, 0.1, 0.5, 1, 2.5, 5, 10, 20, 40, 60],
  },
  "coffer.commit_duration_seconds": {
    help: "Duration of writes until they are applied on this node, without attempts that conflicted",
    bounds: SECONDS,
  },
} as const;

export type HistogramName = keyof typeof HISTOGRAMS;

/** Every timer by its dotted name, with its description. Milliseconds, unless the name says otherwise. */
const TIMERS = {
  "core.handle_request": "Duration of requests with a token",
  "core.handle_login_request": "Duration of login requests",
  "core.check_token": "Checking a token and its policies",
  "core.fetch_acl_and_token": "Looking up a token and its policies",
  "core.post_unseal": "Post-unseal setup, until the node serves requests",
  "core.pre_seal": "Pre-seal teardown, until all threads have dropped the keys",
  "core.unseal": "Unsealing, from the last key share to the open barrier",
  "core.seal_internal": "Sealing, until the keys are erased",
  "core.seal_with_request": "Sealing through the API",
  "core.leadership_lost": "Time as the leader, recorded when this node stops leading",
  "core.leadership_setup_failed": "Failed attempts to become the active node",
  "core.step_down": "Stepping down through the API",
  "audit.log_request": "Logging a request, until one audit device has stored it",
  "audit.log_response": "Logging a response, until one audit device has stored it",
  "token.create": "Creating a token, until it is committed",
  "token.createAccessor": "Creating a token's accessor; part of its creation",
  "token.store": "Storing a created token, until it is committed",
  "token.lookup": "Looking up a token, at each request and through auth/token/lookup",
  "token.revoke": "Revoking a token through the API",
  "token.revoke-tree": "Revoking a token and its child tokens through the API",
  "policy.get_policy": "Reading a policy, also for authorization",
  "policy.set_policy": "Writing a policy",
  "policy.delete_policy": "Deleting a policy",
  "policy.list_policies": "Listing policies",
  "barrier.get": "Reading one stored record",
  "barrier.list": "Listing stored records",
  "barrier.put": "Committing a stored record",
  "barrier.delete": "Committing the deletion of a stored record",
  "autosnapshots.save.duration": "Taking a scheduled snapshot, until it is stored and verified",
  "autosnapshots.rotate.duration": "Deleting old snapshots of a schedule",
  "database.NewUser": "Creating a database user",
  "database.UpdateUser": "Updating a database user",
  "database.DeleteUser": "Deleting a database user",
  "expire.register": "Creating a secret with a lease, until it is committed",
  "expire.register-auth": "Registering a token's expiration",
  "expire.fetch-lease-times": "Looking up a lease through the API",
  "expire.fetch-lease-times-by-token": "Looking up a token's lease through auth/token/lookup",
  "expire.revoke-by-token": "Revoking a token and its leases through the API",
  "expire.renew": "Renewing a lease",
  "expire.renew-token": "Renewing a token",
  "expire.revoke-prefix": "Revoking leases by prefix",
  "expire.revoke-force": "Revoking leases by prefix with force",
  "expire.revoke": "Revoking expired tokens and leases, per batch",
  "raft.commitTime": "Duration of commits on the leader",
  "raft.leader.lastContact": "Time since the leader's last contact with a majority. Up to 200 ms is normal",
  "raft.fsm.apply": "Applying committed entries to the stored state, per batch",
  "raft.replication.appendEntries.rpc": "Sending entries to a member, until its response",
  "raft.boltdb.storeLogs": "Writing a group of log entries to disk",
  "wal.persistWALs": "As raft.boltdb.storeLogs",
  "wal.flushReady": "As raft.fsm.apply",
  "replication.merkleSync": "Fetching the full state from another member",
  "raft-storage.get": "Reading one record of the stored state",
  "raft-storage.list": "Listing records of the stored state",
  "raft-storage.put": "Committing a record of the stored state",
  "raft-storage.delete": "Committing the deletion of a record of the stored state",
  "raft-storage.transaction": "Committing a write, until it is applied on this node",
  "ha.rpc.client.forward": "Forwarding a request to the leader, until the response",
  "ha.rpc.client.echo": "Health check of the leader or its likely successor",
  "seal.encrypt.time": "Encryption by the seal",
  "seal.decrypt.time": "Decryption by the seal",
  "runtime.gc_pause_ns": "Garbage collection pauses of all threads in nanoseconds",
  "coffer.password_hash": "Hashing a password, without time in the queue",
  "coffer.audit_device_write": "Writing a batch of entries to an audit device",
  "coffer.event_loop_lag": "Delay of a thread's event loop",
  "coffer.raft_sync": "Writing a group of log entries to disk, including fsync",
  "coffer.raft_read_index": "Confirming that reads are linearizable",
  "coffer.usage_count": "Counting tokens, leases and secrets",
} as const;

/** `route.<operation>.<mount>`: duration of requests. */
type RouteTimerName = `route.${string}.${string}`;
export type TimerName = keyof typeof TIMERS | RouteTimerName;

export interface DescribedMetric {
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram" | "summary";
  readonly help: string;
}

/** All metrics except route timers. */
export const METRICS: readonly DescribedMetric[] = [
  ...metricsOf("summary", TIMERS),
  ...metricsOf("counter", COUNTERS),
  ...metricsOf("gauge", { ...CLUSTER_GAUGES, ...NODE_GAUGES }),
  ...Object.entries(HISTOGRAMS).map(([name, { help }]) => ({ name, type: "histogram" as const, help })),
];

function metricsOf(
  type: DescribedMetric["type"],
  described: Readonly<Record<string, string>>,
): DescribedMetric[] {
  return Object.entries(described).map(([name, help]) => ({ name, type, help }));
}

const HELP: ReadonlyMap<string, string> = new Map(METRICS.map(({ name, help }) => [name, help]));
const WITH_CLUSTER: ReadonlySet<string> = new Set([
  ...Object.keys(CLUSTER_GAUGES),
  "token.creation",
  "secret.lease.creation",
]);

/** @param name dotted */
export function describe(name: string): string {
  return HELP.get(name) ?? "Duration of requests by operation and mount";
}

/** Vault labels some metrics with the cluster's name. */
export function hasClusterLabel(name: string): boolean {
  return WITH_CLUSTER.has(name);
}
