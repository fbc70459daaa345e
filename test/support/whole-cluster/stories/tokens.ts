// Users obtain, renew and wrap tokens and leases, and administrators take them away.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor, Story } from "../actor.ts";
import { type Call, CLIENT_ADDRESS, type Exchange, field, get, put, remove, text } from "../exchange.ts";
import { Fact, REJECTED, SLACK_MS } from "../models/fact.ts";
import { SECRET_PREFIX } from "../models/secrecy.ts";
import { appRoleLogin, enableAuth, podLogin } from "./logins.ts";
import * as steps from "./steps.ts";
import {
  aim,
  answered,
  change,
  createToken,
  HOUR_SECONDS,
  probe,
  READ,
  race,
  refuse,
  type Token,
  tokenOf,
  use,
  WRITE,
  watch,
  withdraw,
} from "./steps.ts";

const [TTL, MAX_TTL] = [4, 12];
const ROLE_TTLS = { token_ttl: TTL, token_max_ttl: MAX_TTL };
export const OTP_ROLE = { key_type: "otp", default_user: "user", cidr_list: "10.0.0.0/8" };

function revocationOf({ random }: Actor, { id, accessor }: Token): Call {
  return random.pick([
    put("auth/token/revoke", { token: id }),
    put("auth/token/revoke-accessor", { accessor }),
    { ...put("auth/token/revoke-self"), token: id },
  ]);
}

function creationBy({ id }: Token, type = "service"): Call {
  return { ...put("auth/token/create", { type, ttl: HOUR_SECONDS }), token: id };
}

async function childOf(actor: Actor, parent: Token, type?: string): Promise<Token> {
  return tokenOf(actor, await change(actor, creationBy(parent, type)), HOUR_SECONDS, {
    needs: [parent.fact],
  });
}

/** Each returns a request for a token with `TTL` and `MAX_TTL`, which it configures in another place. */
const TOKEN_SOURCES: Readonly<Record<string, (actor: Actor) => Promise<Call>>> = {
  explicit: async () => put("auth/token/create", { policies: ["user"], ttl: TTL, explicit_max_ttl: MAX_TTL }),
  async "token-role"(actor) {
    await change(actor, put(`auth/token/roles/${actor.name}`, { token_explicit_max_ttl: MAX_TTL }));
    return put(`auth/token/create/${actor.name}`, { policies: ["user"], ttl: TTL });
  },
  role: (actor) =>
    actor.random.chance(0.5) ? appRoleLogin(actor, "approle", ROLE_TTLS) : podLogin(actor, ROLE_TTLS),
  async "tuned-mount"(actor) {
    await enableAuth(actor);
    await change(
      actor,
      put(`sys/auth/${actor.name}/tune`, { default_lease_ttl: TTL, max_lease_ttl: MAX_TTL }),
    );
    return appRoleLogin(actor, actor.name, {});
  },
};

/** @param grants how many seconds a renewal adds from now, if it asks for `increment` */
async function renewUntilExpiry(actor: Actor, creation: Call, grants = (increment: number) => increment) {
  const created = await change(actor, creation);
  const { id, accessor, fact } = tokenOf(actor, created, TTL);
  for (const increment of [8, HOUR_SECONDS]) {
    await actor.pause(500, 1500);
    const endOf = (nowMs: number, createdMs: number): number =>
      Math.min(nowMs + grants(increment) * 1000, createdMs + MAX_TTL * 1000);
    fact.latestEndMs = created.endedMs + MAX_TTL * 1000 + SLACK_MS;
    const renewal = actor.random.pick([
      { ...put("auth/token/renew-self", { increment }), token: id },
      put("auth/token/renew", { token: id, increment }),
      put("auth/token/renew-accessor", { accessor, increment }),
    ]);
    const renewed = await use(actor, fact, renewal);
    if (renewed.outcome !== "succeeded") break;
    fact.earliestEndMs = endOf(renewed.begunMs, created.begunMs) - SLACK_MS;
    fact.latestEndMs = endOf(renewed.endedMs, created.endedMs) + SLACK_MS;
    steps.requireReportedTtl(fact, renewed);
  }
  await probeAroundExpiry(actor, fact);
}

export async function probeAroundExpiry(
  actor: Actor,
  fact: Fact,
  ...dependent: readonly Fact[]
): Promise<void> {
  const { world } = actor.cluster;
  await world.sleep(fact.earliestEndMs - 200 - world.nowMs);
  await use(actor, fact);
  await world.sleep(fact.latestEndMs + 1 - world.nowMs);
  await probe(actor, fact, ...dependent);
}

/** @returns a fact about the unwrapping */
function wrappingOf(actor: Actor, wrapped: Exchange, ttlSeconds: number): Fact {
  const token = text(wrapped, "wrap_info.token");
  const call = actor.random.pick([
    { ...put("sys/wrapping/unwrap"), token },
    put("sys/wrapping/unwrap", { token }),
  ]);
  return watch(actor, call, { uses: 1 }).begins(wrapped, ttlSeconds);
}

function wrap(actor: Actor, call: Call, ttlSeconds: number): Promise<Exchange> {
  return actor.must({ ...call, headers: { "X-Vault-Wrap-TTL": `${ttlSeconds}s` } });
}

/** A one-time SSH password has a lease, and needs no external system. */
async function leaseOf(
  actor: Actor,
  path: string,
  owner: Token,
  { ttlSeconds = HOUR_SECONDS, needs = [] as Fact[] } = {},
) {
  const issued = await change(actor, { ...put(path, { ip: "10.0.0.9" }), token: owner.id });
  const verify = { ...put(`${path.split("/")[0]}/verify`, { otp: text(issued, "data.key") }), token: "" };
  const fact = watch(actor, verify, { uses: 1, needs: [owner.fact, ...needs] }).begins(issued, ttlSeconds);
  const body = { lease_id: text(issued, "lease_id") };
  return { fact, body, expectDeletion: () => steps.expectDeletion(actor, put("sys/leases/lookup", body)) };
}

export const TOKEN_STORIES: Readonly<Record<string, Story>> = {
  async revocation(actor) {
    const [token, other] = await Promise.all([createToken(actor), createToken(actor)]);
    const value = SECRET_PREFIX + actor.name;
    const own = watch(
      actor,
      { ...get("cubbyhole/own"), token: token.id },
      { field: "data.value", needs: [token.fact] },
    );
    await change(actor, { ...put("cubbyhole/own", { value }), token: token.id }, [own, value]);
    await refuse(
      actor,
      { ...get("cubbyhole/own"), token: other.id },
      { ...put("auth/token/revoke", { token: token.id }), token: other.id },
    );
    await withdraw(actor, revocationOf(actor, token), token.fact, own);
    await refuse(
      actor,
      put("auth/token/renew", { token: token.id }),
      put("auth/token/lookup-accessor", token),
    );
  },
  async "tree-revocation"(actor) {
    const parent = await createToken(actor);
    const child = await childOf(actor, parent);
    const grandchild = await childOf(actor, child, actor.random.pick(["service", "service", "batch"]));
    const { expectDeletion } = await leaseOf(actor, "otp/creds/shared", child);
    await probe(actor, child.fact, grandchild.fact);
    await aim(actor, 0.7);
    // A child that is created during the revocation must not survive it.
    const creator = actor.random.pick([parent, child]);
    const [, late] = await Promise.all([
      answered(
        actor,
        steps.recording(actor, [[parent.fact, REJECTED]], () =>
          actor.send(put("auth/token/revoke", { token: parent.id })),
        ),
      ),
      actor.pause(0, 3).then(() => use(actor, creator.fact, creationBy(creator))),
    ]);
    const tree = [child, grandchild];
    if (late.outcome === "succeeded")
      tree.push(tokenOf(actor, late, HOUR_SECONDS, { needs: [creator.fact] }));
    await probe(actor, ...tree.map(({ fact }) => fact));
    expectDeletion();
    for (const { accessor } of tree) actor.cluster.expiring.set(accessor, undefined);
  },
  async orphans(actor) {
    const parent = await createToken(actor);
    const child = tokenOf(actor, await change(actor, creationBy(parent)), HOUR_SECONDS);
    await refuse(actor, { ...put("auth/token/create", { no_parent: true }), token: parent.id });
    await withdraw(actor, put("auth/token/revoke-orphan", { token: parent.id }), parent.fact, child.fact);
  },
  async expiration(actor) {
    const type = actor.random.pick(["service", "batch"]);
    const { id, fact } = await createToken(actor, {
      ttl: actor.random.between(2, 8),
      type,
      renewable: false,
    });
    await probe(actor, fact);
    await actor.send({ ...put("auth/token/renew-self", { increment: HOUR_SECONDS }), token: id });
    await probeAroundExpiry(actor, fact);
    // Requests keep arriving during an outage, so some are among the first that a restarted node serves.
    let isRejected = false;
    for (let left = 100; left > 0 && !isRejected; left--) {
      const reading = use(actor, fact, { ...READ, token: id, timeoutMs: 500 });
      actor.begin(reading.then(({ outcome }) => (isRejected ||= outcome === "rejected")));
      await actor.pause(50, 350);
    }
  },
  async "expired-parent"(actor) {
    const parent = await createToken(actor, { ttl: TTL });
    const created = await use(actor, parent.fact, creationBy(parent));
    if (created.outcome !== "succeeded") return;
    const child = tokenOf(actor, created, HOUR_SECONDS, { needs: [parent.fact] });
    actor.cluster.expiring.set(child.accessor, parent.fact);
    await probeAroundExpiry(actor, parent.fact, child.fact);
  },
  ...Object.fromEntries(
    Object.entries(TOKEN_SOURCES).map(([name, source]): [string, Story] => [
      `${name}-renewal`,
      async (actor) => renewUntilExpiry(actor, await source(actor)),
    ]),
  ),
  "periodic-renewal": (actor) =>
    renewUntilExpiry(
      actor,
      put("auth/token/create", { policies: ["user"], period: TTL, explicit_max_ttl: MAX_TTL }),
      () => TTL,
    ),
  async "limited-uses"(actor) {
    const uses = actor.random.between(1, 3);
    const { fact } = await createToken(actor, { num_uses: uses }, { uses });
    await race(actor, fact, uses + actor.random.between(-1, 2));
  },
  async "single-use"(actor) {
    const tokens = await Promise.all([1, 2, 3].map(() => createToken(actor, { num_uses: 1 }, { uses: 1 })));
    await Promise.all(tokens.map(({ fact }) => race(actor, fact, 1)));
  },
  async "bound-addresses"(actor) {
    const create = async (role: string, cidr: string): Promise<Exchange> => {
      await change(
        actor,
        put(`auth/token/roles/${role}`, { token_bound_cidrs: cidr, allowed_policies: "user" }),
      );
      return change(actor, put(`auth/token/create/${role}`, { ttl: HOUR_SECONDS }));
    };
    const { id, fact } = tokenOf(actor, await create(actor.name, CLIENT_ADDRESS), HOUR_SECONDS);
    await actor.onAllNodes((node) => use(actor, fact, { ...WRITE, token: id }, node));
    // A standby must not replace the client's address by its own.
    const token = text(await create(`${actor.name}-nodes`, "10.0.0.0/24"), "auth.client_token");
    await refuse(actor, ...[READ, READ, WRITE, WRITE].map((call) => ({ ...call, token })));
    await refuse(actor, put(`auth/token/create/${actor.name}`, { policies: ["unlisted"] }));
  },
  async wrapping(actor) {
    const wrapped = await wrap(actor, READ, HOUR_SECONDS);
    if (field(wrapped, "data")) throw new Violation("a wrapped response hides its data", wrapped.summary);
    const fact = wrappingOf(actor, wrapped, HOUR_SECONDS);
    await actor.send(put("sys/wrapping/lookup", { token: text(wrapped, "wrap_info.token") }));
    for (const response of await race(actor, fact, actor.random.between(1, 3)))
      if (field(response, "data.value") !== `${SECRET_PREFIX}0`)
        throw new Violation("acknowledged data survives", response.summary);
  },
  async "wrapping-limits"(actor) {
    await refuse(actor, { ...READ, token: text(await wrap(actor, READ, HOUR_SECONDS), "wrap_info.token") });
    const fact = wrappingOf(actor, await wrap(actor, READ, 3), 3);
    await actor.pause(3000 + SLACK_MS + 1);
    await use(actor, fact);
  },
  async rewrapping(actor) {
    const wrapped = await wrap(actor, put("auth/token/create", { policies: ["user"] }), HOUR_SECONDS);
    const old = wrappingOf(actor, wrapped, HOUR_SECONDS);
    const rewrap = put("sys/wrapping/rewrap", { token: text(wrapped, "wrap_info.token") });
    const rewrapped = await change(actor, rewrap, [old, REJECTED]);
    const fact = wrappingOf(actor, rewrapped, HOUR_SECONDS);
    const accessor = text(rewrapped, "wrap_info.accessor");
    if (actor.random.chance(0.7)) await race(actor, fact, 2);
    else await withdraw(actor, put("auth/token/revoke-accessor", { accessor }), fact);
  },
  async "lease-revocation"(actor) {
    const path = `otp/creds/${actor.name}`;
    for (const role of [actor.name, `${actor.name}-kept`])
      await change(actor, put(`otp/roles/${role}`, OTP_ROLE));
    const [owner, role] = [await createToken(actor), new Fact(`the leases of ${path}`)];
    role.values.add(true, { begunAt: 1, endedAt: 1 });
    const [first, second, third, kept] = await Promise.all([
      leaseOf(actor, path, owner, { needs: [role] }),
      leaseOf(actor, path, owner, { needs: [role] }),
      leaseOf(actor, `${path}-kept`, owner),
      leaseOf(actor, `${path}-kept`, owner),
    ]);
    await withdraw(actor, put("sys/leases/revoke", first.body), first.fact);
    await withdraw(actor, put(`sys/leases/revoke-prefix/${path}`), role, second.fact);
    await race(actor, kept.fact, 2);
    await withdraw(actor, revocationOf(actor, owner), owner.fact, third.fact);
    for (const { expectDeletion } of [first, second, third]) expectDeletion();
  },
  async "lease-expiry"(actor) {
    const { name } = actor;
    const mount = new Fact(`the mount ${name}`);
    await change(actor, put(`sys/mounts/${name}`, { type: "ssh" }), [mount, true]);
    await change(actor, put(`${name}/roles/any`, OTP_ROLE));
    const owner = await createToken(actor);
    const lasting = await leaseOf(actor, `${name}/creds/any`, owner, { needs: [mount] });
    await change(actor, put(`sys/mounts/${name}/tune`, { default_lease_ttl: 3, max_lease_ttl: 3 }));
    const brief = await leaseOf(actor, `${name}/creds/any`, owner, { ttlSeconds: 3, needs: [mount] });
    brief.expectDeletion();
    await actor.send(put("sys/leases/renew", { ...brief.body, increment: HOUR_SECONDS }));
    await actor.pause(3000 + SLACK_MS + 1);
    await use(actor, brief.fact);
    if (actor.random.chance(0.5)) return;
    await withdraw(actor, remove(`sys/mounts/${name}`), mount, lasting.fact);
    lasting.expectDeletion();
  },
};
