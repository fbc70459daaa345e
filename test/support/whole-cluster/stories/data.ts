// Users store and encrypt data, and administrators move it.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, type Story, succeeded } from "../actor.ts";
import { type Call, type Exchange, field, get, type Interval, put, remove, text } from "../exchange.ts";
import { Fact, REJECTED } from "../models/fact.ts";
import { SECRET_PREFIX } from "../models/secrecy.ts";
import { KUBERNETES_HOST } from "../neighbors.ts";
import type { Node } from "../node.ts";
import { SERVES } from "../operator.ts";
import { enableAuth } from "./logins.ts";
import {
  aim,
  answered,
  change,
  createToken,
  type Effect,
  FIXED_SECRET,
  HOUR_SECONDS,
  policyOf,
  probe,
  recording,
  refuse,
  shuffled,
  use,
  WRITE,
  watch,
  withdraw,
} from "./steps.ts";
import { OTP_ROLE, probeAroundExpiry } from "./tokens.ts";

const SURVIVES = "acknowledged data survives";
const KEYS = ["kv1/a", "kv2/data/b", "kv2/data/c"] as const;
const USER_POLICY = policyOf({
  ...{ [FIXED_SECRET]: "read", [WRITE.path]: "create update", "kv2/data/counted-*": "create update" },
  ...{ "+/creds/*": "update", "auth/token/create": "update" },
  ...{ "transit/sign/*": "update", "transit/random": "update" },
});
const KEPT_VERSIONS = 3;

/** Creates what all stories share. */
export async function prepareData(actor: Actor): Promise<void> {
  await actor.put("sys/mounts/kv1", { type: "kv" });
  await actor.put("sys/mounts/kv2", { type: "kv", options: { version: "2" } });
  await actor.put("sys/mounts/transit", { type: "transit" });
  await actor.put("sys/mounts/otp", { type: "ssh", config: { default_lease_ttl: HOUR_SECONDS } });
  await actor.put("otp/roles/shared", OTP_ROLE);
  await enableAuth(actor, "approle");
  await actor.put("sys/auth/kubernetes", { type: "kubernetes" });
  await actor.put("auth/kubernetes/config", {
    kubernetes_host: KUBERNETES_HOST,
    token_reviewer_jwt: "a.b.c",
  });
  await actor.put("sys/policies/acl/user", USER_POLICY);
  await actor.put(FIXED_SECRET, { value: `${SECRET_PREFIX}0` });
}

/** @param saved the snapshot that has been restored @throws Violation */
export async function checkRegisters(actor: Actor, saved?: Interval): Promise<void> {
  for (const key of KEYS)
    await actor.onAllNodes((node) => actor.untilAnswered(() => read(actor, key, node, saved)));
  actor.cluster.registers.check();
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
  await aim(actor, 0.7);
  const untilMs = world.nowMs + actor.random.between(500, 2500);
  while (world.nowMs < untilMs) {
    if (actor.random.chance(0.5)) await write(actor, key);
    const seen = await read(actor, key);
    if (key.startsWith("kv2") && seen.status === 200 && actor.random.chance(0.5))
      await write(actor, key, seen);
    await actor.pause(0, actor.random.pick([2, 300, 1200]));
  }
}

function patch(path: string, data: object): Call {
  return {
    method: "PATCH",
    path,
    body: { data },
    headers: { "Content-Type": "application/merge-patch+json" },
  };
}

/** One client changes a secret of KV version 2 at random, and a list of its versions predicts each read. */
async function useVersions(actor: Actor): Promise<void> {
  const { name, random } = actor;
  const mount = random.pick(["kv2", name]);
  const [data, metadata] = [`${mount}/data/${name}`, `${mount}/metadata/${name}`];
  let versions: { value: string; state: "live" | "deleted" | "destroyed" }[] = [];
  const readable = (at: number) =>
    versions[at]?.state === "live" && at >= versions.length - KEPT_VERSIONS ? versions[at].value : REJECTED;
  const predict = () => [readable(versions.length - 1), ...[0, 1, 2].map(readable)];
  const facts = ["", "?version=1", "?version=2", "?version=3"].map((query) =>
    watch(actor, get(data + query), { field: "data.data.value" }),
  );
  const write = (step: number): Call => {
    const [value, cas] = [`${SECRET_PREFIX}${step}`, versions.length];
    const mayPatch = readable(cas - 1) !== REJECTED && random.chance(0.3);
    versions.push({ value, state: "live" });
    return { ...(mayPatch ? patch(data, {}) : put(data)), body: { data: { value }, options: { cas } } };
  };
  const mark = (operation: string, state: "live" | "deleted" | "destroyed") => (): Call => {
    const gone = versions.findLastIndex((one) => one.state !== "live");
    const at = state === "live" && gone >= 0 ? gone : random.below(versions.length);
    if (versions[at] && versions[at].state !== "destroyed") versions[at].state = state;
    const isLatest = operation === "delete" && at === versions.length - 1;
    return isLatest ? remove(data) : put(`${mount}/${operation}/${name}`, { versions: [at + 1] });
  };
  const [deletion, undeletion] = [mark("delete", "deleted"), mark("undelete", "live")];
  const destruction = mark("destroy", "destroyed");
  const purge = (): Call => {
    versions = [];
    return remove(metadata);
  };
  if (mount === name) await change(actor, put(`sys/mounts/${name}`, { type: "kv-v2" }));
  await change(
    actor,
    put(mount === name ? `${name}/config` : metadata, { max_versions: KEPT_VERSIONS, cas_required: true }),
  );
  const middle = shuffled(actor, [write, deletion, destruction, undeletion, write]);
  const order = [write, write, deletion, undeletion, ...middle];
  for (const [step, next] of [...order, ...(random.chance(0.4) ? [purge, write] : [])].entries()) {
    const before = predict();
    const call = next(step);
    const effects = predict().map((value, at): Effect => [facts[at] as Fact, value]);
    await change(actor, call, ...effects.filter(([, value], at) => value !== before[at]));
    if (next === undeletion) await Promise.all(facts.map((fact) => use(actor, fact)));
    const stale = step === 1 ? [undefined, 0, 1, 3] : next === deletion ? [0] : [];
    await refuse(actor, ...stale.map((cas) => put(data, { data: { value: "stale" }, options: { cas } })));
  }
}

/** Writes through each change of leader. The version shows how many writes were executed. */
async function countWrites(actor: Actor, node: Node): Promise<void> {
  const { leaderChangesAtMs, world } = actor.cluster;
  let [least, most] = [0, 0];
  const write = async (token: string): Promise<Exchange> => {
    const written = await actor.send(
      { ...put(`kv2/data/${actor.name}-${node.name}`, { data: {} }), token },
      node,
    );
    if (written.outcome === "unknown") most++;
    if (written.outcome !== "succeeded") return written;
    const version = Number(field(written, "data.version"));
    if (version <= least || version > ++most)
      throw new Violation("a write runs once", `version ${version} follows ${least}: ${written.summary}`);
    least = version;
    return written;
  };
  for (const atMs of leaderChangesAtMs) {
    if (atMs < world.nowMs) continue;
    await world.sleep(atMs - 300 - world.nowMs);
    const limited = actor.random.chance(0.4) && (await createToken(actor, { num_uses: 3 }, { uses: 3 }));
    await aim(actor, 1);
    for (let left = 3; left > 0; left--)
      await (limited ? limited.fact.judge(() => write(limited.id)) : write(actor.cluster.rootToken));
    if (limited) await use(actor, limited.fact);
  }
}

export const DATA_STORIES: Readonly<Record<string, Story>> = {
  async kv(actor) {
    const key = actor.random.pick(KEYS);
    await Promise.all([useKv(actor, key), useKv(actor, key)]);
  },
  "counted-writes": async (actor) => void (await actor.onAllNodes((node) => countWrites(actor, node))),
  "kv-versions": useVersions,
  async "kv-expiry"(actor) {
    const path = `kv2/data/${actor.name}`;
    await change(actor, put(`kv2/metadata/${actor.name}`, { delete_version_after: "3s" }));
    const written = await change(actor, put(path, { data: { a: "1" } }));
    await probeAroundExpiry(actor, watch(actor, get(path)).begins(written, 3));
  },
  async "kv-patches"(actor) {
    const path = `kv2/data/${actor.name}`;
    await change(actor, put(path, { data: { a: "0" } }));
    const facts = ["b", "c", "d"].map(
      (key) => [key, watch(actor, get(path), { field: `data.data.${key}` })] as const,
    );
    await aim(actor);
    await Promise.all(
      facts.map(([key, fact]) =>
        recording(actor, [[fact, key]], () => actor.send(patch(path, { [key]: key })))(),
      ),
    );
    await Promise.all(facts.map(([, fact]) => use(actor, fact)));
  },
  async "kv-deletion"(actor) {
    const folder = `kv1/${actor.name}`;
    const [secret, list] = [
      watch(actor, get(`${folder}/a`)),
      watch(actor, get(`${folder}?list=true`), { field: "data.keys" }),
    ];
    await change(actor, put(`${folder}/b`, { a: "1" }), [list, ["b"]]);
    await change(actor, put(`${folder}/a`, { a: "1" }), [list, ["a", "b"]], [secret, true]);
    await change(actor, remove(`${folder}/a`), [list, ["b"]], [secret, REJECTED]);
  },
  async encryption(actor) {
    const key = `transit/keys/${actor.name}`;
    const plaintext = btoa(SECRET_PREFIX + actor.name);
    const exists = new Fact(key);
    const encrypt = async (version: number, needs: Fact[]): Promise<Fact> => {
      const ciphertext = text(
        await actor.put(`transit/encrypt/${actor.name}`, { plaintext }),
        "data.ciphertext",
      );
      if (!ciphertext.startsWith(`vault:v${version}:`))
        throw new Violation(SURVIVES, `${key} is not at version ${version}: ${ciphertext}`);
      const fact = watch(actor, put(`transit/decrypt/${actor.name}`, { ciphertext }), {
        field: "data.plaintext",
        needs,
      });
      fact.values.add(plaintext, { begunAt: 1, endedAt: 1 });
      return fact;
    };
    await change(actor, put(key), [exists, true]);
    const old = await encrypt(1, [exists]);
    const rotated = new Fact(`version 3 of ${key}`);
    const rotate = () => change(actor, put(`${key}/rotate`));
    await recording(actor, [[rotated, true]], () =>
      Promise.all([rotate(), rotate()]).then(() => actor.must(get(key))),
    )();
    const current = await encrypt(3, [exists, rotated]);
    await refuse(actor, remove(key), get(`transit/export/encryption-key/${actor.name}`));
    await withdraw(
      actor,
      put(`${key}/config`, { min_decryption_version: 2, deletion_allowed: true }),
      old,
      current,
    );
    if (actor.random.chance(0.5)) await withdraw(actor, remove(key), exists, current);
  },
  // A signature has no commit that would notice a revocation, and may wait long for its turn.
  "queued-signatures": (actor) =>
    actor.alone("signatures", async () => {
      await actor.put(`transit/keys/${actor.name}`, { type: "ecdsa-p384" });
      const id = text(await actor.put("auth/token/create", { policies: ["user"] }), "auth.client_token");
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
    const [from, to, value] = [actor.name, `${actor.name}-moved`, SECRET_PREFIX + actor.name];
    const [old, moved] = [from, to].map((path) =>
      watch(actor, get(`${path}/x`), { field: "data.value" }),
    ) as [Fact, Fact];
    await change(actor, put(`sys/mounts/${from}`, { type: "kv" }));
    await change(actor, put(`${from}/x`, { value }), [old, value]);
    await refuse(actor, put(`sys/mounts/${from}`, { type: "kv" }), put("sys/remount", { from, to: "kv1" }));
    await aim(actor, 0.7);
    // A move is acknowledged by its status, not by the response that starts it.
    await recording(
      actor,
      [
        [old, REJECTED],
        [moved, value],
      ],
      async () => {
        let last = succeeded(await answered(actor, () => actor.send(put("sys/remount", { from, to }))));
        const status = get(`sys/remount/status/${text(last, "data.migration_id")}`);
        await actor.until(SERVES, `the move of ${from}`, async () => {
          last = await actor.send(status);
          return field(last, "data.migration_info.status") === "success";
        });
        return last;
      },
    )();
    await probe(actor, old, moved);
  },
  async "mount-disabled"(actor) {
    const [path, { nodes, leftovers }] = [`sys/mounts/${actor.name}`, actor.cluster];
    const secret = watch(actor, get(`${actor.name}/x`));
    await change(actor, put(path, { type: "kv" }));
    const uuid = text(await actor.must(get(path)), "data.uuid");
    await change(actor, put(`${actor.name}/x`, { a: "1" }), [secret, true]);
    await Promise.all([
      withdraw(actor, remove(path), secret),
      actor.pause(150, 160).then(() => actor.send(put(`${actor.name}/late`, { a: "1" }))),
    ]);
    leftovers.set(`the data of ${path}`, async () =>
      nodes.every(({ records }) => !records.keys().some((key) => key.includes(`${uuid}/`))),
    );
    // The path may still be in use by the removal.
    await answered(actor, () => actor.send(put(path, { type: "kv" })));
    await probe(actor, secret);
  },
};
