import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());

test("a browser login that spans a leader change completes once, through any node", async () => {
  const redirect = "http://localhost:8250/oidc/callback";
  await using provider = await TestProvider.start({ redirectUris: [redirect] });
  const leader = await cluster.leader();
  const root = cluster.root(leader);
  await writeUntilTaken(root, "/v1/sys/auth/oidc", { type: "oidc" });
  await writeUntilTaken(root, "/v1/auth/oidc/config", { ...CLIENT, oidc_discovery_url: provider.url });
  await writeUntilTaken(root, "/v1/auth/oidc/role/web", {
    user_claim: "sub",
    allowed_redirect_uris: redirect,
  });
  const begin = { role: "web", redirect_uri: redirect };
  const begun = await leader.client.put("/v1/auth/oidc/oidc/auth_url", begin);
  const { url } = await logInByBrowser(begun.expect(200).data.auth_url, "ann");
  (await root.put("/v1/sys/step-down")).expect(204);
  await cluster.leader();
  const finish = () => leader.client.get(`/v1/auth/oidc/oidc/callback${url.search}`);
  const tries = async () => {
    const one = await finish();
    return one.status < 500 ? one : undefined;
  };
  const response = await until("a node leads again", tries, 90_000);
  assert.equal(response.expect(200).json.auth.metadata.role, "web");
  assert.equal((await finish()).status, 400);
});
