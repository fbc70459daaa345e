// `npm run sim -- cluster [--seeds 100 | --minutes M] [--from 1] [--until-violation] [SEED...]`: runs three whole servers under
// faults, in virtual time. It exits with 1 after a violation, and with 2 if only the simulator has failed.
// `--seed S` replays one seed and shrinks its failure; with `--only 3,17` it runs just those stories, and with `--trace` it
// prints all that happened. `--twice` checks that each seed replays exactly. `--bug PART,PART` plants the matching known bugs
// (`--bug all`: every one), one at a time, and fails unless the seeds find each. Every sixth seed runs the stories about
// database accounts and passwords; with `--accounts`, all do.
import { readOptions } from "#test/command/read-options.ts";
import { onlyActions, shrinkPlan } from "#test/simulation/run/shrink-plan.ts";
import { drawAccountPlan } from "#test/whole-cluster/accounts/plan.ts";
import { ACCOUNT_BUGS } from "#test/whole-cluster/accounts/planted-bugs.ts";
import { drawPlan as drawClusterPlan, type Plan } from "#test/whole-cluster/plan.ts";
import { CLUSTER_BUGS } from "#test/whole-cluster/planted-bugs.ts";
import { Program } from "#test/whole-cluster/platform/program.ts";
import { type Result, SIMULATOR_FAULT, STORIES_BEGIN, simulate } from "#test/whole-cluster/simulate.ts";

const listed: string[] = [];
const options = readOptions(
  {
    seeds: undefined,
    from: 1,
    minutes: undefined,
    seed: undefined,
    only: "",
    trace: false,
    twice: false,
    "until-violation": false,
    accounts: false,
    bug: "",
  },
  listed,
);
const known = [...CLUSTER_BUGS, ...ACCOUNT_BUGS];
const command = `npm run sim -- cluster${options.accounts ? " --accounts" : ""}`;
const parts = options.bug.split(",").filter(Boolean);
const bugs = known.filter(({ name }) => parts.some((part) => part === "all" || name.includes(part)));
if (options.bug !== "" && bugs.length === 0)
  throw new Error(`no planted bug has "${options.bug}" in its name`);
try {
  const passed = await (options.seed !== undefined
    ? replay(options.seed)
    : bugs.length > 0
      ? hunt()
      : campaign());
  process.exitCode = passed ? 0 : 1;
} catch (error) {
  console.error(error);
  process.exitCode = 2;
}

function isSeedOfAccounts(seed: number): boolean {
  return seed % 6 === 4;
}

function drawPlan(seed: number, isOfAccounts = options.accounts || isSeedOfAccounts(seed)): Plan {
  return isOfAccounts ? drawAccountPlan(seed) : drawClusterPlan(seed, seed - Math.floor((seed + 2) / 6));
}

function* seeds(): Generator<number> {
  if (listed.length > 0) return yield* listed.map(Number);
  const untilMs = (options.minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  const limit = options.seeds ?? (options.minutes === undefined ? 100 : Number.POSITIVE_INFINITY);
  for (let count = 0; count < limit && performance.now() < untilMs; count++) yield options.from + count;
}

async function campaign(): Promise<boolean> {
  const program = await Program.build();
  const results: Omit<Result, "lines">[] = [];
  let failures = 0;
  for (const seed of seeds()) {
    const { lines: _, ...result } = await simulate(program, drawPlan(seed));
    const differs = options.twice && (await simulate(program, drawPlan(seed))).hash !== result.hash;
    const problem = differs ? "its replay differs" : result.violation?.message;
    results.push(result);
    if (problem === undefined) {
      console.log(`✓ seed ${seed}`);
      continue;
    }
    failures++;
    console.log(`✗ seed ${seed}: ${program.withSources(problem)}\n  ${command} --seed ${seed}`);
    if (options["until-violation"] && result.violation?.invariant !== SIMULATOR_FAULT) break;
  }
  const total = (of: (result: Omit<Result, "lines">) => number) =>
    Math.round(results.reduce((sum, one) => sum + of(one), 0));
  const outcomes = (["succeeded", "rejected", "unserved", "unknown"] as const).map(
    (outcome) => `${total(({ outcomes }) => outcomes[outcome])} ${outcome}`,
  );
  const { user, system } = process.cpuUsage();
  console.log(`${results.length} seeds, ${failures} violations; requests: ${outcomes.join(", ")}`);
  console.log(
    `${total(({ events }) => events)} events and ${total(({ virtualMs }) => virtualMs / 1000)} virtual seconds in ${Math.round((user + system) / 1e6)} s of CPU time`,
  );
  const broken = results.filter(({ violation }) => violation?.invariant === SIMULATOR_FAULT).length;
  if (failures > 0 && broken === failures) throw new Error("the simulator has failed");
  return failures === 0;
}

async function replay(seed: number): Promise<boolean> {
  const program = await Program.build(bugs.flatMap(({ patches }) => patches));
  let plan = drawPlan(seed);
  if (options.only !== "") plan = onlyActions(plan, options.only.split(",").map(Number));
  let result = await simulate(program, plan);
  const invariant = result.violation?.invariant;
  if (invariant !== undefined && options.only === "" && !options.trace) {
    const { actions } = await shrinkPlan(plan, async (smaller) => {
      const attempt = await simulate(program, smaller);
      if (attempt.violation?.invariant === invariant) result = attempt;
      return result === attempt;
    });
    console.log(
      `${actions.length} of ${plan.actions.length} stories are needed: --seed ${seed} --only ${actions.join() || "none"}`,
    );
  }
  const first = options.trace ? 0 : result.lines.findIndex((line) => line.endsWith(STORIES_BEGIN)) + 1;
  if (options.trace || result.violation)
    console.log(program.withSources(result.lines.slice(first).join("\n")));
  console.log(
    result.violation ? `✗ seed ${seed}: ${program.withSources(result.violation.message)}` : `✓ seed ${seed}`,
  );
  return result.violation === undefined;
}

async function hunt(): Promise<boolean> {
  const unchanged = await Program.build();
  const sound = new Set<string>();
  let found = 0;
  for (const bug of bugs) {
    const { name, patches, needs = [] } = bug;
    const program = await Program.build(patches);
    let verdict = `✗ ${name}: not tried`;
    for (const seed of seeds()) {
      verdict = `✗ ${name}: NOT FOUND up to seed ${seed}`;
      const isOfAccounts = ACCOUNT_BUGS.includes(bug);
      if (!isOfAccounts && isSeedOfAccounts(seed)) continue;
      const whole = drawPlan(seed, isOfAccounts);
      const actions = whole.actions.filter((action) => needs.length === 0 || needs.includes(action.name));
      if (!needs.every((story) => actions.some((action) => action.name === story))) continue;
      const plan = { ...whole, actions };
      const { violation } = await simulate(program, plan);
      if (violation === undefined || violation.invariant === SIMULATOR_FAULT) continue;
      // A seed that also fails without the planted bug has found a real one instead.
      const key = `${isOfAccounts} ${seed} ${needs}`;
      if (!sound.has(key) && (await simulate(unchanged, plan)).violation) {
        console.log(`✗ seed ${seed} also fails without a planted bug`);
        continue;
      }
      sound.add(key);
      verdict = `✓ ${name}: seed ${seed}: ${violation.invariant}`;
      found++;
      break;
    }
    console.log(verdict);
  }
  console.log(`${found} of ${bugs.length} planted bugs found`);
  return found === bugs.length;
}
