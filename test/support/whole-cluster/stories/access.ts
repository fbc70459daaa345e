// Users obtain and use credentials, and administrators take them away.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, type Story, succeeded } from "../actor.ts";
import { type Call, field, text } from "../exchange.ts";
import { Access } from "../models/access.ts";
import { SECRET_PREFIX } from "../models/secrecy.ts";
import {
  createToken,
  FIXED_SECRET,
  LEASE_SECONDS,
  LEASED_SECRET,
  mount,
  probe,
  probeAround,
  READ,
  race,
  recheckToken,
  type Token,
  tokenOf,
  use,
} from "./credentials.ts";

function revoke(actor: Actor, { id, accessor, access }: Token): Promise<unknown> {
  const call = actor.random.pick<Omit<Call, "method">>([
    { path: "auth/token/revoke", body: { token: id } },
    { path: "auth/token/revoke-accessor", body: { accessor } },
    { path: "auth/token/revoke-self", token: id },
  ]);
  return actor.change(access.granted, false, { method: "PUT", ...call });
}

/** @returns `undefined` if the parent could not create one */
async function childOf(actor: Actor, parent: Token, type = "service"): Promise<Token | undefined> {
  const created = await use(actor, parent, { method: "PUT", path: "auth/token/create", body: { type } });
  return created.outcome === "succeeded" ? tokenOf(actor, created, { needs: [parent.access] }) : undefined;
}

async function createRole(actor: Actor, method: string, settings: object): Promise<Call> {
  const role = `auth/${method}/role/${actor.name}`;
  await actor.put(role, { token_policies: ["user"], ...settings });
  const roleId = text(await actor.must({ method: "GET", path: `${role}/role-id` }), "data.role_id");
  const secretId = text(await actor.put(`${role}/secret-id`), "data.secret_id");
  return {
    method: "PUT",
    path: `auth/${method}/login`,
    token: "",
    body: { role_id: roleId, secret_id: secretId },
  };
}

export const ACCESS_STORIES: Readonly<Record<string, Story>> = {
  async revocation(actor) {
    const token = await createToken(actor);
    await probeAround(actor, [token], () => revoke(actor, token));
  },
  async "tree-revocation"(actor) {
    const parent = await createToken(actor);
    const child = await childOf(actor, parent);
    const grandchild = child && (await childOf(actor, child, actor.random.pick(["service", "batch"])));
    const tree = [child, grandchild].filter((token) => token !== undefined);
    await probeAround(actor, tree, async () => {
      // A child that is created during the revocation must not survive it.
      const [, late] = await Promise.all([
        revoke(actor, parent),
        actor.pause(0, 3).then(() => childOf(actor, parent)),
      ]);
      if (late) await probe(actor, late);
    });
  },
  async expiration(actor) {
    const token = await createToken(actor, {
      ttl: actor.random.between(2, 8),
      type: actor.random.pick(["service", "batch"]),
    });
    recheckToken(actor, token);
    await probe(actor, token);
    await actor.pause(Math.max(0, Math.ceil(token.access.latestEndMs - actor.cluster.world.nowMs)));
    // Requests keep arriving during an outage, so some are among the first that a restarted node serves.
    let isRejected = false;
    for (let left = 100; left > 0 && !isRejected; left--) {
      use(actor, token, { ...READ, timeoutMs: 500 }).then(
        ({ outcome }) => {
          isRejected ||= outcome === "rejected";
        },
        (error) => actor.cluster.world.fail(error),
      );
      await actor.pause(50, 350);
    }
  },
  async renewal(actor) {
    const token = await createToken(actor, { ttl: 5 });
    const { access } = token;
    recheckToken(actor, token);
    for (let left = actor.random.between(1, 3); left > 0; left--) {
      await actor.pause(500, 2500);
      const renewed = await use(actor, token, {
        method: "PUT",
        path: "auth/token/renew-self",
        body: { increment: 8 },
      });
      if (renewed.outcome === "succeeded")
        access.expiresAfter(Number(field(renewed, "auth.lease_duration")), renewed);
      if (renewed.outcome !== "unknown") continue;
      // It can take effect until the token expires.
      access.latestEndMs += 8000;
      break;
    }
    await actor.pause(2000, 5000);
    await probe(actor, token);
  },
  async "policy-change"(actor) {
    const path = `sys/policies/acl/${actor.name}`;
    const allowing = (capability: string) => ({
      policy: `path "${FIXED_SECRET}" { capabilities = ["${capability}"] }`,
    });
    const policy = new Access(`the policy ${actor.name}`);
    // The first write goes on the timeline too: an attempt with an unknown outcome may arrive late.
    const allow = () => actor.change(policy.granted, true, { method: "PUT", path, body: allowing("read") });
    succeeded(await allow());
    const token = await createToken(actor, { policies: [actor.name] }, { needs: [policy] });
    await probeAround(actor, [token], async () => {
      const denial = actor.random.pick<Call>([
        { method: "PUT", path, body: allowing("deny") },
        { method: "DELETE", path },
      ]);
      succeeded(await actor.change(policy.granted, false, denial));
      if (actor.random.chance(0.7)) return;
      await probe(actor, token);
      succeeded(await allow());
    });
  },
  async "limited-uses"(actor) {
    const uses = actor.random.between(1, 3);
    const { id, access } = await createToken(actor, { num_uses: uses }, { uses });
    await race(actor, access, { ...READ, token: id }, uses + actor.random.between(-1, 2));
  },
  async wrapping(actor) {
    const ttlSeconds = actor.random.pick([3, 3600, 3600]);
    const wrapped = await actor.must({ ...READ, headers: { "X-Vault-Wrap-TTL": `${ttlSeconds}s` } });
    const unwrap: Call = {
      method: "PUT",
      path: "sys/wrapping/unwrap",
      token: text(wrapped, "wrap_info.token"),
    };
    const access = new Access(`the wrapped response of ${actor.name}`, { uses: 1 });
    access.expiresAfter(ttlSeconds, wrapped);
    if (ttlSeconds === 3) await actor.pause(2000, 8000);
    for (const response of await race(actor, access, unwrap, actor.random.between(1, 3)))
      if (field(response, "data.value") !== `${SECRET_PREFIX}0`)
        throw new Violation("acknowledged data survives", response.summary);
  },
  async lease(actor) {
    const owner = await createToken(actor);
    const issue: Call = { method: "PUT", path: LEASED_SECRET, body: { ip: "10.0.0.9" } };
    const issued = await actor.untilAnswered(() => use(actor, owner, issue));
    const access = new Access(`the lease of ${actor.name}`, { needs: [owner.access], uses: 1 });
    access.expiresAfter(LEASE_SECONDS, issued);
    const body = { lease_id: text(issued, "lease_id") };
    await actor.random.pick<() => Promise<unknown>>([
      () => actor.change(access.granted, false, { method: "PUT", path: "sys/leases/revoke", body }),
      () => revoke(actor, owner),
      () => actor.pause(0, 500),
      () => actor.pause(4000, 10_000),
    ])();
    const verify: Call = {
      method: "PUT",
      path: "ssh/verify",
      token: "",
      body: { otp: text(issued, "data.key") },
    };
    await race(actor, access, verify, actor.random.between(1, 2));
  },
  async "secret-id"(actor) {
    const uses = actor.random.between(1, 2);
    const login = await createRole(actor, "approle", { secret_id_num_uses: uses });
    const access = new Access(`the secret ID of ${actor.name}`, { uses });
    for (const response of await race(actor, access, login, uses + actor.random.between(0, 2)))
      await probe(actor, tokenOf(actor, response));
  },
  async "auth-disabled"(actor) {
    const path = `sys/auth/${actor.name}`;
    await mount(actor, path, { type: "approle" });
    const login = await createRole(actor, actor.name, {});
    const method = new Access(`the auth method ${actor.name}`);
    const needs = [method];
    await probeAround(actor, [tokenOf(actor, await actor.must(login), { needs })], async () => {
      const disabling = actor.change(method.granted, false, { method: "DELETE", path });
      const [, late] = await Promise.all([
        disabling,
        actor.pause(0, 3).then(() => method.use(() => actor.send(login))),
      ]);
      if (late.outcome === "succeeded") await probe(actor, tokenOf(actor, late, { needs }));
    });
  },
};
