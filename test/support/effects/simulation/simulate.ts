// One run: clients and faults for some minutes, then peace. In the end server and store must agree.

import type { LeaseEntry } from "#core/leases/lease-entry.ts";
import { mountKey } from "#core/state/mount-entry.ts";
import { tokenKey } from "#core/state/token-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import { type Broken, Clients, ROBOTS, STRANGER } from "./clients.ts";
import { LOAN } from "./loans.ts";
import type { Plan } from "./plan.ts";
import { World } from "./world.ts";

/** Late statements, quiet times, pauses of a silent server, rejections: all are over by then. */
const PEACE_MS = 900_000;

export interface Run {
  seed: number;
  broken: Broken | undefined;
  events: readonly string[];
}

export async function simulate(plan: Plan): Promise<Run> {
  const world = await World.make(plan);
  const clients = new Clients(world);
  let broken: Broken | undefined;
  try {
    const prepared = clients.prepare();
    let isPrepared = false;
    void prepared.then(() => {
      isPrepared = true;
    });
    while (!isPrepared) await world.turn(world.nowMs + 10);
    const startMs = world.nowMs;
    const actions = [...plan.actions];
    for (let next = actions.shift(); next; next = actions.shift()) {
      while (world.nowMs < startMs + next.atMs) await world.turn(startMs + next.atMs);
      world.note(next.kind);
      clients.begin(next);
    }
    while (clients.areWaiting) await world.turn(world.nowMs + 1000);
    Object.assign(world.server, { isCalm: true, isAway: false, isRejecting: false });
    const peaceMs = world.nowMs + PEACE_MS;
    while (world.nowMs < peaceMs) await world.turn(peaceMs);
    // A periodic change may just have begun, or a lease may just have expired.
    const latestMs = world.nowMs + 10_000;
    while (world.nowMs < latestMs && isInProgress(world)) await world.turn(world.nowMs + 100);
    broken = clients.broken ?? disagreement(world) ?? unknownPassword(world, clients, plan);
  } catch (error) {
    broken = { invariant: "the simulation itself", message: String((error as Error).stack) };
  } finally {
    world.end();
  }
  return { seed: plan.seed, broken, events: world.events };
}

function isInProgress(world: World): boolean {
  const isChanging = passwordsOf(world).some(([, { next }]) => next);
  return isChanging || [...world.leases].some(([, { state }]) => state !== "live");
}

function disagreement(world: World): Broken | undefined {
  const { core, server, restores } = world;
  const { leases } = world;
  const byAccount = new Map<string, LeaseEntry>();
  for (const [id, lease] of leases) {
    const { account = "" } = lease.server ?? {};
    if (byAccount.has(account)) return { invariant: "no two leases share an account", message: id };
    byAccount.set(account, lease);
    if (lease.state !== "live")
      return { invariant: "nothing is left to revoke", message: `${id}: ${lease.state}` };
    if (lease.token !== undefined && !core.store.get(tokenKey(lease.token))) {
      return { invariant: "no lease outlives its token", message: id };
    }
    const known = server.accounts.get(account);
    // A restored lease may be of an account that was dropped since.
    if (restores.length > 0 || server.lateDrops.has(account)) continue;
    if (!known) return { invariant: "no lease without an account", message: id };
    if (known.untilWallMs < lease.expiresAtMs) {
      return { invariant: "no account ends before its lease", message: id };
    }
  }
  for (const [name] of server.accounts) {
    const isKnown = [STRANGER, LOAN, ...ROBOTS].includes(name) || byAccount.has(name);
    // Nobody can know the accounts that were made after a snapshot.
    if (!isKnown && restores.length === 0) return { invariant: "no account without a lease", message: name };
  }
  // If the response to a creation was lost, or could not be committed, nobody knows whose the account is.
  const isHeard = server.creations.get(STRANGER) === server.rejections.get(STRANGER);
  const isKnown = isHeard && world.losses === 0;
  if (isKnown && !server.accounts.has(STRANGER))
    return { invariant: "accounts of others stay", message: STRANGER };
  if (server.senders.has("staging")) return { invariant: "a copy touches nothing", message: "it did" };
  return undefined;
}

function unknownPassword(world: World, clients: Clients, { hasHistory }: Plan): Broken | undefined {
  const { core, server } = world;
  const mount = core.thread.router.findMount("root", "app/x");
  const isThere = core.store.allKeys(mountKey("root", "app/")).length > 0;
  if (isThere && !mount) return { invariant: "a mount is removed, or serves", message: "app/ does neither" };
  if (!mount) return undefined;
  // A change may have been in progress when its mount was removed, and its statement may come after the first one of the next mount.
  if (clients.hasUnmounted) return undefined;
  for (const [robot, found] of passwordsOf(world)) {
    // A history rejects the current password forever, and a restored one until the next rotation.
    const isBlocked = hasHistory && found.isReplaceable;
    if (isBlocked && world.restores.length > 0) continue;
    if (found.next && !isBlocked) return { invariant: "every change comes to its end", message: robot };
    const stored = found.current && utf8Text(found.current.reveal());
    if (server.accounts.get(robot)?.password !== stored) {
      return { invariant: "no password that nobody knows", message: robot };
    }
  }
  const returnedAtMs = clients.returnedAtMs.get(server.accounts.get(LOAN)?.password ?? "");
  // A restore may undo a check-in.
  if (returnedAtMs !== undefined && world.restores.every(({ snapshotMs }) => snapshotMs > returnedAtMs))
    return { invariant: "a returned password stops working", message: LOAN };
  return undefined;
}

/** As the store has them. */
function passwordsOf({ core }: World): [robot: string, credential: Credential][] {
  const mount = core.thread.router.findMount("root", "app/x");
  if (!mount) return [];
  const { effectServices, barrier } = core.thread;
  const transaction = new Transaction({ store: core.store, barrier, nowMs: core.clock.logTimeMs() });
  const credentials = effectServices.effects.credentials(transaction, "root", mount);
  return [...ROBOTS, LOAN].flatMap((robot) => {
    const found = credentials.find(robot === LOAN ? LOAN : "static", robot);
    return found ? [[robot, found] as [string, Credential]] : [];
  });
}
