import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { bind, configure, coreFor, login } from "./kubernetes-stage.ts";

const UNCHECKED = "a renewal could not check its service account";
const SELECTOR = {
  bound_service_account_namespaces: "other",
  bound_service_account_namespace_selector: '{"matchLabels":{"team":"sales"}}',
};

/** `renew` returns the errors of a renewal; `unchecked` has the reasons that the metric has counted. */
async function loggedIn(t: TestContext, role: object = {}) {
  const cluster = await FakeKubernetesCluster.start();
  t.after(() => cluster[Symbol.asyncDispose]());
  const unchecked: string[] = [];
  const open = (context: MountContext) =>
    kubernetesEngine.open({ ...context, countUncheckedRenewal: (reason) => unchecked.push(reason) });
  const core = await coreFor([cluster], {}, { ...kubernetesEngine, open });
  await configure(core, cluster);
  await bind(core, { token_period: "1h", ...role });
  cluster.addAccount("shop", "web");
  cluster.namespaces.set("shop", { team: "sales" });
  const { auth } = await login(core, await cluster.token("shop", "web"));
  const renew = async (): Promise<string> =>
    (await core.post("auth/token/renew", { token: auth.client_token })).errors.join();
  assert.equal(await renew(), "");
  return { cluster, core, renew, unchecked };
}

test("a deleted service account cannot renew, even if it is created again (GHSA-gf3j)", async (t) => {
  const { cluster, renew } = await loggedIn(t);
  cluster.deleteAccount("shop", "web");
  assert.match(await renew(), /was deleted, not renewing/);
  cluster.addAccount("shop", "web");
  assert.match(await renew(), /was deleted, not renewing/);
});

test("an account that waits for its finalizers cannot renew", async (t) => {
  const { cluster, renew } = await loggedIn(t);
  const metadata = { uid: "uid-1", deletionTimestamp: "2026-01-02T03:04:05Z" };
  cluster.fault = { text: JSON.stringify({ kind: "ServiceAccount", metadata }) };
  assert.match(await renew(), /was deleted, not renewing/);
});

for (const [change, reason] of [
  [{ bound_service_account_names: "worker" }, /not bound to the service account web/],
  [{ bound_service_account_namespaces: "other" }, /not bound to the namespace shop/],
  [{ audience: "vault" }, /audience of the login/],
] as const) {
  test(`a change of ${Object.keys(change)} ends renewals, even during an outage`, async (t) => {
    const { cluster, core, renew } = await loggedIn(t);
    cluster.fault = { status: 503, text: "" };
    await bind(core, change);
    assert.match(await renew(), reason);
  });
}

test("a namespace that loses its label cannot renew", async (t) => {
  const { cluster, renew } = await loggedIn(t, SELECTOR);
  cluster.namespaces.set("shop", {});
  assert.match(await renew(), /not bound to the namespace shop/);
});

test("if the reviewer may not read accounts or namespaces, tokens renew, with one warning", async (t) => {
  const { cluster, core, renew } = await loggedIn(t, SELECTOR);
  cluster.allowsReads = false;
  assert.deepEqual([await renew(), await renew()], ["", ""]);
  assert.deepEqual(core.logger.messages("warn"), [UNCHECKED]);
});

test("without a reviewer, tokens renew, and the cluster is not called", async (t) => {
  const { cluster, core, renew } = await loggedIn(t);
  await configure(core, cluster, { token_reviewer_jwt: "", disable_local_ca_jwt: true });
  cluster.calls.length = 0;
  assert.deepEqual([await renew(), cluster.calls], ["", []]);
});

test("each unchecked renewal is counted once, with its reason", async (t) => {
  const { cluster, core, renew, unchecked } = await loggedIn(t, SELECTOR);
  cluster.allowsReads = false;
  await renew();
  cluster.fault = { status: 503, text: "" };
  await renew();
  await configure(core, cluster, { token_reviewer_jwt: "", disable_local_ca_jwt: true });
  await renew();
  assert.deepEqual(unchecked, ["denied", "unavailable", "no_reviewer"]);
});

test("only the API's own NotFound counts as a deletion", async (t) => {
  const { cluster, renew } = await loggedIn(t);
  for (const fault of [
    { status: 404, text: "default backend - 404" },
    { status: 404, text: '{"message":"no route"}' },
    { status: 404, text: '{"kind":"Status","reason":"NotFound","details":{}}' },
    {
      status: 404,
      text: '{"kind":"Status","reason":"NotFound","details":{"name":"east","kind":"clusters"}}',
    },
    { status: 401, text: '{"kind":"Status","reason":"Unauthorized"}' },
    { status: 500, text: "null" },
    { status: 200, text: "<html>Sign in</html>" },
    { status: 200, text: "{}" },
  ]) {
    cluster.fault = fault;
    assert.equal(await renew(), "", JSON.stringify(fault));
  }
});

test("a renewal waits at most 2 seconds for an API server that hangs", async (t) => {
  const { cluster, core, renew } = await loggedIn(t);
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  t.mock.method(AbortSignal, "timeout", (ms: number) => timeout(ms <= 2000 ? 1 : ms));
  cluster.fault = "hang";
  assert.equal(await renew(), "");
  assert.match(JSON.stringify(core.logger.lines), /did not respond in time/);
});

test("many concurrent renewals share a few connections", async (t) => {
  const { cluster, core } = await loggedIn(t);
  const jwt = await cluster.token("shop", "web");
  const tokens: string[] = [];
  while (tokens.length < 40) tokens.push((await login(core, jwt)).auth.client_token);
  const renewals = await Promise.all(tokens.map((token) => core.post("auth/token/renew", { token })));
  assert.deepEqual(new Set(renewals.map(({ status }) => status)), new Set([200]));
  assert.ok(cluster.connections <= 17, `${cluster.connections} connections`);
});

test("a renewal that stops waiting does not close its connection", async (t) => {
  const { cluster, renew } = await loggedIn(t);
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  const wait = new AbortController();
  const mock = t.mock.method(AbortSignal, "timeout", (ms: number) =>
    ms <= 2000 ? wait.signal : timeout(ms),
  );
  let isClosed = false;
  cluster.fault = "hang";
  cluster.onHang = (withheld) => {
    withheld.once("close", () => {
      isClosed = true;
    });
    wait.abort();
  };
  assert.equal(await renew(), "");
  mock.mock.restore();
  cluster.fault = undefined;
  // The server would notice a close before it responds to this.
  assert.equal(await renew(), "");
  assert.equal(isClosed, false);
});
