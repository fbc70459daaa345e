import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import { Applier } from "#storage/replicated/state/applier.ts";
import type { StateScan } from "#storage/replicated/state/state-port.ts";
import { switchWrite } from "#storage/snapshot/restore-progress.ts";
import { restoredWrite } from "#storage/state/restored-mark.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
import {
  type SimulatedStaged,
  SimulatedStatePort,
  storeOf,
} from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";
import { entriesFrom } from "#test/small-log.ts";

async function killed() {
  const store = new SimulatedStateStore();
  const calls: {
    check?: (isSound: boolean) => void;
    page?: Parameters<StateScan["next"]>[0];
    isUrgent?: () => boolean;
  } = {};
  const told: string[] = [];
  const reject = (): never => assert.fail("nothing is applied");
  const applier = new Applier({
    onWriting: () => undefined,
    port: {
      getRaw: (key) => store.getRaw(key),
      write: reject,
      flush: reject,
      restore: reject,
      install: reject,
      check: (done) => {
        calls.check = done;
      },
      scan: (isUrgent) => {
        calls.isUrgent = isUrgent;
        return {
          next: (done) => {
            calls.page = done;
          },
        };
      },
    },
    machine: await StateMachine.open(storeOf(store)),
    isVerified: false,
    isAwaited: () => true,
    payloadOf: () => undefined,
    onVisible: reject,
    onReplacing: reject,
    onReplaced: reject,
    onSound: () => told.push("sound"),
    onVerified: () => told.push("verified"),
  });
  applier.start();
  return { applier, calls, told };
}

test("a state with the right checksums is served while its hash is computed without haste", async () => {
  const { applier, calls, told } = await killed();
  assert.deepEqual([applier.canServe, applier.isVerified, calls.page], [false, false, undefined]);
  calls.check?.(true);
  assert.deepEqual([applier.canServe, applier.isVerified, calls.isUrgent?.()], [true, false, false]);
  calls.page?.([]);
  assert.deepEqual([applier.canServe, applier.isVerified, told], [true, true, ["sound", "verified"]]);
});

test("where the checksums cannot vouch for it, it is served once it has its hash", async () => {
  const { applier, calls, told } = await killed();
  calls.check?.(false);
  assert.deepEqual([applier.canServe, applier.isVerified, calls.isUrgent?.()], [false, false, true]);
  calls.page?.([]);
  assert.deepEqual([applier.canServe, applier.isVerified, told], [true, true, ["verified"]]);
});

test("the state is scanned once, and never before its checksums were checked", async () => {
  const { applier, calls } = await killed();
  applier.apply([], () => {});
  assert.equal("page" in calls, false);
  calls.check?.(true);
  const { page } = calls;
  applier.apply([], () => {});
  page?.([]);
  applier.apply([], () => {});
  assert.deepEqual([applier.isVerified, calls.page], [true, page]);
});

test("a scan that ends after a stop does not mark the state as verified", async () => {
  const { applier, calls, told } = await killed();
  calls.check?.(false);
  applier.stop(() => told.push("stopped"));
  calls.page?.([]);
  applier.apply([], () => told.push("applied"));
  assert.deepEqual([applier.isVerified, told], [false, ["stopped"]]);
});

test("a restore is its own batch, becomes visible in order, and is not repeated by a replay", async () => {
  const restore = encodePayload({ origin: 1, sequence: 1, sentAtMs: 1 }, [switchWrite("ab")]);
  for (const [restoredAt, expected] of [
    [0, "writing, visible 1, replacing, replaced, visible 2, writing, visible 3, done"],
    [2, "writing, visible 1 2 3, done"],
  ] as const) {
    const store = new SimulatedStateStore();
    store.write([restoredWrite(restoredAt)]);
    const restored = await StateMachine.open(storeOf(new SimulatedStateStore()));
    restored.begin(2, 1);
    const steps: string[] = [];
    const unused = (): never => assert.fail("a restore does not need this");
    new Applier({
      port: {
        getRaw: unused,
        flush: unused,
        check: unused,
        scan: unused,
        install: unused,
        write: (_batch, done) => done(),
        restore: (_entry, done) => done(restored),
      },
      machine: await StateMachine.open(storeOf(store)),
      isVerified: true,
      isAwaited: () => true,
      payloadOf: () => undefined,
      onWriting: () => steps.push("writing"),
      onVisible: (entries) => steps.push(`visible ${entries.map(({ index }) => index).join(" ")}`),
      onReplacing: () => steps.push("replacing"),
      onReplaced: () => steps.push("replaced"),
      onSound: unused,
      onVerified: unused,
    }).apply(entriesFrom(1, 1, ["", restore, ""]), () => steps.push("done"));
    assert.equal(steps.join(", "), expected);
  }
});

/** Entries that each write their own key. */
function writes(first: number, count: number, value = "value") {
  const payloadAt = (sequence: number): Uint8Array =>
    encodePayload({ origin: 1, sequence, sentAtMs: 1 }, [{ key: `logical/${sequence}`, value: utf8(value) }]);
  return entriesFrom(
    first,
    1,
    Array.from({ length: count }, (_, at) => payloadAt(first + at)),
  );
}

async function stateAt(index: number, value?: string): Promise<SimulatedStateStore> {
  const store = new SimulatedStateStore();
  await (await StateMachine.open(storeOf(store))).apply(writes(1, index, value));
  return store;
}

async function snapshotAt(index: number): Promise<SimulatedStaged> {
  const content = new Map((await stateAt(index)).entries());
  return { snapshot: { index, term: 1, membership: EMPTY_MEMBERSHIP }, content, discard: () => {} };
}

/** It crashed at entry 30, which is more than a page of a scan. The checksums match. */
async function restarted(checkpoint = 30) {
  let store = await stateAt(30);
  const machine = await StateMachine.open(storeOf(store));
  machine.replayFrom(checkpoint);
  const due: (() => void | Promise<void>)[] = [];
  const steps: string[] = [];
  const port = new SimulatedStatePort({
    store: () => store,
    replace: (next) => {
      store = next;
    },
    random: new SeededRandom(1),
    slowFactor: () => 1,
    later: (_ms, run) => due.push(run),
    onOperation: () => {},
    recentIds: 64,
  });
  port.check = (done) => done(true);
  const applier = new Applier({
    port,
    machine,
    isVerified: false,
    isAwaited: () => true,
    payloadOf: () => undefined,
    onWriting: () => {},
    onVisible: (entries) => steps.push(entries.map(({ index }) => index).join()),
    onReplacing: () => {},
    onReplaced: ({ position }) => steps.push(`snapshot ${position}`),
    onSound: () => {},
    onVerified: (records) => steps.push(`verified ${records}`),
  });
  const settle = async (): Promise<string[]> => {
    while (due.length > 0) await due.shift()?.();
    return steps;
  };
  return { applier, store, steps, settle };
}

test("the scan finds a missing or outdated record that the checksums do not show", async () => {
  for (const value of [undefined, (await stateAt(9, "older")).getRaw("logical/9")]) {
    const { applier, store, settle } = await restarted();
    store.write([{ key: "logical/9", value }]);
    applier.start();
    await assert.rejects(settle(), StateDamageError);
    assert.equal(applier.isVerified, false);
  }
});

test("a state is neither served nor scanned until the replay has restored its lost writes", async () => {
  const { applier, store, settle } = await restarted(28);
  store.write([{ key: "logical/30", value: undefined }]);
  applier.start();
  applier.apply(writes(29, 1), () => {});
  assert.deepEqual([await settle(), applier.canServe], [["29"], false]);
  applier.apply(writes(30, 1), () => {});
  assert.deepEqual([await settle(), applier.canServe], [["29", "30", "verified 30"], true]);
});

test("the scan waits for the batch that is being written", async () => {
  const { applier, settle } = await restarted();
  applier.apply(writes(31, 1), () => {});
  applier.start();
  assert.deepEqual(await settle(), ["31", "verified 31"]);
});

test("damage in a state that a snapshot replaces during the scan does not stop the node", async () => {
  const { applier, store, settle } = await restarted();
  store.write([{ key: "logical/9", value: undefined }]);
  applier.start();
  applier.install(await snapshotAt(40), () => {});
  assert.deepEqual([await settle(), applier.isVerified], [["snapshot 40"], true]);
});

test("a snapshot is installed in order, and the entries that it covers are skipped", async () => {
  const { applier, settle } = await restarted();
  for (const entry of writes(31, 3)) applier.apply([entry], () => {});
  applier.install(await snapshotAt(40), () => {});
  applier.apply(writes(39, 3), () => {});
  assert.deepEqual(await settle(), ["31", "32,33", "snapshot 40", "41"]);
});

test("a backlog of large entries is applied in several batches", async () => {
  const { applier, settle } = await restarted();
  for (const entry of writes(31, 4, "x".repeat(200_000))) applier.apply([entry], () => {});
  assert.deepEqual(await settle(), ["31", "32", "33", "34"]);
});

test("a stop waits for the batch that is being written, and begins no other", async () => {
  const { applier, steps, settle } = await restarted();
  for (const entry of writes(31, 2)) applier.apply([entry], () => {});
  applier.stop(() => steps.push("stopped"));
  assert.deepEqual(await settle(), ["31", "stopped"]);
});
