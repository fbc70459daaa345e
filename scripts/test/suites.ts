// Assigns each test file to a suite, and to the part of a run in which it starts.

/** Their tests are judged by the clock, or take all cores: nothing runs beside them. */
const ALONE =
  /^test\/(tooling|integration)\/(bench\/bench|cluster\/(certificates|chaos\/short-run|config-clients|serving-from-any-node|three-nodes)|durability\/one-hot-key|server\/start-time)\.test\.ts$/;
/** Tests in these folders start nodes or programs, and run after those that only compute. */
const NODES = ["integration", "compatibility", "packaging", "security", "docs/commands", "tooling/bench"];

const SHOWING_THE_WHOLE = [
  // Three nodes lose their leader, all nodes, a disk.
  "test/integration/cluster/three-nodes.test.ts",
  // A client that others wrote.
  "test/compatibility/node-vault.test.ts",
  // What the README and the tour tell their readers to type.
  "test/docs/commands/tour.test.ts",
  // Authorization on every route.
  "test/security/routes.test.ts",
];

/** Benchmarks and the slowest tests, since CI must finish in 45 minutes on a slow machine too. */
const NIGHTLY = [
  "test/docs/commands/pages.test.ts",
  "test/integration/cluster/chaos/short-run.test.ts",
  "test/integration/cluster/failover-incidents.test.ts",
  "test/integration/cluster/key-service.test.ts",
  "test/integration/cluster/seal-migration.test.ts",
  "test/integration/server/vault-import-since.test.ts",
  "test/integration/cluster/self-init-kills.test.ts",
  "test/tooling/bench/bench.test.ts",
  "test/tooling/bench/short-forms.test.ts",
  "test/integration/cluster/acme.test.ts",
  "test/integration/cluster/aws.test.ts",
  "test/integration/cluster/catch-up.test.ts",
  "test/integration/cluster/chaos/far-sites.test.ts",
  "test/integration/cluster/database.test.ts",
  "test/integration/cluster/moved-members.test.ts",
  "test/integration/durability/kill-loop.test.ts",
  "test/integration/durability/seal-storm.test.ts",
  "test/simulation/effects.test.ts",
  "test/simulation/more-nodes.test.ts",
];

/** `npm test` runs the first, CI the first two. */
export const SUITES = ["everyday", "others", "nightly"] as const;
type Suite = (typeof SUITES)[number];

export type Part = "units" | "nodes" | "alone";

export function partOf(file: string): Part {
  if (ALONE.test(file)) return "alone";
  return NODES.some((folder) => file.startsWith(`test/${folder}/`)) ? "nodes" : "units";
}

export function suiteOf(file: string): Suite {
  if (NIGHTLY.includes(file)) return "nightly";
  return partOf(file) === "units" || SHOWING_THE_WHOLE.includes(file) ? "everyday" : "others";
}
