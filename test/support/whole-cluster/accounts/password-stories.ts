// Applications read the passwords of static roles, and operators rotate them.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor } from "../actor.ts";
import { type Exchange, text } from "../exchange.ts";
import { DOUBT_MS } from "./obstacles.ts";
import type { AccountStory, Scene } from "./scene.ts";
import { loseNext, nextStatement, strikeAt } from "./troubles.ts";

/** Its password changes only on request, so nothing repairs a wrong one. */
export const DAILY = "daily";

export async function rotate(
  actor: Actor,
  { rotations, obstacles, world }: Scene,
  name = DAILY,
): Promise<Exchange> {
  const request = { begunMs: world.nowMs, endedMs: Number.POSITIVE_INFINITY };
  rotations.get(name)?.requests.push(request);
  const exchange = await actor.send({ method: "PUT", path: `brief/rotate-role/${name}` });
  if (exchange.outcome !== "succeeded") return exchange;
  request.endedMs = exchange.endedMs;
  // The password that replaces an uncertain one is sent again a full wait after its own rotation.
  if (obstacles.lasts("server")) await obstacles.during("server", async () => {}, DOUBT_MS);
  return exchange;
}

/** A pause stops rotations, but is no excuse for a wrong password. @throws Violation */
export async function checkPasswords(actor: Actor, { rotations, obstacles, world }: Scene): Promise<void> {
  for (const role of rotations.values()) {
    role.checkOnTime(world.nowMs);
    if (!obstacles.isOverdue(0, "pause")) continue;
    const read = await actor.send({ method: "GET", path: `brief/static-creds/${role.name}` });
    if (!obstacles.isOverdue(0, "pause")) continue;
    if (read.outcome !== "succeeded" || !role.wasValid(text(read, "data.password"), read))
      throw new Violation("static passwords work", read.summary);
  }
}

export const PASSWORD_STORIES = {
  async rotations(actor, scene) {
    const name = actor.random.pick([DAILY, DAILY, "periodic"]);
    for (let left = actor.random.between(1, 3); left > 0; left--) {
      // A second request may arrive while the statement of the first one waits.
      const statement = nextStatement(actor, scene, `"${name}"`, { waitMs: actor.random.pick([0, 500]) });
      const second = statement.then(async () => actor.random.chance(0.6) && rotate(actor, scene, name));
      await Promise.all([rotate(actor, scene, name), second]);
      await actor.pause(0, 5000);
    }
  },
  async "interrupted-rotation"(actor, scene) {
    await Promise.all([strikeAt(actor, scene, `"${DAILY}"`), rotate(actor, scene)]);
  },
  /** The statement of the first rotation is executed after those of any that follow soon. */
  async "late-rotation"(actor, scene) {
    const lose = () => loseNext(actor, scene, `"${DAILY}"`, 50_000);
    // If the leader's repetition is lost too, the next request meets an unfinished change.
    await Promise.all([lose().then(async () => actor.random.chance(0.5) && lose()), rotate(actor, scene)]);
    for (let left = 8; left > 0; left--) await actor.pause(1000, 6000).then(() => rotate(actor, scene));
  },
} satisfies Record<string, AccountStory>;
