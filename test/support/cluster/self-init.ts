// Nodes that initialize themselves, and what a test needs to judge the result.
import assert from "node:assert/strict";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";
import type { ClusterNode } from "./cluster-node.ts";
import type { TestCluster } from "./start-cluster.ts";

export const PASSWORD = "first-admin-password";
export const SELF_INIT_ENV = { FIRST_PASSWORD: PASSWORD };

export function declaredRequest(name: string, path: string, data: string, more = "") {
  return `request "${name}" {\n operation = "update"\n path = "${path}"\n data = ${data}\n ${more}\n}\n`;
}

/** An administrator `admin`, then `more`. Enabling a mount fails if it runs twice. */
export function selfInitConfig(more = "") {
  const policy = JSON.stringify('path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }');
  const password = `{ eval_source = "env", eval_type = "string", env_var = "FIRST_PASSWORD", require_present = true }`;
  return `initialize "setup" {
${declaredRequest("policy", "sys/policies/acl/admin", `{ policy = ${policy} }`)}
${declaredRequest("userpass", "sys/auth/userpass", '{ type = "userpass" }')}
${declaredRequest("admin", "auth/userpass/users/admin", `{ password = ${password}, policies = ["admin"] }`)}
${more}
}`;
}

export function logIn(node: ClusterNode) {
  return node.client.put("/v1/auth/userpass/login/admin", { password: PASSWORD });
}

/** Waits until all running nodes are ready, and asserts that they form one cluster. @returns an admin's client */
export async function oneReadyCluster(cluster: TestCluster) {
  const ids = await until("all nodes are ready", async () => {
    const all = await Promise.all(
      cluster.running.map(({ client }) => client.get("/v1/sys/health?standbyok=true")),
    );
    return all.every(({ status }) => status === 200) ? all.map(({ json }) => json.cluster_id) : undefined;
  });
  assert.equal(new Set(ids).size, 1);
  const node = cluster.node(0);
  cluster.rootToken = await until(
    "a login",
    async () => (await logIn(node)).expect(200).json.auth.client_token,
  );
  return cluster.root(node);
}

export async function rootTokenCount(admin: HttpClient) {
  const { keys } = (await admin.get("/v1/auth/token/accessors?list=true")).expect(200).data;
  const tokens = await Promise.all(
    keys.map((accessor: string) => admin.put("/v1/auth/token/lookup-accessor", { accessor })),
  );
  return tokens.filter((token) => token.expect(200).data.policies.includes("root")).length;
}
