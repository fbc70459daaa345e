import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { bind, configure, coreFor, login, MOUNT, withCluster } from "./kubernetes-stage.ts";

const otherCa = (await TestAuthority.root()).own.pem;

/** The log, which gives the reasons for refused logins. */
function reasons(core: TestCore): string {
  return JSON.stringify(core.logger.lines);
}

test("a pod logs in with its projected token and gets what its role says", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const { status, auth, errors } = await login(core, await cluster.token("shop", "web"));
  assert.equal(status, 200, errors.join());
  assert.deepEqual(auth.token_policies, ["default", "web"]);
  assert.equal(auth.lease_duration, 3600);
  assert.deepEqual(auth.metadata, {
    role: "web",
    service_account_name: "web",
    service_account_namespace: "shop",
    service_account_secret_name: "",
    service_account_uid: "uid-1",
  });
  const { data } = await core.get("auth/token/lookup-self", auth.client_token);
  assert.equal(data.display_name, "kubernetes-shop-web");
});

test("a token from a Secret logs in too", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const { auth } = await login(core, `${await cluster.token("shop", "web", { ofSecret: "web-token" })}\n`);
  assert.equal(auth.metadata.service_account_secret_name, "web-token");
});

test("each mount asks its own cluster, and takes no token of another", async () => {
  await using east = await FakeKubernetesCluster.start();
  await using west = await FakeKubernetesCluster.start();
  for (const cluster of [east, west]) cluster.addAccount("shop", "web");
  const core = await coreFor([east, west]);
  await configure(core, east);
  await configure(core, west, {}, "auth/other");
  await bind(core);
  await bind(core, {}, "auth/other");
  const [ofEast, ofWest] = [await east.token("shop", "web"), await west.token("shop", "web")];
  const responses = [await login(core, ofEast), await login(core, ofWest, "auth/other")];
  const crossed = [await login(core, ofWest), await login(core, ofEast, "auth/other")];
  assert.deepEqual(
    [...responses, ...crossed].map(({ status }) => status),
    [200, 200, 403, 403],
  );
});

const bindings: [string, object, string][] = [
  ["another account", { bound_service_account_names: "api,db-*" }, "service account name not authorized"],
  ["another namespace", { bound_service_account_namespaces: "bank" }, "namespace not authorized"],
];
for (const [what, role, message] of bindings) {
  test(`a role that is bound to ${what} refuses as Vault does, and the log says how to mend it`, async () => {
    const { cluster, core } = await withCluster(role);
    await using _ = cluster;
    const { status, errors } = await login(core, await cluster.token("shop", "web"));
    assert.deepEqual([status, errors], [403, [message]]);
    assert.match(reasons(core), /add (web|shop) to the role's bound_service_account_names/);
  });
}

test("globs and labels of namespaces bind as well", async () => {
  const selector = {
    matchLabels: { team: "sales" },
    matchExpressions: [{ key: "frozen", operator: "DoesNotExist" }],
  };
  const { cluster, core } = await withCluster({
    bound_service_account_names: "w*b",
    bound_service_account_namespaces: "",
    bound_service_account_namespace_selector: JSON.stringify(selector),
  });
  await using _ = cluster;
  const jwt = await cluster.token("shop", "web");
  const unlabelled = await login(core, jwt);
  cluster.namespaces.set("shop", { team: "sales" });
  const labelled = await login(core, jwt);
  cluster.namespaces.set("shop", { team: "sales", frozen: "yes" });
  const frozen = await login(core, jwt);
  assert.deepEqual(
    [unlabelled.errors, labelled.status, frozen.status],
    [["namespace not authorized"], 200, 403],
  );
});

test("the owner of an expired token reads that it is expired", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  core.clock.jumpWallSeconds(Math.round((Date.now() - core.clock.wallMs()) / 1000));
  const { status, errors } = await login(core, await cluster.token("shop", "web", { seconds: -90 }));
  assert.deepEqual([status, errors], [403, ["invalid expiration time (exp) claim: token is expired"]]);
});

test("annotations of a service account become metadata of its alias, when the config says so", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const prefix = "vault.hashicorp.com/alias-metadata-";
  cluster.annotations.set("shop/web", { [`${prefix}team`]: "sales", other: "1" });
  const metadata = async () => {
    const { auth } = await login(core, await cluster.token("shop", "web"));
    const { data } = await core.get(`identity/entity/id/${auth.entity_id}`);
    return data.aliases[0].metadata;
  };
  assert.equal((await metadata()).team, undefined);
  await configure(core, cluster, { use_annotations_as_alias_metadata: true });
  const { team, service_account_name: name, other } = await metadata();
  assert.deepEqual([team, name, other], ["sales", "web", undefined]);
  assert.equal((await core.get("auth/kubernetes/config")).data.use_annotations_as_alias_metadata, true);

  cluster.annotations.set("shop/web", { [`${prefix}service_account_name`]: "admin" });
  const { status, errors } = await login(core, await cluster.token("shop", "web"));
  assert.equal(status, 400);
  assert.match(errors.join(), /alias-metadata-service_account_name/);
});

const badTokens: [string, (cluster: FakeKubernetesCluster) => Promise<string>, RegExp][] = [
  [
    "a token that has just expired",
    (cluster) => cluster.token("shop", "web", { seconds: -1 }),
    /"exp\\*" claim/,
  ],
  [
    "the token of a deleted account",
    async (cluster) => {
      const jwt = await cluster.token("shop", "web");
      cluster.deleteAccount("shop", "web");
      return jwt;
    },
    /has been deleted/,
  ],
  [
    "the token of an account that was made anew",
    async (cluster) => {
      const jwt = await cluster.token("shop", "web");
      cluster.addAccount("shop", "web");
      return jwt;
    },
    /has been deleted/,
  ],
  [
    "a token with a changed signature",
    async (cluster) => (await cluster.token("shop", "web")).replace(/.{8}$/, "AAAAAAAA"),
    /invalid bearer token/,
  ],
];
for (const [what, tokenOf, reason] of badTokens) {
  test(`${what} is refused, and the log says why`, async () => {
    const { cluster, core } = await withCluster();
    await using _ = cluster;
    const { status, errors } = await login(core, await tokenOf(cluster));
    assert.deepEqual([status, errors], [403, ["permission denied"]]);
    assert.match(reasons(core), reason);
  });
}

for (const [audience, status] of [
  ["vault", 200],
  ["openbao", 200],
  ["vault://shop/issuer", 200],
  ["vault://cluster-issuer", 200],
  ["partner.example.com", 403],
  ["vault.example.com", 403],
] as const)
  test(`a role without an audience gives ${status} to a token for ${audience}`, async () => {
    const { cluster, core } = await withCluster();
    await using _ = cluster;
    assert.equal((await login(core, await cluster.token("shop", "web", { audience }))).status, status);
  });

test("a role's audience is demanded of the token", async () => {
  const { cluster, core } = await withCluster({ audience: "coffer" });
  await using _ = cluster;
  const right = await login(core, await cluster.token("shop", "web", { audience: "coffer" }));
  const wrong = await login(core, await cluster.token("shop", "web"));
  assert.deepEqual([right.status, wrong.status], [200, 403]);
  assert.match(wrong.errors.join(), /audience claim does not match any expected audience/);
});

test("Terraform's default for the issuer gets a warning at the write, and in the log at a login", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const config = { kubernetes_host: cluster.url, disable_iss_validation: false };
  const remedy = /set disable_iss_validation=true/;
  assert.equal(
    (await core.post(`${MOUNT}/config`, { ...config, issuer: "https://issuer.test" })).status,
    204,
  );
  assert.match((await core.post(`${MOUNT}/config`, config)).warnings.join(), remedy);
  const { errors } = await login(core, await cluster.token("shop", "web"));
  assert.deepEqual(errors, ["invalid issuer (iss) claim"]);
  assert.match(reasons(core), remedy);
});

test('without a CA the client reads "permission denied", the operator how to mend it', async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  await configure(core, cluster, { kubernetes_ca_cert: "" });
  const { status, errors } = await login(core, await cluster.token("shop", "web"));
  assert.deepEqual([status, errors], [403, ["permission denied"]]);
  assert.match(reasons(core), /kubernetes_ca_cert=@ca.crt/);
});

const rejectedReviewers: [string, (cluster: FakeKubernetesCluster) => Promise<string>, RegExp][] = [
  [
    "may not review, as each one while its API server starts,",
    (cluster) => cluster.token("shop", "web"),
    /system:auth-delegator/,
  ],
  [
    "has an expired token",
    (cluster) => cluster.reviewerToken({ seconds: -1 }),
    /token_reviewer_jwt has expired/,
  ],
];
for (const [what, reviewer, remedy] of rejectedReviewers) {
  test(`a reviewer who ${what} is no fault of who logs in`, async () => {
    const { cluster, core } = await withCluster();
    await using _ = cluster;
    await configure(core, cluster, { token_reviewer_jwt: await reviewer(cluster) });
    const { status, errors } = await login(core, await cluster.token("shop", "web"));
    assert.deepEqual([status, /returned no usable response/.test(errors.join())], [502, true]);
    assert.match(reasons(core), remedy);
  });
}

const caFiles: [string, (pem: string) => string][] = [
  ["copied out of JSON", (pem) => pem.replaceAll("\n", "\\n")],
  ["with empty lines", (pem) => pem.replaceAll("\n", "\n\n")],
  ["joined to another one without a line end", (pem) => otherCa.trim() + pem],
  ["of a kubeconfig file, which is base64", (pem) => Buffer.from(pem).toString("base64")],
];
for (const [how, saved] of caFiles) {
  test(`the API's CA may be ${how}`, async () => {
    const { cluster, core } = await withCluster();
    await using _ = cluster;
    const kubernetes_ca_cert = saved(cluster.caPem);
    await configure(core, cluster, { kubernetes_ca_cert });
    const { status } = await login(core, await cluster.token("shop", "web"));
    assert.equal(status, 200, reasons(core));
    assert.equal((await core.get("auth/kubernetes/config")).data.kubernetes_ca_cert, kubernetes_ca_cert);
  });
}

test("a CA that is not whole is refused; one that is made up is taken with a warning", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const write = (kubernetes_ca_cert: string) =>
    core.post("auth/kubernetes/config", { kubernetes_host: cluster.url, kubernetes_ca_cert });
  const { status, errors } = await write(cluster.caPem.slice(0, -40));
  assert.equal(status, 400);
  assert.match(errors.join(), /^kubernetes_ca_cert contains a corrupt PEM block, number 1 of 1/);
  for (const content of ["MIIB", "....."]) {
    const madeUp = await write(`-----BEGIN CERTIFICATE-----\\n${content}\\n-----END CERTIFICATE-----`);
    assert.match(madeUp.warnings.join(), /kubernetes_ca_cert contains no readable certificate/);
  }
});

test("in a pod, CA and token are its own; while Kubernetes does not accept them, clients try again", async () => {
  const directory = mkdtempSync(join(tmpdir(), "coffer-pod-"));
  const { cluster, core } = await withCluster(
    {},
    { serviceAccountDirectory: directory, apiHost: "127.0.0.1" },
  );
  await using _ = cluster;
  try {
    writeFileSync(join(directory, "ca.crt"), cluster.caPem);
    writeFileSync(join(directory, "token"), await cluster.reviewerToken({ seconds: -1 }));
    await configure(core, cluster, { token_reviewer_jwt: "", kubernetes_ca_cert: "" });
    const jwt = await cluster.token("shop", "web");
    const before = await login(core, jwt);
    writeFileSync(join(directory, "token"), await cluster.reviewerToken());
    const after = await login(core, jwt);
    assert.deepEqual([before.status, after.status], [502, 200]);
    assert.match(reasons(core), /if the pod was deleted, it will stop soon/);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("without any reviewer a token reviews itself, if its account may", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  await configure(core, cluster, { token_reviewer_jwt: "" });
  const jwt = await cluster.token("shop", "web");
  const before = await login(core, jwt);
  cluster.delegators.add("shop/web");
  assert.deepEqual([before.status, (await login(core, jwt)).status], [403, 200]);
});

test("with pem_keys a token of another key never reaches the cluster", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  await using other = await FakeKubernetesCluster.start();
  other.addAccount("shop", "web");
  await configure(core, cluster, { pem_keys: [await cluster.publicKeyPem()] });
  assert.equal((await login(core, await cluster.token("shop", "web"))).status, 200);
  cluster.calls.length = 0;
  assert.equal((await login(core, await other.token("shop", "web"))).status, 403);
  assert.deepEqual(cluster.calls, []);
});

test("an answer that is none gives a clear error", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  cluster.fault = { text: "<html>" };
  const { status, errors } = await login(core, await cluster.token("shop", "web"));
  assert.deepEqual(
    [status, errors],
    [502, ["the Kubernetes API returned no usable response; see the server's log for the reason"]],
  );
});

test("a cluster that hangs delays only its own logins, and those not for ever", async () => {
  await using hung = await FakeKubernetesCluster.start();
  await using well = await FakeKubernetesCluster.start();
  for (const cluster of [hung, well]) cluster.addAccount("shop", "web");
  const core = await coreFor([hung, well], { timeoutMs: 5000 });
  await configure(core, hung, {}, "auth/other");
  await configure(core, well);
  await bind(core);
  await bind(core, {}, "auth/other");
  hung.fault = "hang";
  const jwt = await hung.token("shop", "web");
  const ended: string[] = [];
  const waiting = Array.from({ length: 80 }, () => login(core, jwt, "auth/other"));
  const silent = Promise.all(waiting).then((responses) => {
    ended.push("hung");
    return responses;
  });
  const { status } = await login(core, await well.token("shop", "web"));
  ended.push("well");
  assert.equal(status, 200);
  assert.deepEqual(new Set((await silent).map((response) => response.status)), new Set([502]));
  assert.deepEqual(ended, ["well", "hung"]);
  assert.match(reasons(core), /did not respond within 5 s/);
});

test("a renewal follows the role, and ends with it", async () => {
  const { cluster, core } = await withCluster();
  await using _ = cluster;
  const { auth } = await login(core, await cluster.token("shop", "web"));
  const renew = () => core.post("auth/token/renew", { token: auth.client_token });
  await bind(core, { token_ttl: "2h" });
  assert.equal((await renew()).auth.lease_duration, 7200);
  await core.delete(`${MOUNT}/role/web`);
  assert.match((await renew()).errors.join(), /no longer exists, not renewing/);
});
