import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { type Cursor, readCursor } from "#core/events/cursor.ts";
import { EventFeed, type Subscriber } from "#core/events/event-feed.ts";
import type { EventBatch } from "#core/events/event-page.ts";
import { Subscription } from "#core/events/subscription.ts";
import type { Acl } from "#core/model/acl.ts";
import { encodeEvents } from "#core/state/event-record.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";
import { SimplePolicies } from "#test/core-harness/simple-policies.ts";
import { until } from "#test/until.ts";

const LINEAGE = "0123abcd-0000";
const mount = { kind: "secret", type: "kv", path: "secret/", accessor: "kv_1" } as const;

function note(path: string, type = "kv-v2/data-write") {
  const dataPath = `secret/data/${path}`;
  return { type, namespace: "root", mount, dataPath, metadata: { path: dataPath } };
}

class World implements Disposable {
  readonly #memory = new SharedArrayBuffer(32 + 8000);
  readonly writer = new EventRingWriter(this.#memory);
  readonly #policies = new SimplePolicies({
    all: { "secret/*": ["list", "subscribe"], "secret/data/hidden/*": ["deny"] },
  });
  readonly feed = new EventFeed({
    ring: new EventRingReader(this.#memory),
    pause: (ms, signal) => delay(ms > 1000 ? ms : 1, undefined, signal ? { signal } : {}).catch(() => {}),
    clock: { monotonicMs: () => this.#nowMs() },
    origin: () => ({ source: "vault://test", lineage: this.lineage }),
  });
  lineage = LINEAGE;
  #index = 0;
  /** Time that passes with each reading of the clock. */
  tickMs = 0;
  #skippedMs = 0;

  constructor() {
    this.writer.reset(0);
  }

  [Symbol.dispose](): void {
    this.feed.close(new Error("the test ends"));
  }

  #nowMs(): number {
    this.#skippedMs += this.tickMs;
    return performance.now() + this.#skippedMs;
  }

  write(...paths: string[]): void {
    const index = ++this.#index;
    const bytes = encodeEvents(paths.map((path) => note(path)));
    this.writer.publish([{ index, logTimeMs: 1000 + index, bytes }], index);
  }

  async listener(type = "*", from?: Cursor, filter = ""): Promise<Listener> {
    const terms = { type, namespace: "", namespaces: [], filter };
    const listener = new Listener(await Subscription.of(terms), this.#policies.aclFor("root", ["all"]));
    listener.resume = this.feed.follow(listener, from).resume;
    return listener;
  }
}

class Listener implements Subscriber {
  readonly subscription: Subscription;
  readonly paths: string[] = [];
  readonly cursors: string[] = [];
  batches = 0;
  isSlow = false;
  isRevoked = false;
  ended: { readonly error: unknown; readonly cursor: string } | undefined;
  resume: () => void = () => {};
  readonly #acl: Acl;

  constructor(subscription: Subscription, acl: Acl) {
    this.subscription = subscription;
    this.#acl = acl;
  }

  rights(): Acl {
    if (this.isRevoked) throw new VaultError("permission_denied", "permission denied");
    return this.#acl;
  }

  take(batch: EventBatch): boolean {
    this.batches++;
    for (const { text } of batch) {
      const { data, cursor } = JSON.parse(text);
      this.paths.push(data.event.metadata.path.slice("secret/data/".length));
      this.cursors.push(cursor);
    }
    return !this.isSlow;
  }

  idle(): void {}

  end(error: unknown, cursor: string): void {
    this.ended = { error, cursor };
  }

  get endCode(): string | undefined {
    return this.ended?.error instanceof VaultError ? this.ended.error.code : undefined;
  }

  async has(count: number): Promise<string[]> {
    await until(`${count} events`, async () => this.paths.length >= count || undefined);
    return this.paths;
  }
}

test("a cursor continues behind its event, also among several of one entry", async () => {
  using world = new World();
  const first = await world.listener();
  world.write("a", "b", "c");
  world.write("d");
  assert.deepEqual(await first.has(4), ["a", "b", "c", "d"]);
  for (const [at, cursor] of [...first.cursors].entries()) {
    const again = await world.listener("*", readCursor(cursor, LINEAGE));
    world.write(`e${at}`);
    await until("the new one", async () => again.paths.includes(`e${at}`) || undefined);
    assert.deepEqual(again.paths.slice(0, 3 - at), ["b", "c", "d"].slice(at));
  }
});

test("a stalled subscriber is dropped once events are lost, with the cursor of the first missed event", async () => {
  using world = new World();
  const [slow, quick] = [await world.listener(), await world.listener("kv-v2/*")];
  slow.isSlow = true;
  world.write("first");
  await slow.has(1);
  for (let at = 0; at < 10; at++) {
    world.write(...Array.from({ length: 10 }, (_, nth) => `n${at}${nth}`));
    await quick.has(at * 10 + 11);
  }
  await until("it is dropped", async () => slow.ended);
  assert.deepEqual([slow.paths, slow.ended?.cursor], [["first"], "0123abcd-2-0"]);
  assert.equal(slow.endCode, "gone");
  assert.throws(() => world.feed.follow(slow, { index: 2, skip: 0 }), /the cursor is too old/);
});

test("a token that becomes invalid receives no more events", async () => {
  using world = new World();
  const listener = await world.listener();
  world.write("a");
  await listener.has(1);
  listener.isRevoked = true;
  world.write("b");
  await until("it ends", async () => listener.ended);
  assert.deepEqual(listener.paths, ["a"]);
  assert.equal(listener.endCode, "permission_denied");
});

test("a subscriber that has read everything is told when the state is replaced, and keeps its old cursor", async () => {
  using world = new World();
  const listener = await world.listener();
  world.write("before");
  await listener.has(1);
  world.writer.reset(50);
  await until("it is dropped", async () => listener.ended);
  assert.deepEqual([listener.endCode, listener.ended?.cursor], ["gone", "0123abcd-2-0"]);
});

test("a slow filter works through a page in slices, and delivers each event once", async () => {
  using world = new World();
  world.tickMs = 5;
  world.write("a", "b", "c");
  world.write("d");
  const listener = await world.listener("*", { index: 1, skip: 0 }, "path matches `[acd]$`");
  assert.deepEqual(await listener.has(3), ["a", "c", "d"]);
  assert.equal(listener.batches, 3);
});

test("only an event that the subscriber may receive can exceed the limit of its filter", async () => {
  using world = new World();
  const listener = await world.listener("*", undefined, "path matches `(?:a?b?){1000}`");
  world.write(`hidden/${"a".repeat(300)}`, "short");
  assert.deepEqual(await listener.has(1), ["short"]);
  world.write("a".repeat(300));
  const { error } = await until("the disconnect", async () => listener.ended);
  assert.match(String(error), /filter: exceeds the limit of 1000000 steps/);
});

test("slow permission checks are spread over several turns", async () => {
  using world = new World();
  world.tickMs = 15;
  world.write("a", "hidden/b", "c");
  world.write("d");
  const listener = await world.listener("*", { index: 1, skip: 0 });
  assert.deepEqual(await listener.has(3), ["a", "c", "d"]);
  assert.equal(listener.batches, 3);
});

test("a filter still applies when the checks are slow", async () => {
  using world = new World();
  world.tickMs = 15;
  world.write("a", "b", "c", "d");
  const listener = await world.listener("*", { index: 1, skip: 1 }, 'path != "secret/data/c"');
  assert.deepEqual(await listener.has(2), ["b", "d"]);
});

test("the close cursor of a subscription from before a DR failover cannot be resumed", async () => {
  using world = new World();
  const listener = await world.listener();
  world.lineage = "fedc3210-0000";
  world.writer.reset(5);
  const { cursor } = await until("the close", async () => listener.ended);
  assert.throws(() => readCursor(cursor, world.lineage), { code: "gone" });
});
