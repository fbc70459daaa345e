import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BrokerRejection } from "#apps/broker/broker-rejection.ts";
import type { BrokerCluster, Service } from "#apps/broker/cluster/broker-cluster.ts";
import { BrokerLab, TOKEN } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER } from "#test/broker/fake-broker-cluster.ts";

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

test("after an approval, services that needed none are authorized again", async () => {
  const sent: unknown[] = [];
  await using lab = await BrokerLab.start({
    api({ headers }, outgoing) {
      sent.push(headers["x-key"]);
      outgoing.end();
    },
  });
  const fetched: string[] = [];
  let key = "former-key";
  const services = [
    { name: "approved", approve: ["/*"], placeName: "x-id" },
    { name: "unrestricted", placeName: "x-key", placeFormat: "{credential}" },
    { name: "waiting", approve: ["/*"] },
  ];
  serve(lab, services, async ({ service: { name } }, _signal, onWait) => {
    fetched.push(name);
    if (name !== "waiting") return key;
    onWait?.(new BrokerRejection(403, "waits for approval"));
    await nextTurn();
    key = "rotated-key";
    return "credential";
  });
  await lab.request({ headers: { authorization: PLACEHOLDER, "x-id": PLACEHOLDER, "x-key": PLACEHOLDER } });
  assert.deepEqual(sent, ["rotated-key"]);
  assert.deepEqual(fetched, ["approved", "unrestricted", "waiting", "unrestricted"]);
});

test("the credentials of a request have a total limit", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const large = "0123456789abcdef".repeat(2 ** 15);
  serve(lab, MANY.slice(0, 3), async () => large);
  const { status, text } = await lab.request();
  assert.equal(status, 400);
  assert.match(text, /credentials of the request exceed 1 MiB/);
});
