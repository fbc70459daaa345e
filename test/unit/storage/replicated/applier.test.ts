import assert from "node:assert/strict";
import { test } from "node:test";
import { encodePayload } from "#storage/entry-payload.ts";
import { Applier } from "#storage/replicated/state/applier.ts";
import type { StateScan } from "#storage/replicated/state/state-port.ts";
import { switchWrite } from "#storage/snapshot/restore-progress.ts";
import { restoredWrite } from "#storage/state/restored-mark.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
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
  assert.deepEqual([applier.isWhole, applier.isVerified, calls.page], [false, false, undefined]);
  calls.check?.(true);
  assert.deepEqual([applier.isWhole, applier.isVerified, calls.isUrgent?.()], [true, false, false]);
  calls.page?.([]);
  assert.deepEqual([applier.isWhole, applier.isVerified, told], [true, true, ["sound", "verified"]]);
});

test("where the checksums cannot vouch for it, it is served once it has its hash", async () => {
  const { applier, calls, told } = await killed();
  calls.check?.(false);
  assert.deepEqual([applier.isWhole, applier.isVerified, calls.isUrgent?.()], [false, false, true]);
  calls.page?.([]);
  assert.deepEqual([applier.isWhole, applier.isVerified, told], [true, true, ["verified"]]);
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
