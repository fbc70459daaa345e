import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { ENCRYPTION_COUNTER_BYTES, EncryptionCounter } from "#core/sealing/encryption-counter.ts";
import { COUNT_BLOCK, KeyRotation } from "#core/sealing/key-rotation.ts";
import {
  DEFAULT_ROTATION,
  ENCRYPTION_COUNT_KEY,
  encryptionCountRecord,
  MAX_OPERATIONS,
  ROTATION_KEY,
  type RotationConfig,
  readKeyring,
  rotateAtWill,
  rotationRecord,
} from "#core/sealing/rotation.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const DAY_SECONDS = 86_400;

interface Led {
  core: TestCore;
  counter: EncryptionCounter;
  rotation: KeyRotation;
}

async function leading(config: Partial<RotationConfig> = {}, core?: TestCore): Promise<Led> {
  const led = core ?? (await aCore());
  const counter = new EncryptionCounter(new SharedArrayBuffer(ENCRYPTION_COUNTER_BYTES));
  await commit(led, (transaction) =>
    transaction.write(rotationRecord, ROTATION_KEY, { ...DEFAULT_ROTATION, ...config }),
  );
  const rotation = new KeyRotation({
    transactor: led.thread.transactor,
    logTimeMs: () => led.clock.logTimeMs(),
    counter,
    logger: led.logger,
  });
  await led.node.turns.during(rotation.check(true));
  return { core: led, counter, rotation };
}

type Work = Parameters<TestCore["thread"]["transactor"]["run"]>[0];

async function commit<T>(core: TestCore, work: Work): Promise<T> {
  const { result } = await core.node.turns.during(core.thread.transactor.run(work));
  return result as T;
}

const look = ({ core, rotation }: Led): Promise<void> => core.node.turns.during(rotation.check(false));

const termOf = (core: TestCore): Promise<number> =>
  commit(core, (transaction) => readKeyring(transaction).active.term);

const countOf = (core: TestCore): Promise<{ term: number; reserved: number } | undefined> =>
  commit(core, (transaction) => transaction.read(encryptionCountRecord, ENCRYPTION_COUNT_KEY));

test("a key as old as the interval makes way for a new one, and that one in its time", async () => {
  const led = await leading({ intervalSeconds: DAY_SECONDS });
  const { core } = led;
  // The first key of a test is as old as time.
  assert.equal(await termOf(core), 2);
  core.clock.advanceSeconds(DAY_SECONDS - 60);
  await look(led);
  assert.equal(await termOf(core), 2);
  core.clock.advanceSeconds(60);
  await look(led);
  assert.equal(await termOf(core), 3);
  // Records that the older keys sealed still open.
  const after = core.anotherThread();
  after.thread.barrier.reloadKeyring();
  assert.equal((await after.get("auth/token/lookup-self")).status, 200);
});

test("a key that has encrypted as often as it may makes way, and its successor counts from nothing", async () => {
  const led = await leading({ maxOperations: 1_000_000 });
  const { core, counter } = led;
  counter.beginTerm(1, 999_999);
  await look(led);
  assert.equal(await termOf(core), 1);
  counter.add();
  await look(led);
  assert.equal(await termOf(core), 2);
  assert.equal(counter.of(2), 0, "asked before the next look");
  await look(led);
  assert.ok(counter.of(2) < 10, `${counter.of(2)}`);
  assert.equal((await countOf(core))?.term, 2);
});

test("the limit of the cipher holds though rotation is switched off", async () => {
  const led = await leading({ enabled: false });
  const { core, counter } = led;
  counter.beginTerm(1, DEFAULT_ROTATION.maxOperations);
  await look(led);
  assert.equal(await termOf(core), 2);
});

test("a leader that begins again counts on from what the one before may have done", async () => {
  const first = await leading();
  first.counter.beginTerm(1, 5_000_000);
  await look(first);
  const { counter } = await leading({}, await first.core.restarted());
  assert.ok(counter.of(1) >= 5_000_000 + COUNT_BLOCK / 2, `${counter.of(1)}`);
});

test("the last room for keys is left for those that have encrypted as often as they may", async () => {
  const led = await leading({ maxOperations: 1_000_000 });
  const { core, counter } = led;
  const addTerms = (count: number) =>
    commit(core, (transaction) => {
      const { terms, active } = readKeyring(transaction);
      const further = Array.from({ length: count - terms.length }, (_, at) => ({
        ...active,
        term: active.term + at + 1,
      }));
      transaction.writeUnderRootKey(KEYRING_KEY, new Keyring([...terms, ...further]).encode());
    });
  await addTerms(7167);
  await commit(core, rotateAtWill);
  await assert.rejects(commit(core, rotateAtWill), /has 7168 keys/);
  await look(led);
  counter.beginTerm(7168, 2_000_000);
  await look(led);
  assert.equal(await termOf(core), 7168);
  const reminders = () =>
    core.logger.messages("warn").filter((message) => /remaining slots are reserved/.test(message)).length;
  assert.equal(reminders(), 1);
  core.clock.advanceSeconds(3600);
  await look(led);
  assert.equal(reminders(), 1);
  core.clock.advanceSeconds(DAY_SECONDS);
  await look(led);
  assert.equal(reminders(), 2);
  counter.beginTerm(7168, MAX_OPERATIONS);
  await look(led);
  assert.equal(await termOf(core), 7169);
  await addTerms(8192);
  counter.beginTerm(8192, MAX_OPERATIONS);
  await look(led);
  assert.equal(await termOf(core), 8192);
  const after = await core.restarted();
  assert.equal((await after.get("auth/token/lookup-self")).status, 200);
});
