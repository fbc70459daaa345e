// What must hold once all faults have ended.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, succeeded } from "./actor.ts";
import type { Keys } from "./cluster.ts";
import { type Call, type Exchange, field, get, type Interval, put, remove, text } from "./exchange.ts";
import { checkHealth } from "./health-checks.ts";
import { REJECTED } from "./models/fact.ts";
import { bringUp, enterKeys, SERVES, untilAllVote } from "./operator.ts";
import { checkRegisters } from "./stories/data.ts";
import { FAULTS } from "./stories/faults.ts";
import {
  enterShares,
  LEADER_CHANGES,
  moveLeadershipTo,
  pauseWork,
  rotateBothKeys,
  stepDown,
} from "./stories/operations.ts";
import { createToken, READ, recording, untilUnknown, use, WRITE, watch } from "./stories/steps.ts";

const SNAPSHOT = "sys/storage/raft/snapshot";
const FINISHES = "background work finishes";

/** @throws Violation */
export async function checkHealedCluster(actor: Actor): Promise<void> {
  const { cluster, random } = actor;
  await untilAllServe(actor);
  await checkBackgroundWork(actor);
  const token = text(await actor.put("auth/token/create", { policies: ["user"] }), "auth.client_token");
  if ((await actor.send({ ...put("sys/seal"), token }, cluster.leader(random))).outcome === "succeeded")
    throw new Violation("forbidden requests fail", "any token seals the leader");
  await checkResumption(actor);
  await stallLeader(actor);
  if (cluster.backend) await loseLastEntry(actor, cluster.backend.records);
  await checkKeys(actor);
  await checkData(actor);
  await actor.onAllNodes((node) => actor.must(get("sys/conditions"), node));
  if (cluster.snapshot) await checkRestore(actor, cluster.snapshot);
  if (cluster.settings.seal !== "shamir") await untilUnknown(actor, rotateBothKeys);
  if (!cluster.backend && random.chance(0.4)) await checkHealth(actor);
  cluster.secrecy.check();
}

/** @param saved the snapshot that has been restored */
async function checkData(actor: Actor, saved?: Exchange): Promise<void> {
  for (const fact of actor.cluster.facts)
    await actor.untilAnswered(() => fact.judge(() => actor.send(fact.call as Call), saved));
  await checkRegisters(actor, saved);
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

async function checkBackgroundWork(actor: Actor): Promise<void> {
  const { world, expiring, leftovers } = actor.cluster;
  const probe = await actor.put("auth/token/create", { ttl: 1 });
  expiring.set(text(probe, "auth.accessor"), undefined);
  await world.sleep(
    Math.max(1000, ...expiring.values().map((fact) => (fact?.latestEndMs ?? 0) - world.nowMs)),
  );
  await actor.until(FINISHES, "the deletion of expired and revoked tokens", async () => {
    const listed = await actor.must(get("auth/token/accessors?list=true"));
    return !(field(listed, "data.keys") as string[]).some((accessor) => expiring.has(accessor));
  });
  for (const [what, isGone] of leftovers) await actor.until(FINISHES, `the deletion of ${what}`, isGone);
  leftovers.clear();
}

/** No later change of leader hides here that background work has not resumed. */
async function checkResumption(actor: Actor): Promise<void> {
  const leader = actor.cluster.leader(actor.random);
  for (const interruption of [
    () => stepDown(actor),
    () => pauseWork(actor, 1000),
    async () => {
      if (actor.random.chance(0.5)) await stepDown(actor);
      await moveLeadershipTo(actor, leader);
      if (actor.random.chance(0.5)) return;
      await LEADER_CHANGES.seal?.(actor);
      await moveLeadershipTo(actor, leader);
    },
  ]) {
    await actor.cluster.troubles.during(interruption);
    await checkBackgroundWork(actor);
  }
}

/** Its request threads keep running on an old state, from which they must answer nothing, whatever the method. */
async function stallLeader(actor: Actor): Promise<void> {
  const { cluster, random } = actor;
  const { id: token, fact } = await createToken(actor);
  const [stalled, secret] = [cluster.leader(random), watch(actor, get("kv1/stalled"))];
  actor.note(`stalls the consensus thread of ${stalled.name}`);
  stalled.process?.threads.find(({ name }) => name === "consensus-thread")?.stall(4000);
  await actor.pause(3000);
  const next = cluster.others(stalled).find(({ leads }) => leads);
  await Promise.all([
    recording(actor, [[secret, true]], () => actor.send(put("kv1/stalled", { a: "1" }), next))(),
    recording(actor, [[fact, REJECTED]], () => actor.send(put("auth/token/revoke", { token }), next))(),
  ]);
  await Promise.all([
    use(actor, secret, secret.call, stalled),
    use(actor, fact, { ...READ, token }, stalled),
    use(actor, fact, { ...put("transit/random"), token }, stalled),
    actor.pause(1000),
  ]);
}

/**
 * The lease stays intact and the standbys have read the entry, so only the next write can notice the loss. It
 * must repair the backend, because all nodes restart next.
 */
async function loseLastEntry(actor: Actor, records: Map<string, Uint8Array>): Promise<void> {
  const secret = watch(actor, get("kv1/last"));
  await actor.untilAnswered(
    recording(actor, [[secret, true]], () => actor.send(put("kv1/last", { a: "1" }))),
  );
  await actor.onAllNodes((node) => actor.must(get("kv1/last"), node));
  const entries = [...records.keys()].filter((key) => key.startsWith("log/"));
  actor.note("deletes the last entry from the backend");
  records.delete(entries.sort().at(-1) ?? "");
  await actor.must(WRITE);
}

/** @returns whether the keys generate a root token */
async function generatesRoot(actor: Actor, keys: Keys): Promise<boolean> {
  const last = await actor.untilAnswered(async () => {
    await actor.must(remove("sys/generate-root/attempt"));
    const nonce = text(await actor.put("sys/generate-root/attempt"), "nonce");
    return enterShares(keys, (key) => actor.send(put("sys/generate-root/update", { key, nonce })));
  });
  return field(last, "complete") === true;
}

/** Restarts the whole cluster, so that the checks after it see what is on the disks. */
async function checkKeys(actor: Actor, state?: Interval): Promise<void> {
  const { nodes, keySets, currentKeys, clients, settings, peer } = actor.cluster;
  await untilCaughtUp(actor);
  for (const node of nodes) node.kill();
  peer?.kill();
  for (const node of nodes) node.start();
  // No later restart hides here that a node has stopped trying to unseal itself.
  if (peer) await actor.pause(2000, 3000).then(() => peer.start());
  const now = clients.next();
  const possible = currentKeys.possibleDuring(state ?? { begunAt: now, endedAt: now });
  const replaced = [...keySets.keys()].filter((set) => !possible.includes(set));
  const firstAccepted = async (accepts: (keys: Keys) => Promise<boolean>): Promise<number> => {
    for (const set of [...replaced, ...possible]) if (await accepts(keySets[set] ?? [])) return set;
    return -1;
  };
  const accepted = await actor.onAllNodes(async (node) => {
    if (settings.seal !== "shamir") return bringUp(actor, node).then(() => []);
    await actor.must(get("sys/seal-status"), node);
    await actor.pause(200);
    return [await firstAccepted((keys) => enterKeys(actor, node, keys))];
  });
  await actor.must(READ);
  const sets = [...accepted.flat(), await firstAccepted((keys) => generatesRoot(actor, keys))];
  if (sets.some((set) => set !== sets[0] || !possible.includes(set)))
    throw new Violation(
      "only the current keys work",
      `of ${possible.join(" or ")}, the nodes accept ${sets}`,
    );
}

async function refuseArchive(actor: Actor, call: Call): Promise<void> {
  const { outcome, summary } = await actor.send(call);
  if (outcome === "succeeded") throw new Violation("a truncated or foreign snapshot is rejected", summary);
  await actor.must(get("kv1/healed"));
}

/** After a restore, which a fault may interrupt, every node must answer as the cluster did during the save. */
async function checkRestore(actor: Actor, saved: Exchange): Promise<void> {
  const { cluster, random } = actor;
  const faults = Object.values(FAULTS);
  const fault = () => actor.pause(0, 60).then(() => faults[random.below(2 * faults.length)]?.(actor));
  // An archive with an earlier root key must be forced, and seals all nodes.
  const isForced = cluster.keySets.length > 1 || cluster.rootKeyRotations.length > 0;
  const path = isForced ? `${SNAPSHOT}-force` : SNAPSHOT;
  await refuseArchive(actor, put(path, saved.bytes.subarray(0, random.below(saved.bytes.length - 100))));
  if (cluster.rootKeyRotations.some((one) => one.outcome === "succeeded" && one.begunAt > saved.endedAt))
    await refuseArchive(actor, put(SNAPSHOT, saved.bytes));
  const restoring = actor.untilAnswered(async () => {
    await actor.onAllNodes((node) => bringUp(actor, node));
    return actor.send(
      { method: "PUT", path, body: saved.bytes, timeoutMs: 30_000 },
      random.chance(0.7) ? cluster.leader(random) : actor.anyNode(),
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
  await checkData(actor, saved);
  cluster.expiring.clear();
  await checkBackgroundWork(actor);
  if (cluster.keySets.length === 1 && random.chance(0.5)) return;
  await checkKeys(actor, saved);
  await checkRegisters(actor, saved);
}
