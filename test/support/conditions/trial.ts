// Causes a condition on real nodes, sees `operator health` name it, applies the printed remedy, and sees it clear.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { CONDITIONS, type ConditionName } from "#core/verification/conditions/catalog.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import type { TestCluster } from "#test/cluster/start-cluster.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

export interface ShownCondition {
  readonly name: string;
  readonly severity: string;
  readonly node: string;
  readonly mount: string;
  readonly subject: string;
  readonly start_time: string;
  readonly cause: string;
  readonly remedy: string;
  readonly action: string;
}

export interface Health {
  readonly code: number;
  readonly status: string;
  readonly nodes: readonly string[];
  readonly incomplete: string;
  readonly conditions: readonly ShownCondition[];
}

export interface Caused {
  /** Default: the first node. */
  readonly through?: ClusterNode;
  readonly expected?: Partial<ShownCondition>;
  /** The interval of the timer that detects it. */
  readonly detectedMs?: number;
  /** Runs before each look, to keep the cause in place. */
  readonly keep?: () => unknown;
  /** Does what the printed remedy says. */
  readonly remedy: () => unknown;
  /** The time that the remedy or the meaning announces, beyond the usual limit. */
  readonly lingersMs?: number;
}

export interface World extends AsyncDisposable {
  readonly cluster: TestCluster;
}

export type Trials<W extends World> = { readonly [N in ConditionName]?: (world: W) => Promise<Caused> };

const LIMIT_MS = 15_000;
const LOOK_MS = 500;

export async function healthOf(node: ClusterNode, token: string): Promise<Health> {
  const environment = { VAULT_ADDR: node.address, VAULT_TOKEN: token };
  const { code, stdout, stderr } = await runCommand("operator health -format=json -timeout=10s", {
    environment,
  });
  assert.notEqual(stdout, "", stderr);
  return { code, ...JSON.parse(stdout) };
}

/** @param tolerated by default the one that outlasts the kills of earlier trials */
export async function untilHealthy(
  cluster: TestCluster,
  withinMs = LIMIT_MS,
  tolerated = "leader-unstable",
): Promise<void> {
  for (const node of cluster.running) {
    const isHealthy = async (): Promise<true> => {
      const { code, conditions, incomplete } = await healthOf(node, cluster.rootToken);
      const others = conditions.filter(({ name }) => name !== tolerated);
      assert.deepEqual([code, others, incomplete], [conditions.length > 0 ? 2 : 0, [], ""]);
      return true;
    };
    await until(`${node.name} to report nothing`, isHealthy, withinMs, LOOK_MS);
  }
}

/** One test for each trial. They share a world, unless one fails. */
export function runTrials<W extends World>(
  start: () => Promise<W>,
  trials: Trials<W>,
  skip: string | false = false,
): void {
  let world: W | undefined;
  const end = async (): Promise<void> => {
    await world?.[Symbol.asyncDispose]();
    world = undefined;
  };
  after(end);
  const entries = Object.entries(trials);
  for (const [name, cause] of entries)
    test(`${name} is named, and clears after its remedy`, { skip }, async () => {
      world ??= await start();
      try {
        await untilHealthy(world.cluster, 4 * LIMIT_MS);
        await runTrial(world.cluster, name as ConditionName, await cause(world));
      } catch (error) {
        await end();
        throw error;
      }
      if (name === entries.at(-1)?.[0]) await end();
    });
}

async function runTrial(cluster: TestCluster, name: ConditionName, caused: Caused): Promise<void> {
  const { through = cluster.node(0), expected = {}, keep, remedy, detectedMs = 0, lingersMs = 0 } = caused;
  const look = async (): Promise<Health> => {
    await keep?.();
    const health = await healthOf(through, cluster.rootToken);
    const isExpected = (one: ShownCondition): boolean =>
      Object.entries({ name, ...expected }).every(([field, value]) => Reflect.get(one, field) === value);
    assert.ok(health.conditions.some(isExpected), JSON.stringify(health));
    return health;
  };
  const { code, status, conditions } = await until(
    `${name} to be named`,
    look,
    detectedMs + LIMIT_MS,
    LOOK_MS,
  );
  const shown = conditions.find((one) => one.name === name);
  assert.equal(shown?.severity, expected.severity ?? CONDITIONS[name].severity);
  assert.equal(code, status === "fail" ? 1 : 2);
  assert.match(`${shown.cause} ${shown.remedy}`, /^\S.*\. [A-Z].*\.$/);
  assert.ok(Number.isFinite(Date.parse(shown.start_time)));
  await remedy();
  await untilHealthy(cluster, LIMIT_MS + lingersMs, name === "leader-unstable" ? "" : undefined);
}
