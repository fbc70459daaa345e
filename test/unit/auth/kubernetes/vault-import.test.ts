// What a Vault keeps of a cluster and its logins comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { imported } from "#test/imported-mount.ts";
import { renewsImported } from "#test/logins-of-vault.ts";
import { bind, configure, coreFor, login } from "./kubernetes-stage.ts";

test("the settings of a cluster are those of the Vault", async () => {
  const { core } = await imported(kubernetesEngine, {
    config: {
      host: "https://127.0.0.1:6443",
      ca_cert: "",
      token_reviewer_jwt: "jwt",
      pem_keys: [],
      issuer: "",
      disable_iss_validation: true,
      disable_local_ca_jwt: true,
      use_annotations_as_alias_metadata: true,
    },
  });
  const { data } = await core.get("auth/old/config");
  assert.deepEqual(
    [data.kubernetes_host, data.disable_local_ca_jwt, data.use_annotations_as_alias_metadata],
    ["https://127.0.0.1:6443", true, true],
  );
});

test("a token that a Vault has given to a pod is renewed", async () => {
  await using cluster = await FakeKubernetesCluster.start();
  cluster.addAccount("shop", "web");
  const metadata = {
    role: "web",
    service_account_name: "web",
    service_account_namespace: "shop",
    service_account_secret_name: "",
    service_account_uid: "uid-1",
  };
  const ofVault = renewsImported(kubernetesEngine, { metadata, internal: { role: "web" } });
  const core = await coreFor([cluster], {}, ofVault);
  await configure(core, cluster);
  await bind(core);
  const { auth } = await login(core, await cluster.token("shop", "web"));
  const { status, errors } = await core.post("auth/token/renew", { token: auth.client_token });
  assert.equal(status, 200, errors.join());
});

const OLD_CONFIG = { host: "https://127.0.0.1:6443", disable_local_ca_jwt: true };

test("a configuration that predates disable_iss_validation still validates the issuer", async () => {
  const { core } = await imported(kubernetesEngine, { config: OLD_CONFIG });
  assert.equal((await core.get("auth/old/config")).data.disable_iss_validation, false);
});

test("the plan lists issuer validation without an issuer", async () => {
  const { left } = await imported(kubernetesEngine, {
    config: { ...OLD_CONFIG, disable_iss_validation: false },
  });
  assert.match(left.join(), /issuer other than/);
});

test("a namespace selector is imported only if Vault has a reviewer token", async () => {
  const selector = '{"matchLabels":{"team":"web"}}';
  const role = {
    bound_service_account_names: ["web"],
    bound_service_account_namespaces: ["apps"],
    bound_service_account_namespace_selector: selector,
  };
  for (const [token_reviewer_jwt, expected] of [
    ["jwt", selector],
    ["", ""],
  ]) {
    const config = { host: "https://127.0.0.1:6443", token_reviewer_jwt, disable_local_ca_jwt: true };
    const { core } = await imported(kubernetesEngine, { config, "role/web": role });
    assert.equal(
      (await core.get("auth/old/role/web")).data.bound_service_account_namespace_selector,
      expected,
    );
  }
});
