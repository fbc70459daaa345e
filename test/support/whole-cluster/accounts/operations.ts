// Operators pause background work and restore snapshots while applications keep running.
import { type Actor, succeeded } from "../actor.ts";
import { DAILY, rotate } from "./password-stories.ts";
import type { AccountStory, Scene } from "./scene.ts";
import { loseNext } from "./troubles.ts";

const PAUSE = "sys/leases/pause";

/** Runs `work` during a pause, which may be that of another story. */
async function paused(actor: Actor, { obstacles }: Scene, work: () => Promise<unknown>): Promise<void> {
  if (actor.cluster.inProgress.has("pause")) return void (await work());
  await actor.alone("pause", () =>
    obstacles.during("pause", async () => {
      await actor.put(PAUSE);
      await work();
      await actor.must({ method: "DELETE", path: PAUSE });
    }),
  );
}

async function saveAndRestore(actor: Actor, scene: Scene): Promise<void> {
  const { cluster, random } = actor;
  const path = "sys/storage/raft/snapshot";
  const saving = succeeded(
    await actor.untilAnswered(() => actor.send({ method: "GET", path }, cluster.leader(random))),
  );
  await actor.pause(0, 20_000);
  // The database gets a password that the snapshot lacks, sometimes only after the restore.
  await Promise.all([
    random.chance(0.15) && loseNext(actor, scene, `"${DAILY}"`, 30_000),
    rotate(actor, scene),
  ]);
  const restore = () =>
    scene.obstacles.during("restore", async () => {
      const restoring = { begunMs: scene.world.nowMs, endedMs: Number.POSITIVE_INFINITY };
      scene.restores.push({ saving, restoring });
      const call = { method: "PUT", path, body: saving.bytes, timeoutMs: 30_000 } as const;
      restoring.endedMs = succeeded(
        await actor.untilAnswered(() => actor.send(call, cluster.leader(random))),
      ).endedMs;
    });
  if (random.chance(0.4)) return restore();
  await paused(actor, scene, async () => {
    await actor.pause(0, 3000).then(restore);
    await actor.pause(5000, 35_000);
  });
}

export const ACCOUNT_OPERATIONS = {
  "work-pause": (actor, scene) => paused(actor, scene, () => actor.pause(1000, 25_000)),
  restore: (actor, scene) => actor.alone("restore", () => saveAndRestore(actor, scene)),
} satisfies Record<string, AccountStory>;
