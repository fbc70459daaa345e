// Applications obtain, renew and give up tokens and database accounts.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor } from "../actor.ts";
import { type Call, type Exchange, text } from "../exchange.ts";
import { Lifetime } from "./lifetime.ts";
import { DELAY_MS, SLACK_MS } from "./obstacles.ts";
import { type AccountStory, ROLES, type Role, type Scene, STRANGER } from "./scene.ts";
import { killLeader, loseNext, nextStatement, strikeAt } from "./troubles.ts";

const WORKS = "live credentials work";
const WATCH_MS = 500;
/** A renewal may wait 90 s for a connection, and its statement may arrive 60 s late. */
const RESEND_MS = 150_000;

interface Lease {
  readonly id: string;
  readonly username: string;
  readonly lifetime: Lifetime;
  readonly issued: Exchange;
}

/** Checks an account at the database, until it is gone or the run ends. @throws Violation */
async function watch(actor: Actor, scene: Scene, { username, lifetime, issued }: Lease, { expires }: Role) {
  const { server, obstacles } = scene;
  const password = text(issued, "data.password");
  // A restore brings back a lease, but not its account.
  let mayBeDropped = false;
  do {
    await actor.pause(WATCH_MS);
    const { now } = scene;
    const validity = expires && lifetime.validity(now);
    mayBeDropped ||= lifetime.mayHaveEnded({ ...now, begunMs: now.begunMs - WATCH_MS + 1 });
    if (!server.admits(username, password)) {
      if (!mayBeDropped && (!validity || now.endedMs < validity.earliestMs))
        throw new Violation(WORKS, `${username} of ${actor.name} cannot log in`);
    } else if (validity && now.endedMs > validity.latestMs)
      throw new Violation("only a renewal extends an account", `${username} of ${actor.name} logs in`);
    else if (!lifetime.mayBeLost(now) && obstacles.isOverdue(lifetime.endMs(now)))
      throw new Violation("accounts are locked on time", `${username} of ${actor.name} logs in`);
  } while (server.catalog.accounts.has(username));
}

interface Issue {
  readonly issued: Exchange;
  /** If it may be revoked before the response arrives. */
  readonly lifetime?: Lifetime;
}

function lifetimeOf({ name }: Actor, scene: Scene, role: Role): Lifetime {
  return new Lifetime(`the lease of ${name}`, role, scene);
}

function requestAccount(actor: Actor, { path }: Role, token?: string): Promise<Exchange> {
  return actor.send({ method: "GET", path, ...(token && { token }) });
}

function leaseOf(actor: Actor, scene: Scene, role: Role, given: Issue): Lease | undefined {
  const { issued, lifetime = lifetimeOf(actor, scene, role) } = given;
  if (issued.outcome !== "succeeded") return undefined;
  lifetime.issued(issued);
  scene.leases.getOrInsert(role.path, []).push(lifetime);
  const lease = { id: text(issued, "lease_id"), username: text(issued, "data.username"), lifetime, issued };
  actor.begin(watch(actor, scene, lease, role));
  return lease;
}

/** @returns `undefined` if a few attempts have failed */
async function obtain(actor: Actor, scene: Scene, role: Role, attempts = 4): Promise<Lease | undefined> {
  const issued = await requestAccount(actor, role);
  if (issued.outcome === "succeeded" || attempts === 1) return leaseOf(actor, scene, role, { issued });
  await actor.pause(500, 3000);
  return obtain(actor, scene, role, attempts - 1);
}

function renew(actor: Actor, { id, lifetime }: Lease, increment: number): Promise<Exchange> {
  const call: Call = { method: "PUT", path: "sys/leases/renew", body: { lease_id: id, increment } };
  return lifetime.renew(increment, () => actor.send(call));
}

/** Repeats a request that revokes all of these. */
function revokeAll(actor: Actor, lifetimes: readonly Lifetime[], call: Call): Promise<Exchange> {
  return actor.untilAnswered(async () => {
    const sent = actor.send(call);
    await Promise.all(lifetimes.map((lifetime) => lifetime.revoke(() => sent)));
    return sent;
  });
}

function revoke(actor: Actor, { id, lifetime }: Lease): Promise<Exchange> {
  return revokeAll(actor, [lifetime], {
    method: "PUT",
    path: "sys/leases/revoke",
    body: { lease_id: id, sync: false },
  });
}

export function revokeRole(actor: Actor, { leases }: Scene, path: string): Promise<Exchange> {
  const call: Call = { method: "PUT", path: `sys/leases/revoke-prefix/${path}`, body: { sync: false } };
  return revokeAll(actor, leases.get(path) ?? [], call);
}

/** Whether a pause or a restore could still bring back what has ended. */
function mayReturn({ cluster }: Actor, scene: Scene, lifetime: Lifetime): boolean {
  return cluster.inProgress.has("restore") || !scene.obstacles.isOverdue(lifetime.endMs(scene.now), "server");
}

/** @throws Violation unless the account lasts for `seconds` after the request */
function requireValidity(
  { server }: Scene,
  { username }: Lease,
  { begunMs }: Exchange,
  seconds: number,
): void {
  const untilMs = server.catalog.accounts.get(username)?.validUntilMs ?? 0;
  if (untilMs < begunMs + seconds * 1000 - SLACK_MS)
    throw new Violation("no account ends before its lease", `${username} is valid until ${untilMs} ms`);
}

/** @param story returns the request from which the account must last, and for how many seconds */
function renewals(
  story: (actor: Actor, scene: Scene, lease: Lease) => Promise<[Exchange, number] | undefined>,
): AccountStory {
  return async (actor, scene) => {
    const lease = await obtain(actor, scene, ROLES.lasting);
    const promised = lease && (await story(actor, scene, lease));
    if (promised && !scene.wasRestoredSince(lease.issued.begunMs)) requireValidity(scene, lease, ...promised);
  };
}

/** @param disturb finds the creation's statement by a part of it */
function creation(
  disturb: (
    actor: Actor,
    scene: Scene,
    marker: string,
    revokeOwner: () => Promise<unknown>,
  ) => Promise<unknown>,
  revocationChance = 0.5,
): AccountStory {
  return async (actor, scene) => {
    const role = ROLES.owned;
    const marker = `m${actor.random.next()}m`;
    const created = await actor.put("auth/token/create", {
      policies: ["user"],
      ttl: "1h",
      display_name: marker,
    });
    const token = text(created, "auth.client_token");
    const lifetime = lifetimeOf(actor, scene, role);
    const revokeOwner = () =>
      revokeAll(actor, [lifetime], { method: "PUT", path: "auth/token/revoke", body: { token } });
    let creations = 0;
    scene.server.interceptors.add((statement) => {
      if (statement.includes(marker) && statement.includes("CREATE ROLE") && ++creations > 1)
        throw new Violation("a write runs once", `${actor.name} has a second account`);
      return undefined;
    });
    const disturbing = disturb(actor, scene, marker, revokeOwner);
    const issued = await requestAccount(actor, role, token);
    leaseOf(actor, scene, role, { issued, lifetime });
    await disturbing;
    if (creations > 0 && issued.outcome === "unserved")
      throw new Violation("failed requests have no effect", issued.summary);
    if (actor.random.chance(revocationChance)) await revokeOwner();
  };
}

export const LEASE_STORIES = {
  async token(actor, scene) {
    const { random } = actor;
    const limits = {
      ttlSeconds: random.between(7, 14),
      maxSeconds: random.pick([25, 70]),
      isRenewable: random.chance(0.9),
    };
    const lifetime = new Lifetime(`the token of ${actor.name}`, limits, scene);
    const body = {
      policies: ["user"],
      ttl: limits.ttlSeconds,
      explicit_max_ttl: limits.maxSeconds,
      renewable: limits.isRenewable,
    };
    const created = await actor.put("auth/token/create", body);
    lifetime.issued(created);
    const token = text(created, "auth.client_token");
    const increment = random.between(7, 14);
    const renewal: Call = { method: "PUT", path: "auth/token/renew-self", token, body: { increment } };
    const renewsUntilMs = limits.isRenewable ? created.endedMs + random.pick([0, 10_000, 30_000, 60_000]) : 0;
    while (mayReturn(actor, scene, lifetime)) {
      await actor.pause(1500, 3500);
      const renews = scene.world.nowMs < renewsUntilMs;
      lifetime.judge(
        await (renews
          ? lifetime.renew(increment, () => actor.send(renewal))
          : actor.send({ method: "GET", path: "auth/token/lookup-self", token })),
      );
    }
  },
  async account(actor, scene) {
    const { random } = actor;
    const lease = await obtain(actor, scene, random.pick<Role>([ROLES.plain, ROLES.expiring, ROLES.slow]));
    if (!lease) return;
    const { lifetime, username } = lease;
    const increment = random.between(8, 14);
    for (let left = random.pick([0, 2, 6, 15]); left > 0; left--) {
      await actor.pause(2000, 4000);
      const renewed = await renew(actor, lease, increment);
      // The database may reject a renewal for its own reasons.
      if (renewed.outcome === "succeeded" || /lease (expired|not found|is not)/.test(renewed.summary))
        lifetime.judge(renewed);
      if (!scene.server.catalog.accounts.has(username)) return;
    }
    if (random.chance(0.3)) await revoke(actor, lease);
    while (mayReturn(actor, scene, lifetime)) await actor.pause(1000);
  },
  "revoked-owner": creation(async (actor, scene, marker, revokeOwner) => {
    await nextStatement(actor, scene, marker, { waitMs: 500 });
    await revokeOwner();
  }),
  "interrupted-creation": creation((actor, scene, marker) => strikeAt(actor, scene, marker)),
  /** Nothing revokes the lease, so the next leader must find the account without help. */
  "abandoned-creation": creation(async (actor, scene, marker) => {
    if (await nextStatement(actor, scene, marker, { responseMs: 1500 })) await killLeader(actor, scene);
  }, 0),
  "lost-creation": creation((actor, scene, marker) => loseNext(actor, scene, marker)),
  "rejected-creation": async (actor) => void (await requestAccount(actor, ROLES.broken)),
  /** Both renewals extend the account, and the database responds to the longer one last. */
  "crossing-renewals": renewals(async (actor, scene, lease) => {
    const held = nextStatement(actor, scene, lease.username, { responseMs: 1500 });
    const [longer, shorter] = await Promise.all([
      renew(actor, lease, 9000),
      held.then(() => renew(actor, lease, 6000)),
    ]);
    return longer.outcome === "succeeded" && shorter.outcome === "succeeded" ? [longer, 9000] : undefined;
  }),
  "late-renewal": renewals(async (actor, scene, lease) => {
    const [isLost] = await Promise.all([
      loseNext(actor, scene, lease.username, 20_000),
      renew(actor, lease, 6000),
    ]);
    const longer = await renew(actor, lease, 9000);
    if (!isLost || longer.outcome !== "succeeded") return undefined;
    while (!scene.obstacles.isOverdue(longer.endedMs + RESEND_MS)) await actor.pause(1000);
    return [longer, 9000];
  }),
  "failed-shortening": renewals(async (actor, scene, lease) => {
    const [isLost] = await Promise.all([
      loseNext(actor, scene, lease.username, 0),
      renew(actor, lease, 1000),
    ]);
    return isLost ? [lease.issued, ROLES.lasting.ttlSeconds] : undefined;
  }),
} satisfies Record<string, AccountStory>;

/** Each needs its role for itself, so a run has it at most once. */
export const SOLE_STORIES = {
  /** Revocations wait for a migration while leaders are killed. Later ones must still lock their accounts. */
  async "blocked-revocations"(actor, scene) {
    const obtained = await Promise.all(Array.from({ length: 7 }, () => obtain(actor, scene, ROLES.blocked)));
    const leases = obtained.filter((lease) => lease !== undefined);
    const migration = Promise.withResolvers<void>();
    scene.server.migration = migration.promise;
    for (const lease of leases.slice(0, 3)) await revoke(actor, lease);
    for (let left = actor.random.pick([0, 2, 2, 3]); left > 0; left--) {
      await actor.pause(2000, 5000);
      await killLeader(actor, scene);
    }
    await actor.pause(0, 20_000);
    for (const lease of leases.slice(3)) await revoke(actor, lease);
    await actor.pause(25_000);
    migration.resolve();
  },
  /** The second lease would replace the account of the first. */
  async "shared-name"(actor, scene) {
    if (await obtain(actor, scene, ROLES.shared, 1)) await requestAccount(actor, ROLES.shared);
  },
  async "taken-name"(actor, scene) {
    const { summary } = await requestAccount(actor, ROLES.taken);
    if (summary.includes("already exists") && !scene.server.admits(STRANGER))
      throw new Violation("accounts of others stay", summary);
  },
  async "mass-revocation"(actor, scene) {
    const obtained = await Promise.all([1, 2, 3].map(() => obtain(actor, scene, ROLES.spare)));
    const lifetimes = obtained.flatMap((lease) => lease?.lifetime ?? []);
    const call = actor.random.pick<Call>([
      { method: "DELETE", path: "sys/mounts/spare" },
      { method: "PUT", path: "sys/leases/revoke-prefix/spare/creds", body: { sync: false } },
    ]);
    await actor.pause(0, 5000);
    // One more account is being created at that moment.
    const lifetime = lifetimeOf(actor, scene, ROLES.spare);
    const statement = nextStatement(actor, scene, 'CREATE ROLE "v-spare', { waitMs: 500 });
    const creating = requestAccount(actor, ROLES.spare);
    const isBegun = (await statement) !== undefined;
    const sent = actor.send(call);
    const revoking = [...lifetimes, ...(isBegun ? [lifetime] : [])].map((one) => one.revoke(() => sent));
    const issued = await creating;
    if (isBegun) leaseOf(actor, scene, ROLES.spare, { issued, lifetime });
    await Promise.all([sent, ...revoking]);
    await actor.pause(DELAY_MS + SLACK_MS);
  },
} satisfies Record<string, AccountStory>;
