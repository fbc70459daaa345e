import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ownClusterAccess } from "#integrations/egress/own-cluster.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

const ownCa = (await TestAuthority.root()).own.pem.trim();
const otherCa = (await TestAuthority.root()).own.pem;
const directory = mkdtempDisposableSync(join(tmpdir(), "coffer-pod-"));
after(() => directory.remove());
writeFileSync(join(directory.path, "token"), "token");
writeFileSync(join(directory.path, "ca.crt"), ownCa);
const pod = { serviceAccountDirectory: directory.path, apiHost: "192.0.2.1" };

const BY_CA = { caPem: ownCa };
const BY_NAME = { caPem: ownCa, certifiedName: pod.apiHost };

for (const [place, url, caPem, trust] of [
  ["the API's service name", "https://kubernetes.default.svc", "", BY_CA],
  ["the API's service address", "https://192.0.2.1:443", otherCa, BY_CA],
  ["another name without a CA", "https://kubernetes.default.svc.example", "", BY_NAME],
  ["another name with the pod's CA and a second one", "https://api.example", `${otherCa}\n${ownCa}`, BY_NAME],
  ["another name with another CA", "https://api.example", otherCa, undefined],
  ["an address without TLS", "http://kubernetes.default.svc", "", undefined],
  [
    "an address with a path",
    "https://kubernetes.default.svc/api/v1/namespaces/a/pods/b/proxy",
    "",
    undefined,
  ],
] as const)
  test(`the pod's token ${trust ? "requires the pod's CA at" : "is not offered for"} ${place}`, async () => {
    assert.deepEqual((await ownClusterAccess(pod, { url, caPem }))?.trust, trust);
  });
