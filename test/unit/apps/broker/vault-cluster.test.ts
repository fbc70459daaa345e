import assert from "node:assert/strict";
import { test } from "node:test";
import { ServiceChanged } from "#apps/broker/broker-rejection.ts";
import type { Use } from "#apps/broker/cluster/broker-cluster.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { invalidToken } from "#lib/base/permission-denied.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { aService, SECRET } from "#test/broker/fake-broker-cluster.ts";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";

const program = { token: "hvs.program", address: "127.0.0.1" };
const { signal } = new AbortController();
const REJECTED = {
  status: 403,
  json: { errors: ["the request waits for approval 17: an approver must allow it"] },
};

function aUse(path: string, approve: readonly string[] = []): Use {
  const service = aService({ approve });
  return { program, accessor: "accessor", service, host: "api.github.com", method: "GET", path };
}

async function aCluster(handler: FakeHandler, onDenied = (): void => {}) {
  const vault = await FakeVault.start(handler);
  const client = new VaultClient({ address: vault.address });
  const cluster = new VaultCluster({ client: () => client, mount: "broker", approvalPollMs: 1, onDenied });
  const asked = () =>
    vault.requests.map(({ url, body }) => [url.replace("/v1/broker/proxy/", ""), JSON.parse(body)]);
  return { cluster, asked, [Symbol.asyncDispose]: () => vault[Symbol.asyncDispose]() };
}

test("the cluster authorizes every use before the proxy gets the credential", async () => {
  await using lab = await aCluster(() => ({ json: { data: { credential: SECRET, ttl: 10 } } }));
  const fetched = ["fetch/github", { ...program, host: "api.github.com", method: "GET", path: "/user" }];
  for (const expected of [[fetched], [fetched, fetched]]) {
    assert.equal(await lab.cluster.credential(aUse("/user"), signal), SECRET);
    assert.deepEqual(lab.asked(), expected);
  }
});

test("a use that a lost leader may have noted is asked for once more", async () => {
  let questions = 0;
  await using lab = await aCluster(() =>
    ++questions === 1
      ? { status: 409, json: { errors: ["write outcome unknown"] } }
      : { json: { data: { credential: SECRET, ttl: 10 } } },
  );
  assert.equal(await lab.cluster.credential(aUse("/user"), signal), SECRET);
});

test("a request waits until a person has allowed it, each time", async () => {
  let questions = 0;
  await using lab = await aCluster(() =>
    ++questions < 3 ? REJECTED : { json: { data: { credential: SECRET, ttl: 10 } } },
  );
  assert.equal(await lab.cluster.credential(aUse("/keys", ["GET /keys"]), signal), SECRET);
  assert.equal(questions, 3);
  await lab.cluster.credential(aUse("/keys", ["GET /keys"]), signal);
  assert.equal(questions, 4);
});

test("a program that has left waits for nobody", async () => {
  await using lab = await aCluster(() => REJECTED);
  const waiting = lab.cluster.credential(aUse("/keys", ["GET /keys"]), AbortSignal.abort());
  await assert.rejects(waiting, /waits for approval 17/);
  assert.equal(lab.asked().length, 1);
});

test("the session is loaded again after the cluster reports a changed service", async () => {
  let digest = "old";
  await using lab = await aCluster(({ url, body }) => {
    if (url.endsWith("/session")) return { json: { data: { ttl: 10, services: { github: { digest } } } } };
    return JSON.parse(body).digest === digest
      ? { json: { data: { credential: SECRET } } }
      : { status: 403, json: { errors: ["the service has changed: retry the request"] } };
  });
  const use = async (): Promise<Use> => {
    const [service = assert.fail("no service")] = (await lab.cluster.session(program)).services;
    return { ...aUse("/user"), service };
  };
  const outdated = await use();
  digest = "new";
  await assert.rejects(lab.cluster.credential(outdated, signal), ServiceChanged);
  assert.equal(await lab.cluster.credential(await use(), signal), SECRET);
});

test("a denial of the proxy's revoked token is reported", async (t) => {
  const onDenied = t.mock.fn((): void => {});
  const denial = { status: 403, json: { errors: [invalidToken("revoked").message] } };
  await using lab = await aCluster(() => denial, onDenied);
  await assert.rejects(lab.cluster.session(program), /denied the proxy: invalid token/);
  assert.equal(onDenied.mock.callCount(), 1);
});

const pending = (is_pending: boolean) => ({ json: { data: { is_pending } } });
for (const [what, polls] of [
  ["a decision", [pending(true), pending(true), pending(false)]],
  ["a poll that the server does not support", [{ status: 404, json: { errors: ["unsupported path"] } }]],
] as const)
  test(`the credential is fetched again after ${what}`, async () => {
    const id = "ab".repeat(16);
    const waits = { status: 403, json: { errors: [`the request waits for approval ${id}`] } };
    const responses = [waits, ...polls];
    await using lab = await aCluster(() => responses.shift() ?? { json: { data: { credential: SECRET } } });
    await lab.cluster.credential(aUse("/keys", ["GET /keys"]), signal);
    assert.deepEqual(
      lab.asked().map(([path]) => path),
      ["fetch/github", ...polls.map(() => `approval/${id}`), "fetch/github"],
    );
  });
