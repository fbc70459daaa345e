// An operator's routine: initializing, unsealing and restarting.
import type { Actor } from "./actor.ts";
import { type Keys, PEER_TOKEN } from "./cluster.ts";
import { field, get, put, text } from "./exchange.ts";
import type { Node } from "./node.ts";

export const KEY_COUNTS = { secret_shares: 2, secret_threshold: 2 };
const RECOVERY_COUNTS = { recovery_shares: 2, recovery_threshold: 2 };
export const SERVES = "the cluster serves again";

export async function foundCluster(actor: Actor): Promise<void> {
  const { cluster } = actor;
  const [first] = cluster.nodes;
  const isShamir = cluster.settings.seal === "shamir";
  if (cluster.peer) await foundPeer(actor, cluster.peer);
  first.start();
  const made = await actor.must(put("sys/init", isShamir ? KEY_COUNTS : RECOVERY_COUNTS), first);
  cluster.rootToken = text(made, "root_token");
  cluster.keySets.push(field(made, isShamir ? "keys" : "recovery_keys") as Keys);
  await bringUp(actor, first);
  const body = { server_stabilization_time: "1s" };
  if (!cluster.backend) await actor.must(put("sys/storage/raft/autopilot/configuration", body), first);
  await actor.onAllNodes((node) => bringUp(actor, node));
  await untilAllVote(actor);
}

async function foundPeer(actor: Actor, peer: Node): Promise<void> {
  peer.start();
  const token = text(await actor.must(put("sys/init", RECOVERY_COUNTS), peer), "root_token");
  actor.cluster.peerRootToken = token;
  for (const call of [
    put("sys/mounts/transit", { type: "transit" }),
    put("transit/keys/unseal"),
    put("sys/policies/acl/unseal", { policy: 'path "transit/+/unseal" { capabilities = ["update"] }' }),
    put("auth/token/create-orphan", { id: PEER_TOKEN, policies: ["unseal"], period: "24h" }),
  ])
    await actor.must({ ...call, token }, peer);
}

export function untilAllVote(actor: Actor): Promise<void> {
  return actor.until(SERVES, "three voters", async () => {
    if (actor.cluster.backend)
      return (
        Object(field(await actor.send(get("sys/ha-status")), "nodes")).length >= actor.cluster.nodes.length
      );
    const members = await actor.send(get("sys/storage/raft/configuration"));
    const servers = (field(members, "data.config.servers") ?? []) as { voter: boolean }[];
    return servers.filter(({ voter }) => voter).length === actor.cluster.nodes.length;
  });
}

/** @returns whether the node is unsealed afterward */
export async function enterKeys(actor: Actor, node: Node, keys: Keys): Promise<boolean> {
  for (const body of [{ reset: true }, ...keys.map((key) => ({ key }))]) {
    const response = await actor.send({ method: "PUT", path: "sys/unseal", body }, node);
    if (response.outcome !== "succeeded") return false;
    if (field(response, "sealed") === false) return true;
  }
  return false;
}

/** Starts and unseals the node. It gets older keys too, since it may not have heard of a rekey yet. */
export function bringUp(actor: Actor, node: Node): Promise<void> {
  return actor.alone(`bring up ${node.name}`, () =>
    actor.until(SERVES, `${node.name} to unseal`, async () => {
      if (actor.cluster.inProgress.has(`down ${node.name}`)) return false;
      if (!node.process) {
        node.start();
        await actor.pause(300);
      }
      const { process } = node;
      const status = await actor.send({ method: "GET", path: "sys/seal-status" }, node);
      let isUnsealed = field(status, "sealed") === false;
      const { settings, sealedByHand } = actor.cluster;
      const needsKeys = settings.seal === "shamir" || (process && sealedByHand.has(process));
      if (status.outcome === "succeeded" && needsKeys)
        for (const keys of actor.cluster.keySets.toReversed())
          isUnsealed ||= await enterKeys(actor, node, keys);
      return isUnsealed && node.process === process;
    }),
  );
}

/** The node stays down until `outage` has ended. */
export async function withNodeDown(actor: Actor, node: Node, outage: () => Promise<void>): Promise<void> {
  await actor.alone(`down ${node.name}`, outage);
  await bringUp(actor, node);
}
