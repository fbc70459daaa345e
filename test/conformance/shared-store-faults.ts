// The rules of the store contract for a network that stalls, goes silent, loses responses or fails over.
import assert from "node:assert/strict";
import { describe, type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { ConfirmedWrites } from "#storage/shared-log/confirmed-writes.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { StoreProxy } from "#test/shared-store/servers/store-proxy.ts";
import { until } from "#test/until.ts";

export interface ProxiedSubject {
  port(): number;
  /** A connection to the store of this name. @param port default: the server's own */
  open(name: string, port?: number): Promise<SharedStore>;
}

/** The connection limit that subjects give their stores. */
const MAX_CONNECTIONS = 4;
/** Less than two deadlines, and enough for one on a busy machine. */
const ONE_DEADLINE_MS = 9500;
const LOG = { after: "log/", before: "log/~" };
const FIRST = { key: "log/01", value: utf8("first") };

/** One call of each kind, twice, so that most of them wait for a connection. */
function manyCalls(store: SharedStore): Promise<unknown>[] {
  return [1, 2].flatMap((at) => [
    store.get(FIRST.key),
    store.list(LOG, 10),
    store.create(`log/1${at}`, utf8("created"), FIRST),
    store.replace(`log/2${at}`, utf8("before"), utf8("replaced")),
    store.put(`log/3${at}`, utf8("put")),
    store.remove({ after: "piece/", before: "piece/~" }),
  ]);
}

async function inOneDeadline<T>(what: string, call: Promise<T>): Promise<T> {
  const timer = new AbortController();
  const late = delay(ONE_DEADLINE_MS, undefined, timer).then(() => assert.fail(`${what} has no deadline`));
  return await Promise.race([call, late]).finally(() => timer.abort());
}

async function requireUnreachable(store: SharedStore, calls: readonly Promise<unknown>[]): Promise<void> {
  const results = await inOneDeadline("a call", Promise.allSettled(calls));
  const faults = results.map((result) => result.status === "rejected" && store.faultOf(result.reason));
  assert.deepEqual(new Set(faults), new Set(["unreachable"]));
}

export function faultContract({ port, open }: ProxiedSubject): void {
  let made = 0;
  /** Setups take turns, because many logins at once can miss the deadline on a busy machine. */
  let lastSetup: Promise<unknown> = Promise.resolve();

  function proxied(t: TestContext): ReturnType<typeof setUp> {
    const setup = lastSetup.then(() => setUp(t));
    lastSetup = setup.catch(() => {});
    return setup;
  }

  /** @returns a store that has all its connections open, and another one without the proxy */
  async function setUp(t: TestContext) {
    const name = `proxied${++made}`;
    const direct = await open(name);
    t.after(() => direct.close());
    const proxy = await StoreProxy.to(port());
    t.after(() => proxy[Symbol.dispose]());
    const store = await until("the proxy listens", () => open(name, proxy.port));
    t.after(() => store.close());
    await Promise.all(Array.from({ length: MAX_CONNECTIONS }, () => store.get(FIRST.key)));
    // Last, so that MySQL has prepared the statement on the connection that is used next.
    await store.create(FIRST.key, FIRST.value);
    return { proxy, store, direct };
  }

  // Each rule waits for a deadline, so they run together.
  describe("behind a proxy", { concurrency: true }, () => {
    test("calls to a silent store end at one deadline, and their connections are closed", async (t) => {
      const { proxy, store } = await proxied(t);
      const connections = [...proxy.clients];
      proxy.silence();
      await requireUnreachable(store, manyCalls(store));
      await until("they are closed", () => !connections.some((one) => proxy.clients.has(one)), 3000);
      proxy.heal();
      await until("it writes again", () => store.put("log/02", utf8("later")).then(() => true));
    });

    test("a silent failover costs one call, however many connections were open", async (t) => {
      const { proxy, store } = await proxied(t);
      proxy.failOverSilently();
      await requireUnreachable(store, [store.get(FIRST.key)]);
      assert.equal(await inOneDeadline("the next call", store.create("log/02", utf8("next"), FIRST)), true);
    });

    test("a failover during a stall that occupies all connections is survived", async (t) => {
      const { proxy, store } = await proxied(t);
      proxy.stall();
      const stalled = Array.from({ length: MAX_CONNECTIONS }, (_, at) =>
        store.put(`log/1${at}`, utf8("put")),
      );
      await requireUnreachable(store, stalled);
      proxy.failOverSilently();
      assert.equal(await inOneDeadline("the next call", store.create("log/02", utf8("next"), FIRST)), true);
    });

    test("a stall that ends before the deadline fails no call", async (t) => {
      const { proxy, store, direct } = await proxied(t);
      proxy.stall();
      const created = store.create("log/02", utf8("stalled"));
      await until("it is executed", () => direct.get("log/02"), ONE_DEADLINE_MS);
      proxy.heal();
      assert.equal(await created, true);
    });

    test("a write whose response is lost is an error, and repeating it finds the outcome", async (t) => {
      const { proxy, store, direct } = await proxied(t);
      const faults: string[] = [];
      const writes = new ConfirmedWrites({
        store,
        mayRepeat: async (error) => faults.push(store.faultOf(error)) < 20,
        responded: () => {},
        nowMs: () => 0,
      });
      proxy.stall();
      const created = writes.create("log/02", utf8("mine"));
      await until("it is executed", () => direct.get("log/02"), ONE_DEADLINE_MS);
      proxy.reject();
      proxy.heal();
      assert.equal(await created, true);
      assert.deepEqual(new Set(faults), new Set(["unreachable"]));
      assert.equal(await writes.create("log/02", utf8("another's")), false);
      assert.equal(utf8Text((await direct.get("log/02")) ?? utf8("")), "mine");
    });

    test("closing does not wait for a silent store", async (t) => {
      const { proxy, store } = await proxied(t);
      proxy.silence();
      const call = store.get(FIRST.key).catch(() => {});
      await inOneDeadline("closing", Promise.all([store.close(), call]));
    });
  });
}
