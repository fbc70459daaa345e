import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BrokerRejection } from "#apps/broker/broker-rejection.ts";
import type { BrokerCluster, Service } from "#apps/broker/cluster/broker-cluster.ts";
import { BrokerLab, TOKEN } from "#test/broker/broker-lab.ts";

function serve(
  lab: BrokerLab,
  changes: readonly Partial<Service>[],
  credential: BrokerCluster["credential"],
) {
  const [github] = lab.cluster.programs.get(TOKEN) ?? [];
  assert.ok(github);
  lab.cluster.programs.set(
    TOKEN,
    changes.map((change) => ({ ...github, ...change })),
  );
  Object.assign(lab.cluster, { credential });
}

const MANY = Array.from({ length: 40 }, (_, at) => ({ name: `team-${at}` }));

test("a request with many services fetches four credentials at a time", async () => {
  await using lab = await BrokerLab.start({ api: (_, outgoing) => void outgoing.end() });
  let [running, most, fetched] = [0, 0, 0];
  serve(lab, MANY, async () => {
    most = Math.max(most, ++running);
    await nextTurn();
    running--;
    return `credential-${fetched++}`;
  });
  assert.equal((await lab.request()).status, 200);
  assert.deepEqual([most, fetched], [4, MANY.length]);
});

test("a rejection stops the remaining fetches", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  let fetched = 0;
  serve(lab, MANY, async () => {
    if (fetched++ === 0) throw new BrokerRejection(403, "denied");
    await nextTurn();
    return "credential";
  });
  assert.equal((await lab.request()).status, 403);
  assert.equal(fetched, 4);
});
