// What must hold for the database once all stories have ended.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor } from "../actor.ts";
import { bringUp } from "../operator.ts";
import { revokeRole } from "./lease-stories.ts";
import { DELAY_MS, DOUBT_MS } from "./obstacles.ts";
import { checkPasswords } from "./password-stories.ts";
import { HOUR_MS, ROLES, type Scene, STRANGER } from "./scene.ts";

/** An interrupted creation is looked for when it is abandoned, and again when its statement can no longer come. */
const CLEANUP_MS = 2 * DOUBT_MS;

/** @throws Violation */
export async function checkAccounts(actor: Actor, scene: Scene): Promise<void> {
  const { obstacles, server, world } = scene;
  while (!obstacles.isOverdue(0)) await actor.pause(1000);
  await checkPasswords(actor, scene);
  // No client may know of such a lease, because a response was lost.
  for (const { path } of [ROLES.lasting, ROLES.blocked, ROLES.shared, ROLES.spare])
    await revokeRole(actor, scene, path);
  const untilMs = world.nowMs + CLEANUP_MS;
  for (let left = leftovers(scene); left.length > 0; left = leftovers(scene)) {
    if (world.nowMs > untilMs) throw new Violation("no account outlives its lease", left.join(", "));
    await actor.pause(1000);
  }
  const lost = scene.permanent.find((name) => !server.admits(name));
  if (lost) throw new Violation("accounts of others stay", lost);
  if (actor.random.chance(0.3)) await missWindow(actor, scene);
  actor.cluster.secrecy.check();
}

/** A restore leaves the accounts that were created after its snapshot without a lease. */
function leftovers({ server, restores, permanent }: Scene): string[] {
  const isLost = (createdMs: number): boolean =>
    restores.some(
      ({ saving, restoring }) => createdMs > saving.begunMs && createdMs < restoring.endedMs + DOUBT_MS,
    );
  return [...server.catalog.accounts]
    .filter(([name, { createdMs }]) => ![...permanent, STRANGER].includes(name) && !isLost(createdMs))
    .map(([name]) => name);
}

/** The cluster is down for a whole rotation window, runs between two windows, and then in the next one. */
async function missWindow(actor: Actor, scene: Scene): Promise<void> {
  const { cluster, random } = actor;
  for (const hours of [3.5, 4].slice(random.below(2))) {
    await scene.obstacles.during("cluster", async () => {
      for (const node of cluster.nodes) node.kill();
      await cluster.world.sleep(hours * HOUR_MS + random.between(-20_000, 600_000) - cluster.world.nowMs);
      await actor.onAllNodes((node) => bringUp(actor, node));
    });
    await actor.pause(DELAY_MS + 2000);
    await checkPasswords(actor, scene);
  }
}
