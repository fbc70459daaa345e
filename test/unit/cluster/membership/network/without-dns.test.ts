// Members that are recorded by name keep finding each other while DNS is silent or outdated.
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { connect } from "node:tls";
import { HostLookups, type Lookup } from "#cluster/membership/network/host-lookups.ts";
import { MemberDialer } from "#cluster/membership/network/member-dialer.ts";
import { dialTimeouts } from "#cluster/membership/network/pinned-dial.ts";
import { RouteFile } from "#cluster/membership/network/route-file.ts";
import { arrives, connected, know, nodes, type PeerNode } from "#test/cluster/peer-node.ts";
import { until } from "#test/until.ts";

const silent: Lookup = () => new Promise(() => {});
const failing =
  (code: string): Lookup =>
  () =>
    Promise.reject(Object.assign(new Error(code), { code }));

async function namedPair(t: TestContext): Promise<[PeerNode, PeerNode]> {
  const pair = (await nodes(t, 2)) as [PeerNode, PeerNode];
  for (const node of pair) node.host = `node${node.id}.test`;
  return pair;
}

test("while DNS is silent, a member's exit is noticed and its restart reconnects both ways", async (t) => {
  const pair = await namedPair(t);
  const [first, second] = pair;
  know(1, pair);
  await connected(pair);
  for (const node of pair) node.lookup = silent;
  await second.network.close();
  await until("the exit is noticed", () => first.events.lost[0]);
  await second.restart();
  know(1, pair, [second]);
  await arrives(first, second, 2);
  await arrives(second, first, 3);
});

test("a member is dialed where it called from while DNS returns its old address", async (t) => {
  const pair = await namedPair(t);
  pair[0].lookup = async () => ["127.0.0.2"];
  know(1, pair);
  await arrives(...pair, 2);
});

test("a copy of a member attracts no dials unless its greeting is accepted", async (t) => {
  const pair = await namedPair(t);
  const [first, second] = pair;
  know(1, pair);
  await connected(pair);
  const suggest = t.mock.method(first.network.dialer, "suggest");
  const copy = connect({
    socket: createConnection({ host: "127.0.0.1", port: first.port, localAddress: "127.0.0.2" }),
    cert: second.credentials.certificatePem,
    key: second.credentials.keyPem,
    ALPNProtocols: ["h2"],
    rejectUnauthorized: false,
  });
  await once(copy, "data");
  copy.destroy();
  second.network.announce();
  const call = await until("the original has reported again", () => suggest.mock.calls[0]);
  assert.equal(call.arguments[0].address, "127.0.0.1");
});

test("stored addresses are used if DNS fails, but not against its answer", async (t) => {
  const [{ credentials }, { host, port, pins }] = await namedPair(t);
  const storedRoutes = [{ member: 2, host, address: "127.0.0.1" }];
  const options = { credentials, ...dialTimeouts(0), wallMs: Date.now() };
  const dial = (lookup: Lookup) =>
    new MemberDialer({ storedRoutes, lookup }).dial(2, { host, port, pins }, options);
  (await dial(failing("EAI_AGAIN"))).destroy();
  await assert.rejects(dial(failing("ENOTFOUND")), { message: "ENOTFOUND" });
  await assert.rejects(
    dial(async () => ["127.0.0.2"]),
    { failure: "refused" },
  );
});

test("a name has one lookup at a time, and a late answer serves the next caller", async () => {
  const answers: ((addresses: string[]) => void)[] = [];
  const lookups = new HostLookups(() => new Promise((resolve) => answers.push(resolve)));
  for (let call = 0; call < 3; call++) assert.equal((await lookups.resolve("a", 0)).kind, "unanswered");
  assert.equal(answers.length, 1);
  answers[0]?.(["127.0.0.1"]);
  await new Promise(setImmediate);
  assert.deepEqual(await lookups.resolve("a", 0), { kind: "found", addresses: ["127.0.0.1"] });
});

test("routes survive a restart, and a damaged file counts as empty", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-routes-"));
  const routes = [{ member: 2, host: "a", address: "::1" }];
  await new RouteFile(directory.path).write(routes);
  assert.deepEqual(new RouteFile(directory.path).read(), routes);
  writeFileSync(join(directory.path, "routes.json"), "[{");
  assert.deepEqual(new RouteFile(directory.path).read(), []);
});

test("a copied data directory has no routes to the original cluster", async () => {
  using original = mkdtempDisposableSync(join(tmpdir(), "coffer-routes-"));
  using copy = mkdtempDisposableSync(join(tmpdir(), "coffer-routes-"));
  await new RouteFile(original.path).write([{ member: 2, host: "a", address: "::1" }]);
  cpSync(original.path, copy.path, { recursive: true, preserveTimestamps: true });
  assert.deepEqual(new RouteFile(copy.path).read(), []);
});
