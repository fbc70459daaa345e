// Users store and encrypt data, and administrators move it.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, type Story, succeeded } from "../actor.ts";
import { type Call, type Exchange, field, type Interval, text } from "../exchange.ts";
import { Access } from "../models/access.ts";
import { SECRET_PREFIX } from "../models/secrecy.ts";
import type { Node } from "../node.ts";
import { createToken, FIXED_SECRET, LEASE_SECONDS, LEASED_SECRET, mount } from "./credentials.ts";

const SURVIVES = "acknowledged data survives";
const KEYS = ["kv1/a", "kv2/data/b", "kv2/data/c"] as const;
const USER_POLICY = `
  path "${FIXED_SECRET}" { capabilities = ["read"] }
  path "${LEASED_SECRET}" { capabilities = ["update"] }
  path "transit/sign/*" { capabilities = ["update"] }
  path "auth/token/create" { capabilities = ["update"] }`;

/** Creates what all stories share. */
export async function prepareData(actor: Actor): Promise<void> {
  await actor.put("sys/mounts/kv1", { type: "kv" });
  await actor.put("sys/mounts/kv2", { type: "kv", options: { version: "2" } });
  await actor.put("sys/mounts/transit", { type: "transit" });
  await actor.put("sys/mounts/ssh", { type: "ssh", config: { default_lease_ttl: `${LEASE_SECONDS}s` } });
  await actor.put("ssh/roles/otp", { key_type: "otp", default_user: "user", cidr_list: "10.0.0.0/8" });
  await actor.put("sys/auth/approle", { type: "approle" });
  await actor.put("sys/policies/acl/user", { policy: USER_POLICY });
  await actor.put(FIXED_SECRET, { value: `${SECRET_PREFIX}0` });
  for (const key of KEYS)
    actor.recheck(
      async (node, state) => void (await actor.untilAnswered(() => read(actor, key, node, state))),
    );
}

function valueIn(response: Exchange): number {
  const value = field(response, "data.data.value") ?? field(response, "data.value") ?? 0;
  return Number(String(value).replace(SECRET_PREFIX, ""));
}

async function read(actor: Actor, key: string, node?: Node, state?: Interval): Promise<Exchange> {
  const { registers } = actor.cluster;
  const response = await actor.send({ method: "GET", path: key }, node);
  if (response.outcome === "rejected" && response.status !== 404) succeeded(response);
  if (response.status === 200 || response.status === 404)
    registers.read(key, valueIn(response), state ?? response);
  const version = field(response, "data.metadata.version");
  if (typeof version === "number") registers.sawVersion(key, version, valueIn(response));
  return response;
}

/** @param seen for a check-and-set, the read that it builds on */
async function write(actor: Actor, key: string, seen?: Exchange): Promise<void> {
  const { registers } = actor.cluster;
  const value = registers.newValue();
  const data = { value: SECRET_PREFIX + value };
  const options = seen && { cas: field(seen, "data.metadata.version") ?? 0 };
  const response = await actor.send({
    method: "PUT",
    path: key,
    body: key.startsWith("kv1") ? data : { data, options },
  });
  if (response.outcome === "rejected" && !seen) succeeded(response);
  registers.wrote({ key, kind: seen ? "cas" : "write", expected: seen ? valueIn(seen) : 0, value }, response);
  const version = field(response, "data.version");
  if (typeof version === "number") registers.sawVersion(key, version, value);
}

async function useKv(actor: Actor, key: string): Promise<void> {
  const { world } = actor.cluster;
  const untilMs = world.nowMs + actor.random.between(500, 4000);
  while (world.nowMs < untilMs) {
    if (actor.random.chance(0.5)) await write(actor, key);
    const seen = await read(actor, key);
    if (key.startsWith("kv2") && seen.status === 200 && actor.random.chance(0.5))
      await write(actor, key, seen);
    await actor.pause(0, actor.random.pick([2, 300, 800]));
  }
}

export const DATA_STORIES: Readonly<Record<string, Story>> = {
  async kv(actor) {
    const key = actor.random.pick(KEYS);
    await Promise.all([useKv(actor, key), useKv(actor, key)]);
  },
  async encryption(actor) {
    const key = `transit/keys/${actor.name}`;
    const plaintext = btoa(SECRET_PREFIX + actor.name);
    const encrypt = async () =>
      text(await actor.put(`transit/encrypt/${actor.name}`, { plaintext }), "data.ciphertext");
    await actor.put(key);
    const old = await encrypt();
    await Promise.all([actor.put(`${key}/rotate`), actor.put(`${key}/rotate`)]);
    const current = await encrypt();
    if (Number(/^vault:v(\d+)/.exec(current)?.[1]) < 3)
      throw new Violation(SURVIVES, `${key} lost a rotation: ${current}`);
    const oldVersion = new Access(`version 1 of ${key}`);
    const decrypt = async (node: Node, state?: Interval): Promise<void> => {
      for (const [ciphertext, access] of [
        [old, oldVersion],
        [current, new Access(key)],
      ] as const) {
        const call: Call = { method: "PUT", path: `transit/decrypt/${actor.name}`, body: { ciphertext } };
        const response = await actor.untilAnswered(() => actor.send(call, node));
        access.judge(response, state);
        if (response.status === 200 && field(response, "data.plaintext") !== plaintext)
          throw new Violation(SURVIVES, response.summary);
      }
    };
    actor.recheck(decrypt);
    await decrypt(actor.anyNode());
    const body = { min_decryption_version: 2 };
    succeeded(await actor.change(oldVersion.granted, false, { method: "PUT", path: `${key}/config`, body }));
    await actor.onAllNodes((node) => decrypt(node));
  },
  // A signature has no commit that would notice a revocation, and may wait long for its turn.
  "queued-signatures": (actor) =>
    actor.alone("signatures", async () => {
      await actor.put(`transit/keys/${actor.name}`, { type: "ecdsa-p384" });
      const { id } = await createToken(actor);
      const node = actor.cluster.leader(actor.random);
      const { machine } = node;
      const sign: Call = {
        method: "PUT",
        path: `transit/sign/${actor.name}`,
        token: id,
        body: { input: "AA==" },
      };
      machine.cryptoMs += 400;
      const signatures = Promise.all(Array.from({ length: 8 }, () => actor.send(sign, node)));
      await actor.pause(50, 300);
      const revoked = await actor.send(
        { method: "PUT", path: "auth/token/revoke", body: { token: id } },
        node,
      );
      // A standby checks against its own state, which may not have the revocation yet.
      if (revoked.outcome === "succeeded" && node.leads) {
        const late = new Violation(
          "queued work ends with its access",
          `${node.name} signs after ${revoked.summary}`,
        );
        machine.onSign = () => actor.cluster.world.fail(late);
      }
      await signatures;
      machine.cryptoMs -= 400;
      machine.onSign = () => {};
    }),
  async "mount-move"(actor) {
    const [from, to] = [actor.name, `${actor.name}-moved`];
    const value = SECRET_PREFIX + actor.name;
    const readAt = async (path: string, access: Access, node: Node, state?: Interval): Promise<void> => {
      const response = await actor.untilAnswered(() =>
        actor.send({ method: "GET", path: `${path}/x` }, node),
      );
      access.judge(response, state);
      if (response.status === 200 && field(response, "data.value") !== value)
        throw new Violation(SURVIVES, response.summary);
    };
    await mount(actor, `sys/mounts/${from}`, { type: "kv" });
    await actor.put(`${from}/x`, { value });
    const [oldPath, newPath] = [new Access(`the mount ${from}`), new Access(`the mount ${to}`)];
    await readAt(from, oldPath, actor.anyNode());
    // A move is acknowledged by its status, not by the response that starts it.
    await oldPath.granted.change(false, actor.cluster.clients.next(), async () => {
      const started = await actor.untilAnswered(() =>
        actor.send({ method: "PUT", path: "sys/remount", body: { from, to } }),
      );
      const id = field(started, "data.migration_id");
      let last = started;
      await actor.until("the cluster serves again", `the move of ${from}`, async () => {
        last = await actor.send({ method: "GET", path: id ? `sys/remount/status/${id}` : `${to}/x` });
        return id ? field(last, "data.migration_info.status") === "success" : last.status === 200;
      });
      return last;
    });
    actor.recheck((node, state) => readAt(to, newPath, node, state));
    await actor.onAllNodes((node) => Promise.all([readAt(from, oldPath, node), readAt(to, newPath, node)]));
    if (actor.random.chance(0.5)) return;
    succeeded(await actor.change(newPath.granted, false, { method: "DELETE", path: `sys/mounts/${to}` }));
    await actor.onAllNodes((node) => readAt(to, newPath, node));
  },
};
