// A member that downloads the state may lose its power: nothing tells the sender, and the leader has to offer the state anew.
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { type TestContext, test } from "node:test";
import { Metadata, type Server } from "@grpc/grpc-js";
import { encodePull } from "#cluster/state-transfer/state-codec.ts";
import { StateService } from "#cluster/state-transfer/state-service.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { setCaller } from "#raft/grpc/caller.ts";

const MEMBERSHIP = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };

/** A call whose connection takes nothing until it is told to. */
class SlowCall extends EventEmitter {
  readonly metadata = new Metadata();
  readonly request = Buffer.from(encodePull({ atLeast: 1, clusterId: "c", lineageId: "l" }));
  readonly cancelled = false;
  written = 0;
  hasRoom = false;
  write(): boolean {
    this.written++;
    return this.hasRoom;
  }
  end(): void {}
}

/** The service sends 100 pages to member 2. */
async function aDownload(t: TestContext) {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const call = new SlowCall();
  setCaller(call.metadata, { pin: "ab".repeat(32), member: 2 });
  const seen = { active: 0, isClosed: false, rejections: [] as string[] };
  call.on("error", ({ details }) => seen.rejections.push(details));
  const service = new StateService({
    freeze: async () => ({
      snapshot: { index: 9, term: 2, membership: MEMBERSHIP },
      async *pages() {
        for (let page = 0; page < 100; page++) yield [[`logical/${page}`, utf8("x")] as const];
      },
      [Symbol.asyncDispose]: async () => {
        seen.isClosed = true;
      },
    }),
    isOurs: () => true,
    active: () => seen.active++,
  });
  service.addTo({
    addService: (_: object, { pull }: never) => (pull as (of: SlowCall) => void)(call),
  } as never as Server);
  const settle = () => new Promise((resolve) => setImmediate(resolve));
  await settle();
  return { call, seen, settle, pass: (seconds: number) => t.mock.timers.tick(seconds * 1000) };
}

test("a member counts as active only while it takes something", async (t) => {
  const { call, seen, settle, pass } = await aDownload(t);
  pass(10);
  assert.equal(seen.active, 1, "nothing has left since the first look");
  call.emit("drain");
  await settle();
  pass(10);
  assert.deepEqual([call.written, seen.active], [2, 2]);
});

test("a download that stands still is given up, and frees the frozen state", async (t) => {
  const { seen, settle, pass } = await aDownload(t);
  pass(121);
  await settle();
  assert.deepEqual(seen.rejections, ["the receiver stopped reading"]);
  assert.equal(seen.isClosed, true);
});

test("a download does not wait while the connection has room", async (t) => {
  const { call, seen, settle } = await aDownload(t);
  call.hasRoom = true;
  call.emit("drain");
  await settle();
  assert.deepEqual([call.written, seen.isClosed], [102, true]);
});
