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

const MANY = Array.from({ length: 17 }, (_, at) => ({ name: `team-${at}` }));

test("a request can use at most 16 services", async () => {
  await using lab = await BrokerLab.start({ api: (_, outgoing) => void outgoing.end() });
  let fetched = 0;
  const credential = async () => `credential-${fetched++}`;
  serve(lab, MANY, credential);
  const { status, text } = await lab.request();
  assert.deepEqual([status, fetched], [400, 0]);
  assert.match(text, /at most 16 services/);
  serve(lab, MANY.slice(1), credential);
  assert.deepEqual([(await lab.request()).status, fetched], [200, 16]);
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
