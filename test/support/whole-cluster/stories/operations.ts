// What operators do to a running cluster.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor, Story } from "../actor.ts";
import type { Keys } from "../cluster.ts";
import { type Call, type Exchange, field, text } from "../exchange.ts";
import type { Node } from "../node.ts";
import { bringUp, KEY_COUNTS, SERVES, untilAllVote } from "../operator.ts";
import { FAULTS, losePowerSoon, victim } from "./faults.ts";

/** New unseal keys that wait for their verification. */
interface Pending {
  readonly keys: Keys;
  readonly nonce: string;
  /** The index of the keys that authorized them. */
  readonly authorizedBy: number;
}

/** @returns the response to the last share, or the first failure */
async function enterShares(shares: Keys, enter: (key: string) => Promise<Exchange>): Promise<Exchange> {
  const [key = "", ...rest] = shares;
  const response = await enter(key);
  return rest.length > 0 && response.outcome === "succeeded" ? enterShares(rest, enter) : response;
}

/** With verification, so that a lost response cannot lose the keys. @returns `undefined` if a fault interfered */
async function beginRekey(actor: Actor): Promise<Pending | undefined> {
  const { currentKeys, keySets, clients } = actor.cluster;
  const now = clients.next();
  const authorizedBy = currentKeys.possibleDuring({ begunAt: now, endedAt: now }).at(-1) ?? 0;
  await actor.send({ method: "DELETE", path: "sys/rekey/init" });
  const begun = await actor.send({
    method: "PUT",
    path: "sys/rekey/init",
    body: { ...KEY_COUNTS, require_verification: true },
  });
  if (begun.outcome !== "succeeded") return undefined;
  const made = await enterShares(keySets[authorizedBy] ?? [], (key) =>
    actor.send({ method: "PUT", path: "sys/rekey/update", body: { key, nonce: text(begun, "nonce") } }),
  );
  const keys = field(made, "keys") as Keys | undefined;
  return keys && { keys, nonce: text(made, "verification_nonce"), authorizedBy };
}

async function verify(actor: Actor, { keys, nonce, authorizedBy }: Pending): Promise<void> {
  const { currentKeys, keySets, clients } = actor.cluster;
  const response = await currentKeys.change(keySets.push(keys) - 1, clients.next(), () =>
    enterShares(keys, (key) => actor.send({ method: "PUT", path: "sys/rekey/verify", body: { key, nonce } })),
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

async function stepDown(actor: Actor): Promise<void> {
  await actor.send({ method: "PUT", path: "sys/step-down" });
  await actor.pause(300);
}

async function moveLeadershipTo(actor: Actor, node: Node): Promise<void> {
  for (let left = 6; left > 0 && !node.leads; left--) await stepDown(actor);
}

export const OPERATIONS: Readonly<Record<string, Story>> = {
  "step-down": stepDown,
  "key-rotation": async (actor) => void (await actor.put("sys/rotate")),
  async seal(actor) {
    const node = actor.cluster.leader(actor.random);
    await actor.send({ method: "PUT", path: "sys/seal" }, node);
    await actor.pause(0, 3000);
    await bringUp(actor, node);
  },
  "work-pause": (actor) =>
    actor.alone("pause", async () => {
      const path = "sys/leases/pause";
      await actor.send({ method: "PUT", path });
      await actor.pause(500, 5000);
      await actor.must({ method: "DELETE", path });
    }),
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
  "member-replacement": (actor) =>
    actor.alone("replacement", async () => {
      const node = victim(actor);
      const removal: Call = {
        method: "PUT",
        path: "sys/storage/raft/remove-peer",
        body: { server_id: node.nodeId },
      };
      let mayBeRemoved = false;
      await actor.until(SERVES, `the removal of ${node.nodeId}`, async () => {
        const { outcome, summary } = await actor.send(removal);
        const isGone = summary.includes("there is no member");
        if (isGone && !mayBeRemoved) throw new Violation("failed requests have no effect", summary);
        mayBeRemoved ||= outcome === "unknown";
        return isGone || outcome === "succeeded";
      });
      node.replace();
      await actor.pause(0, 2000);
      await Promise.all([actor.random.chance(0.5) && losePowerSoon(actor, node), bringUp(actor, node)]);
      await untilAllVote(actor);
    }),
  async snapshot(actor) {
    const { cluster } = actor;
    const faults = Object.values(FAULTS);
    const fault = () => actor.pause(0, 60).then(() => faults[actor.random.below(faults.length + 4)]?.(actor));
    const saved = await actor.send(
      { method: "GET", path: "sys/storage/raft/snapshot" },
      cluster.leader(actor.random),
    );
    if (saved.outcome === "succeeded") cluster.snapshot = { saved, fault };
  },
};
