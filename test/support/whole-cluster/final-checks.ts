// What must hold once all faults have ended.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, succeeded } from "./actor.ts";
import type { Snapshot } from "./cluster.ts";
import { type Call, field, type Interval } from "./exchange.ts";
import { checkHealth } from "./health-checks.ts";
import { bringUp, enterKeys, SERVES, untilAllVote } from "./operator.ts";
import { LEASED_SECRET } from "./stories/credentials.ts";

/** @throws Violation */
export async function checkHealedCluster(actor: Actor): Promise<void> {
  const { cluster } = actor;
  await untilAllServe(actor);
  await checkExpiredLeases(actor);
  await checkKeys(actor);
  await actor.onAllNodes(async (node) => {
    for (const { run } of cluster.rechecks) await run(node);
    await actor.must({ method: "GET", path: "sys/conditions" }, node);
  });
  cluster.registers.check();
  if (cluster.snapshot) await checkRestore(actor, cluster.snapshot);
  await checkHealth(actor);
  cluster.secrecy.check();
}

/** A node that lags seals itself only when it reaches a restore, so it is unsealed in every round. */
async function untilCaughtUp(actor: Actor): Promise<void> {
  let committed = 0;
  await actor.until(SERVES, "all nodes to catch up", async () => {
    const states = await actor.onAllNodes(async (node) => {
      await bringUp(actor, node);
      await actor.pause(300);
      return actor.send({ method: "GET", path: "sys/leader" }, node);
    });
    if (states.some(({ outcome }) => outcome !== "succeeded")) return false;
    committed ||= Math.max(...states.map((state) => Number(field(state, "raft_committed_index"))));
    return states.every((state) => Number(field(state, "raft_applied_index")) >= committed);
  });
}

async function untilAllServe(actor: Actor): Promise<void> {
  await untilCaughtUp(actor);
  await actor.onAllNodes(async (node) => {
    const write = () => actor.send({ method: "PUT", path: "kv1/healed", body: { by: node.name } }, node);
    succeeded(await actor.untilAnswered(() => bringUp(actor, node).then(write)));
  });
  await untilAllVote(actor);
}

async function checkExpiredLeases(actor: Actor): Promise<void> {
  const { world, expiring } = actor.cluster;
  await world.sleep(Math.max(0, ...expiring.values().map((endMs) => endMs() - world.nowMs)));
  await actor.until("expired leases are revoked", "expired tokens to be deleted", async () => {
    const listed = await actor.must({ method: "GET", path: "auth/token/accessors?list=true" });
    return !(field(listed, "data.keys") as string[]).some((accessor) => expiring.has(accessor));
  });
  const list: Call = { method: "GET", path: `sys/leases/lookup/${LEASED_SECRET}?list=true` };
  await actor.until(
    "expired leases are revoked",
    "the leases of secrets to be deleted",
    async () => (await actor.send(list)).status === 404,
  );
}

/** Restarts the whole cluster, so that the checks after it see what is on the disks. */
async function checkKeys(actor: Actor, state?: Interval): Promise<void> {
  const { nodes, keySets, currentKeys, clients } = actor.cluster;
  await untilCaughtUp(actor);
  for (const node of nodes) node.kill();
  for (const node of nodes) node.start();
  const now = clients.next();
  const possible = currentKeys.possibleDuring(state ?? { begunAt: now, endedAt: now });
  const replaced = [...keySets.keys()].filter((set) => !possible.includes(set));
  const accepted = await actor.onAllNodes(async (node) => {
    await actor.must({ method: "GET", path: "sys/seal-status" }, node);
    await actor.pause(200);
    for (const set of [...replaced, ...possible])
      if (await enterKeys(actor, node, keySets[set] ?? [])) return set;
    return -1;
  });
  if (accepted.some((set) => set !== accepted[0] || !possible.includes(set)))
    throw new Violation(
      "only the current keys unseal",
      `of ${possible.join(" or ")}, the nodes accept ${accepted}`,
    );
}

/** After a restore, which a fault may interrupt, every node must answer as the cluster did during the save. */
async function checkRestore(actor: Actor, { saved, fault }: Snapshot): Promise<void> {
  const { cluster } = actor;
  // An archive from before a rekey must be forced, and seals all nodes.
  const path = `sys/storage/raft/snapshot${cluster.keySets.length > 1 ? "-force" : ""}`;
  const restoring = actor.untilAnswered(async () => {
    await actor.onAllNodes((node) => bringUp(actor, node));
    return actor.send(
      { method: "PUT", path, body: saved.bytes, timeoutMs: 30_000 },
      cluster.leader(actor.random),
    );
  });
  const checking = restoring.then(succeeded).then(() =>
    actor.onAllNodes((node) =>
      actor.until(SERVES, `${node.name} after the restore`, async () => {
        await bringUp(actor, node);
        const response = await actor.send({ method: "GET", path: "kv1/healed" }, node);
        if (response.status === 200) throw new Violation("a restore replaces all data", response.summary);
        return response.status === 404;
      }),
    ),
  );
  await Promise.all([checking, fault()]);
  await untilAllServe(actor);
  await actor.onAllNodes(async (node) => {
    for (const { addedAt, run } of cluster.rechecks) if (addedAt < saved.begunAt) await run(node, saved);
  });
  cluster.registers.check();
  if (cluster.keySets.length > 1) await checkKeys(actor, saved);
}
