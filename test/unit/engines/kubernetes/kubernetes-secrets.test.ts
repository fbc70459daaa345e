// Service accounts of a cluster and their tokens.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { kubernetesSecretsEngine } from "#engines/kubernetes/kubernetes-secrets-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { apiEverywhere } from "#test/core-harness/api-everywhere.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { FakeKubernetesObjects } from "#test/fakes/fake-kubernetes-objects.ts";

const cluster = await FakeKubernetesObjects.start();
after(() => cluster[Symbol.asyncDispose]());

const APPS = "/api/v1/namespaces/apps";
const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const DEPLOYER = `${APPS}/serviceaccounts/deployer`;
cluster.add(APPS, { team: "web" });
cluster.add("/api/v1/namespaces/other");
cluster.add(DEPLOYER);

async function configured(): Promise<TestCore> {
  const core = await engineCore(kubernetesSecretsEngine, cluster.url);
  const config = { kubernetes_host: cluster.url, service_account_jwt: cluster.token };
  assert.equal((await core.post("kubernetes/config", config)).status, 204);
  assert.equal((await core.get("kubernetes/check")).status, 204);
  return core;
}

const RULES = 'rules:\n- apiGroups: [""]\n  resources: [pods]\n  verbs: [list]\n';

test("an account with rules of its own is gone after its lease, with its role and binding", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const role = {
    allowed_kubernetes_namespaces: "apps",
    generated_role_rules: RULES,
    token_default_ttl: "1h",
  };
  for (const [kind, folder] of [
    ["Role", `${RBAC}/namespaces/apps/role`],
    ["ClusterRole", `${RBAC}/clusterrole`],
  ]) {
    await core.post("kubernetes/roles/pods", { ...role, kubernetes_role_type: kind });
    const wanted = { cluster_role_binding: kind === "ClusterRole" };
    const { body } = await core.post("kubernetes/creds/pods", wanted);
    const { service_account_name: name, service_account_namespace: namespace } = body.data;
    const account = `${APPS}/serviceaccounts/${name}`;
    assert.deepEqual([namespace, body.lease_duration, body.renewable], ["apps", 3600, false]);
    assert.equal(body.data.service_account_token, `token of ${account}`);
    assert.deepEqual(
      cluster.paths(),
      [DEPLOYER, account, `${folder}bindings/${name}`, `${folder}s/${name}`].sort(),
    );
    assert.deepEqual(cluster.objects.get(`${folder}s/${name}`)?.rules, [
      { apiGroups: [""], resources: ["pods"], verbs: ["list"] },
    ]);
    const binding = cluster.objects.get(`${folder}bindings/${name}`);
    assert.deepEqual(binding?.roleRef, { apiGroup: "rbac.authorization.k8s.io", kind, name });
    assert.deepEqual(binding?.subjects, [{ kind: "ServiceAccount", name, namespace: "apps" }]);
    assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
    assert.deepEqual(cluster.paths(), [DEPLOYER]);
  }
  await stopped(core);
});

test("an account whose binding is refused is taken back", async () => {
  const core = await configured();
  await core.post("kubernetes/roles/view", {
    allowed_kubernetes_namespaces: "*",
    kubernetes_role_name: "view",
  });
  cluster.forbidden.add("RoleBinding");
  const { status, errors } = await core.post("kubernetes/creds/view", { kubernetes_namespace: "apps" });
  cluster.forbidden.clear();
  assert.equal(status, 502);
  assert.match(errors[0] ?? "", /^Kubernetes at .* returned 403: rolebindings is forbidden$/);
  assert.deepEqual(cluster.paths(), [DEPLOYER]);
});

test("tokens of an account that exists last as long as wanted, and as the role allows", async () => {
  const core = await configured();
  const role = {
    allowed_kubernetes_namespaces: "apps",
    service_account_name: "deployer",
    token_max_ttl: "2h",
  };
  await core.post("kubernetes/roles/deploy", role);
  const capped = await core.post("kubernetes/creds/deploy", { ttl: "3h" });
  assert.ok(Math.abs(capped.body.lease_duration - 7200) <= 2);
  assert.match(capped.warnings[0] ?? "", /^ttl of 3h0m0s is greater than the role's token_max_ttl of 2h0m0s/);
  const short = await core.post("kubernetes/creds/deploy", { ttl: "5m" });
  assert.match(short.errors[0] ?? "", /may not specify a duration less than 10 minutes/);
});

test("a lease is as long as its token, whatever the clocks of cluster and server say", async () => {
  const core = await configured();
  const role = { allowed_kubernetes_namespaces: "apps", service_account_name: "deployer" };
  await core.post("kubernetes/roles/clocks", role);
  for (const hours of [3, -6]) {
    core.clock.jumpWallSeconds(hours * 3600);
    const { body } = await core.post("kubernetes/creds/clocks", { ttl: "1h" });
    assert.equal(body.lease_duration, 3600);
  }
});

test("a role serves the namespaces that it names or selects by their labels", async () => {
  const core = await configured();
  const role = {
    service_account_name: "deployer",
    allowed_kubernetes_namespace_selector: "matchLabels: {team: web}",
  };
  await core.post("kubernetes/roles/team", role);
  const statuses = ["apps", "other", "../apps"].map(async (kubernetes_namespace) => {
    return (await core.post("kubernetes/creds/team", { kubernetes_namespace })).status;
  });
  assert.deepEqual(await Promise.all(statuses), [200, 400, 400]);
});

test("an empty list of audiences selects the role's default", async () => {
  const bodies: unknown[] = [];
  const status = { token: "token", expirationTimestamp: "2100-01-01T00:00:00Z" };
  const core = await aCore({
    engines: [kubernetesSecretsEngine],
    mounts: [{ path: "kubernetes/", type: "kubernetes" }],
    egress: () =>
      apiEverywhere(({ body }) => {
        bodies.push(body);
        return { status };
      }),
  });
  await core.post("kubernetes/config", { kubernetes_host: cluster.url, service_account_jwt: "own" });
  const role = { allowed_kubernetes_namespaces: "apps", service_account_name: "deployer" };
  await core.post("kubernetes/roles/web", { ...role, token_default_audiences: "web" });
  await core.post("kubernetes/creds/web", { audiences: [] });
  assert.match(JSON.stringify(bodies), /"audiences":\["web"\]/);
});

test("a name with capitals finds the lowercase role, unless it has its own", async () => {
  const core = await configured();
  const role = { allowed_kubernetes_namespaces: "apps", service_account_name: "deployer" };
  for (const name of ["web", "WEB"]) await core.post(`kubernetes/roles/${name}`, role);
  assert.match((await core.post("kubernetes/creds/Web")).body.lease_id, /creds\/web\//);
  assert.match((await core.post("kubernetes/creds/WEB")).body.lease_id, /creds\/WEB\//);
});

test("only a mount of the root namespace uses the token of the server's pod", async () => {
  const core = await aCore({
    engines: [kubernetesSecretsEngine],
    mounts: [{ path: "kubernetes/", type: "kubernetes" }],
    namespaces: ["team/"],
    egress: () => ({
      ...apiEverywhere(() => ({})),
      ownClusterAccess: async () => ({ token: "own", trust: {} }),
    }),
  });
  assert.equal((await core.get("kubernetes/check")).status, 204);
  assert.match((await core.get("team/kubernetes/check")).errors.join(), /no service_account_jwt/);
});

test("a request can select among its role's audiences, and add none", async () => {
  const core = await configured();
  const role = { allowed_kubernetes_namespaces: "apps", service_account_name: "deployer" };
  await core.post("kubernetes/roles/web", { ...role, token_default_audiences: "web,shop" });
  assert.equal((await core.post("kubernetes/creds/web", { audiences: "shop" })).status, 200);
  const { errors } = await core.post("kubernetes/creds/web", { audiences: "shop,other" });
  assert.match(errors.join(), /among the role's token_default_audiences/);
});
