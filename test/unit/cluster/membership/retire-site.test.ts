import assert from "node:assert/strict";
import { test } from "node:test";
import { type Member, memberKey, memberRecord, writeMember } from "#cluster/membership/member.ts";
import { MemberTable } from "#cluster/membership/network/member-table.ts";
import { StandingExchange } from "#cluster/membership/network/standing-exchange.ts";
import { retireSite } from "#cluster/membership/retire-site.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const REMOVED: Member = {
  incarnation: 2,
  nodeId: "node2",
  site: "zurich",
  clusterAddr: "",
  forwardingAddr: "",
  pins: ["pin"],
  wantsVote: true,
  joinedAtMs: 0,
  removedAtMs: 1,
};
const FAILOVER = {
  clusterId: "c",
  lineageId: "new",
  replaced: [{ id: "old", forkIndex: 1, terms: [], atMs: 0, by: "node2" }],
};

test("members exchange failovers with a removed node until its site is retired", async (t) => {
  const { node, thread, store } = await aCore();
  const introduced = t.mock.fn();
  const target = t.mock.fn((): never => assert.fail("unreachable"));
  const exchange = new StandingExchange({
    self: 1,
    table: new MemberTable(1),
    cluster: () => ({ clusterId: "c", lineageId: "old" }),
    recordOf: (id) => memberRecord.decode(store.get(memberKey(id))?.value ?? assert.fail()),
    dial: () => assert.fail(),
    dialer: {} as never,
    introduced,
    removed: () => {},
  });
  const contacts = async (): Promise<number[]> => {
    exchange.respond({ incarnation: 2, pin: "pin", lineage: FAILOVER, members: undefined });
    await exchange.ask(2, target);
    return [introduced.mock.callCount(), target.mock.callCount()];
  };
  await node.turns.during(thread.transactor.run((now) => writeMember(now, REMOVED)));
  assert.deepEqual(await contacts(), [1, 1]);
  await node.turns.during(thread.transactor.run((now) => retireSite(now, { store, members: [] }, "zurich")));
  assert.deepEqual(await contacts(), [1, 1]);
});
