import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { configure, login, MOUNT, withCluster } from "./kubernetes-stage.ts";

const CASES = [
  { token: "of a former server pod", pod: "vault-0", status: 200, warns: false },
  { token: "of an account with another UID", pod: "vault-0", hasOtherUid: true, status: 502, warns: true },
  { token: "with disable_local_ca_jwt", pod: "vault-0", disablesLocal: true, status: 502, warns: true },
  { token: "that is bound to no pod", status: 502, warns: false },
];

for (const { token, pod, hasOtherUid, disablesLocal = false, status, warns } of CASES)
  test(`an invalid reviewer token ${token} is ${status === 200 ? "replaced" : "not replaced"}`, async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-pod-"));
    const { cluster, core } = await withCluster(
      {},
      { serviceAccountDirectory: directory.path, apiHost: "127.0.0.1" },
    );
    await using _ = cluster;
    const copied = await cluster.reviewerToken({ pod, seconds: -1 });
    if (hasOtherUid) cluster.addAccount("vault", "vault-auth");
    writeFileSync(join(directory.path, "token"), await cluster.reviewerToken({ pod: "vault-1" }));
    writeFileSync(join(directory.path, "ca.crt"), cluster.caPem);
    const { body } = await core.post(`${MOUNT}/config`, {
      kubernetes_host: cluster.url,
      kubernetes_ca_cert: cluster.caPem,
      token_reviewer_jwt: copied,
      disable_local_ca_jwt: disablesLocal,
    });
    assert.equal(/bound to a pod/.test(String(body?.warnings)), warns);
    assert.equal((await login(core, await cluster.token("shop", "web"))).status, status);
    assert.equal(/bound to a pod/.test(JSON.stringify(core.logger.lines)), warns);
  });

// The cluster would accept the pod's token, and does not let the client's token review itself.
for (const [server, apiHost, hasPodCa, status, calls] of [
  ["the pod's API server under another name", "kubernetes", true, 200, 1],
  ["another server with a certificate of the pod's CA", "api.example", true, 403, 0],
  ["a server with another CA", "kubernetes", false, 403, 1],
] as const)
  test(`the pod's token ${status === 200 ? "goes" : "does not go"} to ${server}`, async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-pod-"));
    const { cluster, core } = await withCluster({}, { serviceAccountDirectory: directory.path, apiHost });
    await using _ = cluster;
    const podCa = hasPodCa ? cluster.caPem : (await TestAuthority.root()).own.pem;
    writeFileSync(join(directory.path, "ca.crt"), podCa);
    writeFileSync(join(directory.path, "token"), await cluster.reviewerToken());
    await configure(core, cluster, { token_reviewer_jwt: "" });
    const response = await login(core, await cluster.token("shop", "web"));
    assert.deepEqual([response.status, cluster.calls.length], [status, calls]);
  });
