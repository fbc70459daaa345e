// Selects the program behind an npm script by its first argument, as in `npm run sim -- sites`.
const NODE_TEST = [
  "--disable-proto=delete",
  "--test",
  "--test-reporter=./scripts/test/reporter.ts",
  "--test-timeout=180000",
];

/** Node's arguments, by npm script and first argument. "" is the default. */
const PROGRAMS: Record<string, Record<string, readonly string[]>> = {
  test: {
    "": ["scripts/test/test.ts"],
    "--watch": ["scripts/test/watch.ts"],
    "--slowest": ["scripts/test/slowest-files.ts"],
    "--mutants": ["scripts/test/mutants.ts"],
    "--containers": ["scripts/test/test-containers.ts"],
    "--packages": ["scripts/test/test-packages.ts"],
    "--kubernetes": ["scripts/test/kubernetes-node.ts"],
    "--fresh-clone": ["scripts/test/fresh-clone.ts"],
    "--released": ["scripts/test/released-tests.ts"],
    "--upgrade": [...NODE_TEST, "test/integration/cluster/upgrade-and-rollback.ts"],
    "--openbao": [...NODE_TEST, "test/integration/server/openbao-peer.ts"],
  },
  chaos: {
    "": ["scripts/test/chaos.ts"],
    applications: ["scripts/test/chaos-applications.ts"],
    compare: ["scripts/test/chaos-compare.ts"],
    sites: ["scripts/test/chaos-sites.ts"],
    soak: ["scripts/test/soak.ts"],
    "catch-up": ["scripts/test/catch-up.ts"],
  },
  sim: {
    "": ["scripts/test/sim.ts"],
    cluster: ["scripts/test/sim-cluster.ts"],
    sites: ["scripts/test/sim-sites.ts"],
    clocks: ["scripts/test/sim-clocks.ts"],
    mutants: ["scripts/test/sim-mutants.ts"],
    "crash-matrix": ["scripts/test/crash-matrix.ts"],
  },
  release: {
    "": ["scripts/release/main.ts"],
    record: ["scripts/release/record.ts"],
  },
  compare: {
    "": ["scripts/test/compare.ts"],
    policies: ["scripts/test/policy-oracle.ts"],
    transit: ["scripts/test/transit-oracle.ts"],
    verdicts: ["scripts/test/compare-verdicts.ts"],
  },
};

const [script = "", ...words] = process.argv.slice(2);
const programs = PROGRAMS[script] ?? {};
// A watch mode's flag usually follows the filter.
const at = Math.max(0, words.indexOf("--watch"));
const word = words[at];
const name = word && Object.hasOwn(programs, word) ? word : "";
const program = programs[name];
if (!program || !process.execve) throw new Error(`cannot run the npm script "${script}"`);
// A simulated node uses little of its large buffers, but glibc would fill them if they came from its heap.
if (script === "sim") process.env.MALLOC_MMAP_THRESHOLD_ = String(2 ** 20);
// Replacing this process lets signals and the exit code pass unchanged.
process.execve(process.execPath, [
  process.execPath,
  "--no-warnings",
  ...program,
  ...words.toSpliced(at, name ? 1 : 0),
]);
