// The engines delete no key that appears during a rotation, even if an interrupted call may have created it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EgressError } from "#sdk/logical/egress.ts";
import type { AccountsWorld } from "#test/accounts/accounts-world.ts";
import { APPLICATION_KEY, addKey, keysOf, ROOT_KEY } from "#test/clouds/strict-cloud.ts";
import { CLOUDS, inCloud, strictWorld } from "#test/clouds/strict-worlds.ts";

const MINUTE_MS = 60_000;
const ROLE = { username: "robot", rotation_period: "4h" };

const idsOf = (world: AccountsWorld, user: string) =>
  inCloud(world, (things) => keysOf(things, user).map(({ AccessKeyId }) => AccessKeyId));
const served = async (world: AccountsWorld) =>
  (await world.must(world.core.get("m/static-creds/robot"))).data.access_key;

function loseNextChange(world: AccountsWorld): void {
  let changes = 0;
  world.faults = { losesResponse: () => ++changes === 1 };
}

/** Deletes the user's only unknown key, as an operator would. */
async function deleteLostKey(world: AccountsWorld, user: string, known: string): Promise<void> {
  const [kept, lost, ...others] = await idsOf(world, user);
  assert.deepEqual([kept, typeof lost, others], [known, "string", []]);
  await inCloud(world, (things) => things.delete(`key/${lost}`));
}

for (const name of CLOUDS) {
  for (const skewMs of [0, -3 * MINUTE_MS, 3 * MINUTE_MS])
    test(`${name}: a new static role keeps the application's key, with a skew of ${skewMs} ms`, async () => {
      await using started = await strictWorld(name);
      const { world, pass } = started;
      started.cloud.nowMs = () => world.core.clock.wallMs() + skewMs;
      world.core.clock.advanceMs(300);
      loseNextChange(world);
      assert.equal((await world.during(world.core.post("m/static-roles/robot", ROLE))).status, 409);
      await pass(5 * MINUTE_MS);
      await deleteLostKey(world, "robot", APPLICATION_KEY);
      await pass(15 * MINUTE_MS);
      assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, await served(world)]);
    });

  test(`${name}: a scheduled rotation serves the old key until its lost one is deleted`, async () => {
    await using started = await strictWorld(name);
    const { world, pass } = started;
    await inCloud(world, (things) => things.delete(`key/${APPLICATION_KEY}`));
    await world.must(world.core.post("m/static-roles/robot", ROLE));
    const first = await served(world);
    let lostAtMs: number | undefined;
    const { clock } = world.core;
    world.faults = {
      losesResponse() {
        if (lostAtMs !== undefined) return false;
        lostAtMs = clock.wallMs();
        return true;
      },
    };
    started.cloud.onCall = () => {
      if (lostAtMs !== undefined && clock.wallMs() < lostAtMs + 20 * MINUTE_MS)
        throw new EgressError("unreachable", "the cloud cannot be reached");
    };
    await pass(290 * MINUTE_MS);
    assert.equal(await served(world), first);
    await deleteLostKey(world, "robot", first);
    await pass(55 * MINUTE_MS);
    assert.deepEqual(await idsOf(world, "robot"), [first, await served(world)]);
  });

  test(`${name}: a root rotation completes when its lost key is deleted`, async () => {
    await using started = await strictWorld(name);
    const { world, pass } = started;
    world.core.clock.advanceMs(300);
    loseNextChange(world);
    await world.during(world.core.post("m/config/rotate-root"));
    await pass(5 * MINUTE_MS);
    await deleteLostKey(world, "coffer", ROOT_KEY);
    await pass(20 * MINUTE_MS);
    const { data } = await world.must(world.core.get(name === "aws" ? "m/config/root" : "m/config"));
    assert.notEqual(data.access_key, ROOT_KEY);
    assert.deepEqual(await idsOf(world, "coffer"), [data.access_key]);
  });

  test(`${name}: a key that an operator creates while a rotation is pending is kept`, async () => {
    await using started = await strictWorld(name);
    const { world, pass } = started;
    const { clock } = world.core;
    started.cloud.onCall = (action) => {
      if (action === "CreateAccessKey") throw new EgressError("unusable answer", "the connection was closed");
    };
    await world.during(world.core.post("m/static-roles/robot", ROLE));
    started.cloud.onCall = () => {
      throw new EgressError("unreachable", "the cloud cannot be reached");
    };
    await pass(30 * MINUTE_MS);
    const id = "AKIAOFTHEOPERATOR";
    await inCloud(world, (things) => addKey(things, { user: "robot", id, nowMs: clock.wallMs() }));
    started.cloud.onCall = () => {};
    await pass(30 * MINUTE_MS);
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, id]);
    await inCloud(world, (things) => things.delete(`key/${id}`));
    await pass(120 * MINUTE_MS);
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, await served(world)]);
  });

  test(`${name}: a key that someone creates together with the role is kept`, async () => {
    await using started = await strictWorld(name);
    const { world, cloud } = started;
    world.server.set(`key/${APPLICATION_KEY}`, undefined);
    cloud.throttlesEvery = 0;
    let listings = 0;
    cloud.onCall = (action) => {
      if (action !== "ListAccessKeys" || ++listings !== 2) return;
      const things = new Map();
      addKey(things, { user: "robot", id: APPLICATION_KEY, nowMs: cloud.nowMs() });
      for (const [key, value] of things) world.server.set(key, value);
    };
    await world.must(world.core.post("m/static-roles/robot", ROLE));
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, await served(world)]);
  });

  test(`${name}: a static role is rejected while its user has two active keys`, async () => {
    await using world = (await strictWorld(name)).world;
    const id = "AKIASECOND";
    await inCloud(world, (things) => addKey(things, { user: "robot", id, nowMs: world.core.clock.wallMs() }));
    const { errors } = await world.during(world.core.post("m/static-roles/robot", ROLE));
    assert.match(errors.join(), /two active access keys/);
    assert.equal((await world.core.get("m/static-roles/robot")).status, 404);
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, id]);
  });

  test(`${name}: a new static role names the existing key that a rotation will delete`, async () => {
    await using world = (await strictWorld(name)).world;
    const { warnings } = await world.must(world.core.post("m/static-roles/robot", ROLE));
    assert.match(warnings.join(), new RegExp(`${APPLICATION_KEY}.*deletes it at the next rotation`));
  });

  test(`${name}: a new key that the first listing omits is not taken for a lost one`, async () => {
    await using started = await strictWorld(name);
    const { world } = started;
    await inCloud(world, (things) => things.delete(`key/${APPLICATION_KEY}`));
    world.faults = { lagMs: 10_000 };
    const key = { user: "robot", id: APPLICATION_KEY, nowMs: world.core.clock.wallMs() };
    await inCloud(world, (things) => addKey(things, key));
    await world.pass(2000);
    let calls = 0;
    world.faults = { route: () => (++calls === 1 ? 1 : 0) };
    await world.must(world.core.post("m/static-roles/robot", ROLE));
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, await served(world)]);
  });

  test(`${name}: a request whose own listing fails is completed in the background`, async () => {
    await using started = await strictWorld(name);
    const { world, pass } = started;
    let calls = 0;
    started.cloud.onCall = () => {
      if (++calls === 1) throw new EgressError("timed out", "the cloud did not respond");
    };
    const { warnings } = await world.must(world.core.post("m/static-roles/robot", ROLE));
    assert.match(warnings.join(), /in the background/);
    await pass(MINUTE_MS);
    assert.deepEqual(await idsOf(world, "robot"), [APPLICATION_KEY, await served(world)]);
  });

  test(`${name}: a rotation that the cloud keeps rejecting backs off`, async () => {
    await using started = await strictWorld(name);
    const { world, pass } = started;
    await inCloud(world, (things) => things.delete(`key/${APPLICATION_KEY}`));
    await world.must(world.core.post("m/static-roles/robot", ROLE));
    let rejections = 0;
    world.faults = { rejects: () => ++rejections > 0 };
    await pass(8 * 60 * MINUTE_MS);
    assert.ok(rejections > 3 && rejections < 20, `${rejections} attempts in four hours`);
  });
}
