// What operators do to a running cluster, and the effect that each action must have.

import { recordTerm } from "#core/barrier/sealed-record.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor, Story } from "../actor.ts";
import type { Keys } from "../cluster.ts";
import { type Exchange, field, get, put, remove, text } from "../exchange.ts";
import type { Node } from "../node.ts";
import { bringUp, enterKeys, KEY_COUNTS, SERVES, untilAllVote, withNodeDown } from "../operator.ts";
import { LOG_DIRECTORY } from "../platform/file-system.ts";
import { LEADER_FAULTS, losePowerSoon, victim } from "./faults.ts";
import { change, READ, WRITE, withSlowDisks } from "./steps.ts";

const HAS_EFFECT = "an operator's action has its effect";

/** New unseal keys that wait for their verification. */
interface Pending {
  readonly keys: Keys;
  readonly nonce: string;
  /** The index of the keys that authorized them. */
  readonly authorizedBy: number;
}

/** @returns the response to the last share, or the first failure */
export async function enterShares(
  shares: Keys,
  enter: (key: string) => Promise<Exchange>,
): Promise<Exchange> {
  const [key = "", ...rest] = shares;
  const response = await enter(key);
  return rest.length > 0 && response.outcome === "succeeded" ? enterShares(rest, enter) : response;
}

function rekeyPath({ cluster }: Actor, step: string): string {
  return `sys/${cluster.settings.seal === "shamir" ? "rekey" : "rekey-recovery-key"}/${step}`;
}

/** With verification, so that a lost response cannot lose the keys. @returns `undefined` if a fault interfered */
async function beginRekey(actor: Actor): Promise<Pending | undefined> {
  const { currentKeys, keySets, clients } = actor.cluster;
  const now = clients.next();
  const authorizedBy = currentKeys.possibleDuring({ begunAt: now, endedAt: now }).at(-1) ?? 0;
  await actor.send({ method: "DELETE", path: rekeyPath(actor, "init") });
  const begun = await actor.send({
    method: "PUT",
    path: rekeyPath(actor, "init"),
    body: { ...KEY_COUNTS, require_verification: true },
  });
  if (begun.outcome !== "succeeded") return undefined;
  const made = await enterShares(keySets[authorizedBy] ?? [], (key) =>
    actor.send({
      method: "PUT",
      path: rekeyPath(actor, "update"),
      body: { key, nonce: text(begun, "nonce") },
    }),
  );
  const keys = field(made, "keys") as Keys | undefined;
  return keys && { keys, nonce: text(made, "verification_nonce"), authorizedBy };
}

async function verify(actor: Actor, { keys, nonce, authorizedBy }: Pending): Promise<void> {
  const { currentKeys, keySets, clients } = actor.cluster;
  const response = await currentKeys.change(keySets.push(keys) - 1, clients.next(), () =>
    enterShares(keys, (key) =>
      actor.send({ method: "PUT", path: rekeyPath(actor, "verify"), body: { key, nonce } }),
    ),
  );
  if (
    response.outcome === "succeeded" &&
    !currentKeys.possibleDuring({ ...response, begunAt: response.begunAt - 1 }).includes(authorizedBy)
  )
    throw new Violation("replaced keys authorize nothing", response.summary);
}

async function rekey(actor: Actor): Promise<void> {
  const pending = await beginRekey(actor);
  if (pending) await verify(actor, pending);
}

export async function stepDown(actor: Actor): Promise<void> {
  const { cluster, random } = actor;
  const [node, isAlone] = [cluster.leader(random), cluster.troubles.watch()];
  let hasLeft = !node.leads;
  const asked = actor.send(put("sys/step-down"));
  for (let left = 600; left > 0 && !hasLeft; left--) hasLeft = await actor.pause(5).then(() => !node.leads);
  const { outcome, summary } = await asked;
  if (outcome === "succeeded" && !hasLeft && isAlone()) throw new Violation(HAS_EFFECT, summary);
  await actor.pause(100);
}

export async function moveLeadershipTo(actor: Actor, node: Node): Promise<void> {
  for (let left = 6; left > 0 && !node.leads; left--) await stepDown(actor);
}

/** A sealed node serves nothing until it gets enough different shares. */
async function seal(actor: Actor): Promise<void> {
  const { cluster, random } = actor;
  const node = cluster.leader(random);
  const { process } = node;
  if (process) cluster.sealedByHand.add(process);
  await withNodeDown(actor, node, async () => {
    const isUndisturbed = !cluster.inProgress.has(`bring up ${node.name}`);
    if ((await actor.send(put("sys/seal"), node)).outcome !== "succeeded" || !isUndisturbed) return;
    const [first, second] = cluster.keySets.at(-1) ?? [];
    const shares = [{ key: first }, { key: first }, { reset: true }, { key: second }];
    for (const call of [READ, WRITE, ...shares.map((body) => put("sys/unseal", body)), READ]) {
      const response = await actor.send(call, node);
      if (response.outcome === "succeeded" && field(response, "sealed") !== true && node.process === process)
        throw new Violation("a sealed node serves nothing", response.summary);
    }
    await actor.pause(0, 1500);
  });
}

/** Each of several concurrent rotations adds a key. Reads the key's term from the disks, below the barrier. */
async function rotateKey(actor: Actor, beside?: () => Promise<unknown>): Promise<void> {
  const termOfNewRecord = async (name: string): Promise<number> => {
    await change(actor, put(`kv1/${name}`, { a: "1" }));
    const records = actor.cluster.nodes.flatMap(({ records }) => [...records]);
    const [, stored] = records.find(([key]) => key.endsWith(`/${name}`)) ?? [];
    return (stored && recordTerm(decodeStored(stored).value)) ?? Number.NaN;
  };
  const before = await termOfNewRecord(`${actor.name}-before`);
  const rotations = [1, 2, 3].map(() => change(actor, put("sys/rotate")));
  await Promise.all([...rotations, beside?.()]);
  if (actor.random.chance(0.5)) await actor.pause(0, 3000);
  const added = (await termOfNewRecord(`${actor.name}-after`)) - before;
  if (added < rotations.length)
    throw new Violation(HAS_EFFECT, `${rotations.length} rotations by ${actor.name} add ${added} keys`);
}

/** A new root key encrypts the keyring again, while other keys are being added to it. */
export function rotateBothKeys(actor: Actor): Promise<void> {
  const rotateRoot = () => actor.pause(20, 40).then(() => actor.send(put("sys/rotate/root")));
  return withSlowDisks(actor, () => rotateKey(actor, rotateRoot));
}

async function switchAuditDevice(actor: Actor, name: string): Promise<void> {
  const [path, file] = [`sys/audit/${name}`, `${LOG_DIRECTORY}/${name}.log`];
  const { secrecy } = actor.cluster;
  for (const call of [put(path, { type: "file", options: { file_path: file } }), remove(path)]) {
    const { summary } = await change(actor, call);
    await actor.onAllNodes(async (node) => {
      for (const request of [READ, WRITE]) {
        const response = await actor.send(request, node);
        if (response.outcome !== "succeeded" || secrecy.mayFailToAudit) continue;
        if (secrecy.isAudited(response, file) !== (call.method === "PUT"))
          throw new Violation(HAS_EFFECT, `${summary}, and then ${response.summary}`);
      }
    });
  }
}

export function pauseWork(actor: Actor, maxMs = 5000): Promise<void> {
  return actor.alone("pause", async () => {
    await actor.send(put("sys/leases/pause"));
    await actor.pause(500, maxMs);
    await actor.must(remove("sys/leases/pause"));
  });
}

/** The removed node runs on for a while, and also restarts with its data, but must not return. */
async function replaceMember(actor: Actor): Promise<void> {
  const node = victim(actor);
  const { nodeId } = node;
  let mayBeRemoved = false;
  await actor.until(SERVES, `the removal of ${nodeId}`, async () => {
    const { outcome, summary } = await actor.send(put("sys/storage/raft/remove-peer", { server_id: nodeId }));
    const isGone = summary.includes("there is no member");
    if (isGone && !mayBeRemoved) throw new Violation("failed requests have no effect", summary);
    mayBeRemoved ||= outcome === "unknown";
    return isGone || outcome === "succeeded";
  });
  await actor.pause(0, 1500);
  if (actor.random.chance(0.5)) {
    node.kill();
    node.start();
    await actor.pause(300);
    await enterKeys(actor, node, actor.cluster.keySets.at(-1) ?? []);
    await actor.pause(2500);
  }
  const served = await actor.send({ ...WRITE, timeoutMs: 1000 }, node);
  if (served.outcome === "succeeded") throw new Violation("a removed member serves nothing", served.summary);
  const members = await actor.must(get("sys/storage/raft/configuration"));
  if (members.bytes.includes(`"node_id":"${nodeId}"`))
    throw new Violation(HAS_EFFECT, `${nodeId} is in ${members.summary}`);
  node.replace();
  await Promise.all([actor.random.chance(0.5) && losePowerSoon(actor, node), bringUp(actor, node)]);
  await untilAllVote(actor);
}

export const LEADER_CHANGES: Readonly<Record<string, Story>> = {
  ...LEADER_FAULTS,
  "step-down": stepDown,
  seal,
};

/** These disturb no other story. */
export const ROUTINES: Readonly<Record<string, Story>> = {
  "key-rotation": rotateKey,
  "audit-device": async (actor) =>
    void (await Promise.all([1, 2].map((at) => switchAuditDevice(actor, `${actor.name}-${at}`)))),
};

export const OPERATIONS: Readonly<Record<string, Story>> = {
  "work-pause": (actor) => pauseWork(actor),
  /** A restore checks its effect. With Shamir, a rekey replaces the root key. */
  async "root-key-rotation"(actor) {
    const { settings, rootKeyRotations } = actor.cluster;
    if (settings.seal !== "shamir") rootKeyRotations.push(await actor.send(put("sys/rotate/root")));
  },
  rekey: (actor) => actor.alone("rekey", () => rekey(actor)),
  "abandoned-rekey": (actor) =>
    actor.alone("rekey", async () => {
      const node = actor.cluster.leader(actor.random);
      const abandoned = await beginRekey(actor);
      if (abandoned === undefined) return;
      await stepDown(actor);
      await rekey(actor);
      await moveLeadershipTo(actor, node);
      await verify(actor, abandoned);
    }),
  "member-replacement": (actor) => actor.alone("replacement", () => replaceMember(actor)),
};

export async function saveSnapshot(actor: Actor): Promise<void> {
  actor.cluster.snapshot = await actor.must(get("sys/storage/raft/snapshot"));
}
