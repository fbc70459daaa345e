// The folders of "The core" in ARCHITECTURE.md, each with the in-process tests that can detect its mutants.

const SIMULATION = "simulation/operator";
const AUTHORIZATION = ["pipeline", "identity", "control-groups"].map((name) => `unit/core/${name}`);
/** Nearly every test of the core sends requests through these folders. */
const REQUESTS = [
  "unit/core/",
  "unit/auth/approle/",
  "unit/auth/userpass/",
  "unit/engines/kv/",
  "conformance/renewal-contract",
];
const HTTP = ["unit/lib/http/", "unit/http-api/", "unit/apps/server/request/"];

/** The tests are filters of `npm test`. */
export const CORE_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "src/raft/core/": ["unit/raft/core", "unit/raft/node", SIMULATION],
  "src/raft/node/": ["unit/raft/node", "unit/storage/", SIMULATION],
  "src/raft/grpc/": ["unit/raft/grpc", "unit/cluster/membership/network"],
  "src/storage/": [
    "unit/storage/",
    "unit/migrations/disk",
    "unit/apps/server/",
    "unit/backup/archive",
    "unit/backup/snapshot-reader",
    "unit/cluster/state-transfer",
    "unit/cluster/membership/lineage",
    SIMULATION,
  ],
  "src/cluster/": ["unit/cluster/", "unit/apps/server/", SIMULATION],
  "src/seals/": ["unit/seals/", "unit/core/sealing", "unit/config/", "conformance/seal-contract"],
  "src/core/barrier/": ["unit/core/barrier", "unit/core/sealing", "unit/core/state"],
  "src/core/sealing/": ["unit/core/sealing"],
  "src/core/state/": REQUESTS,
  "src/core/pipeline/": [...REQUESTS, "unit/apps/server/request/"],
  "src/core/model/": REQUESTS,
  "src/core/tokens/": ["unit/core/tokens", "unit/core/leases", "unit/core/wrapping", ...AUTHORIZATION],
  "src/core/policies/": ["unit/core/policies", "unit/core/model", "unit/core/events", ...AUTHORIZATION],
  "src/core/audit/": ["unit/core/audit", "unit/core/activity"],
  "src/lib/http/": HTTP,
  "src/http-api/": HTTP,
};

/** Each of these would use up a mutant's budget of CPU time. */
export const SLOW_TESTS = [
  ...["level/store-model", "log/crash-matrix", "log/log-bit-flips"].map(
    (name) => `unit/storage/${name}.test`,
  ),
  ...[
    "activity/search-log",
    "audit/shared-file",
    "identity/bulk-changes",
    "jobs/expiry-sweeper",
    "leases/large-revocations",
    "pipeline/list-pages",
    "policies/hostile",
    "policies/large-policies",
    "policies/oracle",
    "tokens/token-forest",
  ].map((name) => `unit/core/${name}.test`),
];
