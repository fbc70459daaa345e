// Pods log in with tokens that a real cluster signs and reviews.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";

export function loginStories(on: () => KubernetesStage): void {
  const login = async (jwt: string) =>
    on().server.anybody.put("/v1/auth/kubernetes/login", { role: "web", jwt: jwt.trim() });

  test("the token of a bound account logs in, that of another one does not", async () => {
    const { cluster } = on();
    const { auth } = (await login(await cluster.kubectl("create token web -n shop"))).expect(200).json;
    assert.equal(auth.metadata.service_account_name, "web");
    const other = await login(await cluster.kubectl("create token default -n shop"));
    assert.deepEqual([other.status, other.json.errors], [403, ["service account name not authorized"]]);
  });

  test("a token is revoked early with its account", async () => {
    const { cluster } = on();
    await cluster.kubectl("create namespace gone");
    await cluster.kubectl("create serviceaccount web -n gone");
    await on().write("auth/kubernetes/role/web", { bound_service_account_namespaces: "shop,gone" });
    const token = await cluster.kubectl("create token web -n gone");
    (await login(token)).expect(200);
    await cluster.kubectl("delete serviceaccount web -n gone");
    // The API server remembers what it has reviewed for ten seconds.
    await until("the refusal", async () => (await login(token)).status === 403 || undefined);
  });
}
