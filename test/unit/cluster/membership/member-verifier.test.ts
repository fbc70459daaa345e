// A node trusts the record of a member on its disk only if the cluster wrote it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import {
  MEMBER_PREFIX,
  type Member,
  memberKey,
  memberRecord,
  writeMember,
} from "#cluster/membership/member.ts";
import { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import {
  nextTicket,
  proveRestoredMembers,
  restoreCompletionTask,
  TICKET_KEY,
  ticketRecord,
} from "#cluster/membership/restore-ticket.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";

const MEMBER: Member = {
  incarnation: 7000,
  nodeId: "node7",
  clusterAddr: "10.0.0.7:8201",
  forwardingAddr: "10.0.0.7:8202",
  pins: ["ab".repeat(32)],
  wantsVote: true,
  joinedAtMs: 0,
};
const LONG_MS = 60_000;
const ALARM = /planted or altered on this disk/;

/** Its disk names a member that nothing proves. */
async function aNodeWithUnprovedMember() {
  const { node, thread } = await aCore();
  const { transactor, barrier } = thread;
  const plant = () =>
    node.turns.during(
      transactor.run((transaction) => {
        transaction.putPlain(memberKey(MEMBER.incarnation), memberRecord.encode(MEMBER));
      }),
    );
  await plant();
  const { store } = node.disk;
  const members = new ClusterMembers();
  const verifier = new MemberVerifier({
    thread: { store, barrier, logger: node.logger },
    members,
    logsForgeries: true,
  });
  return {
    verifier,
    plant,
    /** The node looks at its members. */
    look: () => members.set({ ids: undefined, members: [MEMBER as never] }),
    seal: () => node.seal(),
    alarms: () => node.logger.messages("error").filter((message) => ALARM.test(message)).length,
    putTicket: (number: number) =>
      node.turns.during(
        transactor.run((transaction) => transaction.write(ticketRecord, TICKET_KEY, { number })),
      ),
    /** They were members before. */
    putRemoved: (count: number) =>
      node.turns.during(
        transactor.run((transaction) => {
          for (let incarnation = 1; incarnation <= count; incarnation++) {
            if (incarnation === MEMBER.incarnation) continue;
            const record = memberRecord.encode({ ...MEMBER, incarnation, removedAtMs: 1 });
            transaction.putPlain(memberKey(incarnation), record);
          }
        }),
      ),
    issueTicket: () => node.turns.during(transactor.run(nextTicket)),
    takeIn: () => node.turns.during(proveRestoredMembers({ transactor, store }, { noteRestore: () => {} })),
    [Symbol.dispose]: () => verifier.close(),
  };
}

test("a forged member record raises one alarm, and is not trusted", async (t) => {
  using node = await aNodeWithUnprovedMember();
  t.mock.timers.enable({ apis: ["setTimeout"] });
  node.look();
  assert.equal(node.verifier.isGenuine(MEMBER.incarnation), false);
  t.mock.timers.tick(LONG_MS);
  node.look();
  t.mock.timers.tick(LONG_MS);
  assert.deepEqual([node.alarms(), node.verifier.forgeries], [1, 1]);
});

test("a corrected record that is altered again raises another alarm", async (t) => {
  using node = await aNodeWithUnprovedMember();
  const lookLong = (): void => {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    node.look();
    t.mock.timers.tick(LONG_MS);
    t.mock.timers.reset();
  };
  lookLong();
  await node.putTicket(1);
  await node.takeIn();
  lookLong();
  assert.equal(node.alarms(), 1);
  await node.plant();
  lookLong();
  assert.equal(node.alarms(), 2);
});

test("another cluster's data, until this node has sealed itself for them, raise no alarm", async (t) => {
  using node = await aNodeWithUnprovedMember();
  t.mock.timers.enable({ apis: ["setTimeout"] });
  node.look();
  node.seal();
  t.mock.timers.tick(LONG_MS);
  assert.equal(node.alarms(), 0);
});

test("after a restore members wait for their proof without an alarm, and stand once they have it", async () => {
  using node = await aNodeWithUnprovedMember();
  await node.putTicket(1);
  node.look();
  assert.equal(node.verifier.isGenuine(MEMBER.incarnation), false);
  assert.deepEqual([node.alarms(), node.verifier.forgeries], [0, 0]);
  await node.takeIn();
  assert.equal(node.verifier.isGenuine(MEMBER.incarnation), true);
  assert.equal(node.alarms(), 0);
});

test("a save cannot invalidate the ticket of a pending restore", async () => {
  using node = await aNodeWithUnprovedMember();
  await node.putTicket(1);
  await assert.rejects(node.issueTicket(), /a restore is in progress/);
});

test("an unproved member may take part in a failover only while a restore is pending", async () => {
  using node = await aNodeWithUnprovedMember();
  node.look();
  assert.deepEqual(node.verifier.unforged, []);
  await node.putTicket(1);
  node.look();
  assert.deepEqual(node.verifier.unforged, [MEMBER]);
});

test("the ticket of a completed restore excuses no unproved member", async (t) => {
  using node = await aNodeWithUnprovedMember();
  await node.putTicket(2);
  await node.takeIn();
  await node.plant();
  await node.putTicket(1);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  node.look();
  assert.equal(node.verifier.isGenuine(MEMBER.incarnation), false);
  t.mock.timers.tick(LONG_MS);
  assert.equal(node.alarms(), 1);
});

test("after a restore a member is proved, however many were removed before it", async () => {
  using node = await aNodeWithUnprovedMember();
  await node.putRemoved(1100);
  await node.putTicket(1);
  await node.takeIn();
  node.look();
  assert.equal(node.verifier.isGenuine(MEMBER.incarnation), true);
});

test("completing a restore does not undo a concurrent removal of a member", async (t) => {
  const { node, thread } = await aCore();
  const { transactor } = thread;
  const { store } = node.disk;
  await node.turns.during(
    transactor.run((transaction) => {
      writeMember(transaction, MEMBER);
      transaction.write(ticketRecord, TICKET_KEY, { number: 1 });
    }),
  );
  const outdated = await store.entries({ prefix: MEMBER_PREFIX, limit: 10 });
  await node.turns.during(
    transactor.run((transaction) => writeMember(transaction, { ...MEMBER, removedAtMs: 1 })),
  );
  t.mock.method(store, "entries").mock.mockImplementationOnce(async () => outdated);
  await node.turns.during(proveRestoredMembers({ transactor, store }, { noteRestore: () => {} }));
  const { value } = store.get(memberKey(MEMBER.incarnation)) ?? assert.fail();
  assert.equal(memberRecord.decode(value).removedAtMs, 1);
});

test("the leader completes a restore within a second, without a leader change", async (t) => {
  const { node, thread } = await aCore();
  const clock = new TestClock();
  const noteRestore = t.mock.fn();
  const task = restoreCompletionTask(
    { ...thread, store: node.disk.store, pause: clock.pause, logger: SILENT_LOGGER },
    { noteRestore },
  );
  task.start();
  await nextTurn();
  await node.turns.during(
    thread.transactor.run((transaction) => transaction.write(ticketRecord, TICKET_KEY, { number: 1 })),
  );
  clock.tick(1000);
  await nextTurn();
  await node.turns.during(task.stop());
  assert.equal(noteRestore.mock.callCount(), 1);
});
