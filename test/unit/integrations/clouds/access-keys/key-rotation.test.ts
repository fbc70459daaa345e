// Access keys are replaced without an outage: whatever calls fail, and wherever the program is lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type KeyListing, surveyOf, wholeSecondsMs } from "#integrations/clouds/access-keys/key-listing.ts";
import { type KeyIntent, type KeyRing, nextStep } from "#integrations/clouds/access-keys/key-ring.ts";
import { changeKeys, type UserKeys } from "#integrations/clouds/access-keys/key-rotation.ts";
import { seededRandom } from "#test/seeded-random.ts";

const OVERLAP_MS = 60_000;

/** A cloud that lets a user have two keys, and takes a while to accept new ones. */
class Cloud implements UserKeys {
  readonly keys = new Map<string, { secret: string; madeAtMs: number; isActive: boolean }>();
  /** Called before and after the effect of each call. */
  interrupt = (): void => {};
  nowMs = 1_000_000;
  acceptanceMs = 5000;
  #made = 0;

  get listing(): KeyListing {
    const keys = [...this.keys].map(([id, key]) => ({ id, ...key, madeAtMs: wholeSecondsMs(key.madeAtMs) }));
    return { keys, atMs: wholeSecondsMs(this.nowMs) };
  }

  async list(): Promise<KeyListing | undefined> {
    return this.#call(() => this.listing);
  }

  async create(): Promise<{ id: string; secret: string }> {
    return this.#call(() => {
      assert.ok(this.keys.size < 2, "LimitExceeded");
      const [id, secret] = [`K${++this.#made}`, `S${this.#made}`];
      this.keys.set(id, { secret, madeAtMs: this.nowMs, isActive: true });
      return { id, secret };
    });
  }

  async disable(id: string): Promise<void> {
    this.#call(() => {
      const key = this.keys.get(id);
      if (key) key.isActive = false;
    });
  }

  async delete(id: string): Promise<void> {
    this.#call(() => this.keys.delete(id));
  }

  async works({ id, secret }: { id: string; secret: string }): Promise<boolean> {
    return this.#call(() => this.accepts(id, secret));
  }

  accepts(id: string, secret: string): boolean {
    const key = this.keys.get(id);
    return key?.secret === secret && key.isActive && this.nowMs - key.madeAtMs >= this.acceptanceMs;
  }

  #call<T>(effect: () => T): T {
    this.interrupt();
    this.nowMs += 10;
    const result = effect();
    this.interrupt();
    return result;
  }
}

function timeOf(cloud: Cloud) {
  const endMs = cloud.nowMs + 30_000;
  const pause = async (ms: number) => {
    cloud.nowMs += ms;
  };
  const { signal } = new AbortController();
  return {
    wallMs: () => cloud.nowMs,
    remainingMs: () => endMs - cloud.nowMs,
    pause,
    signal,
    overlapMs: OVERLAP_MS,
  };
}

const wishFor = (wish: KeyIntent["wish"], { nowMs, listing }: Cloud): KeyIntent => ({
  wish,
  ...(wish === "rotate" && { survey: surveyOf(listing) }),
  sinceMs: nowMs,
  id: String(nowMs),
});

test("a new key is handed out once it works; the old one is disabled, then deleted", async () => {
  const cloud = new Cloud();
  const first = await changeKeys(cloud, { ring: {}, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  assert.equal(first.current?.id, "K1");
  const second = await changeKeys(cloud, { ring: first, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  assert.deepEqual([second.current?.id, second.former?.id], ["K2", "K1"]);
  assert.ok(cloud.accepts("K1", "S1"));
  cloud.nowMs += OVERLAP_MS;
  const third = await changeKeys(cloud, { ring: second, wish: wishFor("tend", cloud) }, timeOf(cloud));
  assert.deepEqual([cloud.keys.get("K1")?.isActive, cloud.keys.size], [false, 2]);
  cloud.nowMs += OVERLAP_MS;
  const last = await changeKeys(cloud, { ring: third, wish: wishFor("tend", cloud) }, timeOf(cloud));
  assert.deepEqual([[...cloud.keys.keys()], Object.keys(last)], [["K2"], ["current"]]);
});

test("a key that is accepted late waits while the old one is handed out", async () => {
  const cloud = new Cloud();
  const ring = await changeKeys(cloud, { ring: {}, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  cloud.acceptanceMs = 60_000;
  cloud.nowMs += 60_000;
  const waiting = await changeKeys(cloud, { ring, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  assert.deepEqual([waiting.current?.id, waiting.candidate?.id], ["K1", "K2"]);
  const again = changeKeys(cloud, { ring: waiting, wish: wishFor("tend", cloud) }, timeOf(cloud));
  await assert.rejects(again, /the new access key K2 is not accepted yet/);
  cloud.nowMs += 60_000;
  const done = await changeKeys(cloud, { ring: waiting, wish: wishFor("tend", cloud) }, timeOf(cloud));
  assert.equal(done.current?.id, "K2");
});

test("a key that others have made is deleted for a static role, and stops the rotation of a shared user", async () => {
  const cloud = new Cloud();
  const ring = await changeKeys(cloud, { ring: {}, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  const { id } = await cloud.create();
  cloud.nowMs += 60_000;
  const wish = wishFor("rotate", cloud);
  const rejected = changeKeys(cloud, { ring, wish, sparesOthers: true }, timeOf(cloud));
  await assert.rejects(rejected, new RegExp(`the user has another access key, ${id},`));
  assert.deepEqual([...cloud.keys.keys()], [ring.current?.id, id]);
  await changeKeys(cloud, { ring, wish }, timeOf(cloud));
  assert.ok(!cloud.keys.has(id));
});

test("a restored snapshot keeps its key if that still works, and gets another one if not", async () => {
  const cloud = new Cloud();
  const ring = await changeKeys(cloud, { ring: {}, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  assert.deepEqual(await changeKeys(cloud, { ring, wish: undefined }, timeOf(cloud)), ring);
  cloud.keys.delete("K1");
  const surveyed = await changeKeys(cloud, { ring, wish: undefined }, timeOf(cloud));
  const after = await changeKeys(cloud, { ring: surveyed, wish: undefined }, timeOf(cloud));
  assert.equal(after.current?.id, "K2");
});

test("a change that 0.5.0 began deletes no key to make room for one that it may have lost", async () => {
  const cloud = new Cloud();
  await cloud.create();
  cloud.nowMs += 60_000;
  const { survey: _, ...wish } = wishFor("rotate", cloud);
  await cloud.create();
  await assert.rejects(changeKeys(cloud, { ring: {}, wish }, timeOf(cloud)), /another access key, K2,/);
  assert.deepEqual([...cloud.keys.keys()], ["K1", "K2"]);
});

test("deleting a role leaves a key that appeared during its last rotation", async () => {
  const cloud = new Cloud();
  await cloud.create();
  const wish = { ...wishFor("rotate", cloud), wish: "end" } as const;
  await cloud.create();
  await changeKeys(cloud, { ring: {}, wish }, timeOf(cloud));
  assert.deepEqual([...cloud.keys.keys()], ["K1", "K2"]);
});

test("a new role deletes an inactive key to make room, but no active one", async () => {
  const cloud = new Cloud();
  await cloud.create();
  await cloud.create();
  const change = { ring: {}, wish: wishFor("rotate", cloud) };
  await assert.rejects(changeKeys(cloud, change, timeOf(cloud)), /two active access keys/);
  await cloud.disable("K2");
  await changeKeys(cloud, change, timeOf(cloud));
  assert.deepEqual([...cloud.keys.keys()], ["K1", "K3"]);
});

test("without a listing, as on Azure and Google Cloud, only keys that Coffer has stored are deleted", async () => {
  const cloud = new Cloud();
  cloud.list = async () => undefined;
  const wish = wishFor("rotate", cloud);
  await cloud.create();
  const ring = await changeKeys(cloud, { ring: {}, wish }, timeOf(cloud));
  await changeKeys(cloud, { ring, wish: { ...wish, wish: "end" } }, timeOf(cloud));
  assert.deepEqual([...cloud.keys.keys()], ["K1"]);
});

test("no call that fails and no crash leaves a client without a key, or a key that no error names", async () => {
  for (let seed = 1; seed <= 100; seed++) await live(seed);
});

/** Ten replacements, whose calls are cut off at random: what was not stored by then is lost. */
async function live(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const cloud = new Cloud();
  let stored: KeyRing = await changeKeys(cloud, { ring: {}, wish: wishFor("rotate", cloud) }, timeOf(cloud));
  for (let replacement = 0; replacement < 10; replacement++) {
    let wish = wishFor("rotate", cloud);
    const held = stored.current;
    const heldSinceMs = cloud.nowMs;
    cloud.interrupt = () => {
      const { current } = stored;
      assert.ok(
        current && cloud.accepts(current.id, current.secret),
        `seed ${seed}: what is handed out works`,
      );
      if (held && cloud.nowMs - heldSinceMs < OVERLAP_MS) {
        assert.ok(cloud.accepts(held.id, held.secret), `seed ${seed}: what was handed out just now works`);
      }
      if (random.below(8) === 0) throw new Error("cut off");
    };
    for (;;) {
      try {
        const changed = await changeKeys(cloud, { ring: stored, wish }, timeOf(cloud));
        // The program was lost before it stored the response.
        if (random.below(8) === 0) continue;
        stored = changed;
        const step = nextStep(stored, OVERLAP_MS);
        if (!step && !stored.survey) break;
        cloud.nowMs = Math.max(cloud.nowMs, step?.atMs ?? 0);
        wish = wishFor("tend", cloud);
      } catch (error) {
        const { message } = error as Error;
        const [, named] = /another access key, (\w+),/.exec(message) ?? [];
        if (named) cloud.keys.delete(named);
        else if (message !== "cut off") throw error;
        cloud.nowMs += 10_000;
      }
    }
    assert.deepEqual([...cloud.keys.keys()], [stored.current?.id], `seed ${seed}`);
  }
}
