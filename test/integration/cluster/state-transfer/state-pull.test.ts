// A member takes in a whole state from another one, over a real connection: all of it as it should be, or nothing.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Server } from "@grpc/grpc-js";
import { PinnedListener } from "#cluster/membership/network/pinned-listener.ts";
import { StatePartError } from "#cluster/state-transfer/state-codec.ts";
import { pullState } from "#cluster/state-transfer/state-pull.ts";
import { StateService } from "#cluster/state-transfer/state-service.ts";
import { EMPTY_BYTES, sameBytes, utf8 } from "#lib/base/bytes.ts";
import {
  APPLIED_STATE_KEY,
  encodeAppliedState,
  INITIAL_STATE,
  type StateWrite,
} from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { elementOf, encodeStored } from "#storage/state/stored-value.ts";
import { nodeCertificate } from "#test/cluster/node-certificate.ts";

type Records = Map<string, Uint8Array>;

const MEMBERSHIP = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
const QUESTION = { atLeast: 5, clusterId: "c", lineageId: "l" };
const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };

/** As a store holds it after entry 9 of term 2. */
function aState(): Records {
  const records: Records = new Map();
  const hash = new SetHash();
  for (let at = 0; at < 200; at++) {
    const [key, value] = [`logical/root/${at}`, utf8(`value ${at}`)];
    const element = elementOf(key, at, value);
    hash.add(element);
    records.set(key, encodeStored(at, element, value));
  }
  const applied = encodeAppliedState({ ...INITIAL_STATE, index: 9, term: 2, setHash: hash.encode() });
  return records.set(APPLIED_STATE_KEY, applied);
}

async function pulled(t: TestContext, records: Records, question = QUESTION): Promise<StateWrite[]> {
  const [delegator, taker] = await Promise.all([nodeCertificate("giver"), nodeCertificate("taker")]);
  const members = new Server();
  new StateService({
    freeze: async () => ({
      snapshot: { index: 9, term: 2, membership: MEMBERSHIP },
      async *pages() {
        yield [...records];
      },
      [Symbol.asyncDispose]: async () => {},
    }),
    isOurs: ({ clusterId, lineageId }) => clusterId === "c" && lineageId === "l",
    active: () => {},
  }).addTo(members);
  const listener = new PinnedListener({
    address: { host: "127.0.0.1", port: 0 },
    isShared: false,
    credentials: delegator,
    memberOf: (pin) => (pin === taker.pin ? 2 : undefined),
    services: { members, strangers: undefined },
    clock,
    rejected: () => {},
  });
  const port = await listener.listen();
  t.after(() => listener.close());
  const written: StateWrite[] = [];
  await pullState({
    target: { host: "127.0.0.1", port, pins: [delegator.pin] },
    question,
    dial: { credentials: taker, timeoutMs: 5000, wallMs: Date.now() },
    sink: { write: async (batch) => void written.push(...batch) },
    signal: new AbortController().signal,
  });
  return written;
}

test("all records arrive, and what the state stands for", async (t) => {
  const records = aState();
  const written = new Map((await pulled(t, records)).map(({ key, value }) => [key, value]));
  for (const [key, value] of records) assert.ok(sameBytes(written.get(key) ?? EMPTY_BYTES, value), key);
});

test("R19: a state with an altered, a missing or an older record is rejected, and so is one of another cluster", async (t) => {
  const altered = aState();
  const victim = altered.get("logical/root/7") ?? new Uint8Array(0);
  altered.set("logical/root/7", victim.with(-1, (victim.at(-1) ?? 0) ^ 1));
  const cut = aState();
  cut.set("logical/root/7", victim.subarray(0, 7));
  const missing = aState();
  missing.delete("logical/root/7");
  const older = aState();
  const value = utf8("older");
  older.set("logical/root/7", encodeStored(3, elementOf("logical/root/7", 3, value), value));
  for (const [records, question, reason] of [
    [altered, QUESTION, /the hash of a record does not match/],
    [cut, QUESTION, /the hash of a record does not match/],
    [missing, QUESTION, /its hash does not match/],
    [older, QUESTION, /its hash does not match/],
    [aState(), { ...QUESTION, atLeast: 10 }, /not reach that index/],
    [aState(), { ...QUESTION, clusterId: "other" }, /member of another cluster/],
    [aState(), { ...QUESTION, lineageId: "abandoned" }, /member of another cluster/],
  ] as const) {
    await assert.rejects(pulled(t, records, question), (error) => {
      assert.ok(error instanceof StatePartError, String(error));
      assert.match(error.message, reason);
      return true;
    });
  }
});
