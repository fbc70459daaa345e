// The folders of "The core" in ARCHITECTURE.md, each with the in-process tests that can detect its mutants.

const SIMULATIONS = ["three-nodes", "lost-appends", "removed-leader", "operator"].map(
  (name) => `simulation/${name}`,
);
const AUTHORIZATION = ["pipeline", "identity", "control-groups"].map((name) => `unit/core/${name}`);
/** Nearly every test of the core sends requests through these folders. */
const REQUESTS = ["unit/core/"];
const HTTP = ["unit/lib/http/", "unit/http-api/", "unit/apps/server/request/"];

/** The tests are filters of `npm test`. */
export const CORE_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "src/raft/core/": ["unit/raft/core", "unit/raft/node", ...SIMULATIONS],
  "src/raft/node/": ["unit/raft/node", "unit/storage/", ...SIMULATIONS],
  "src/raft/grpc/": ["unit/raft/grpc", "unit/cluster/membership/network"],
  "src/storage/": [
    "unit/storage/",
    "unit/apps/server/",
    "unit/cluster/state-transfer",
    "unit/cluster/membership/lineage",
    ...SIMULATIONS,
  ],
  "src/cluster/": ["unit/cluster/", "unit/apps/server/", ...SIMULATIONS],
  "src/seals/": ["unit/seals/", "unit/core/sealing", "conformance/seal-contract"],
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
