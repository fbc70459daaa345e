// The example of docs/auth/kubernetes.md, as it stands there, with a real server, the real command line and a fake cluster.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const SHOWN_HOST = "https://10.0.0.1:6443";
const POD_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";

test("a pod logs in by the page's example", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-page-"));
  await using cluster = await FakeKubernetesCluster.start();
  await using server = await UnsealedServer.start({ tls: false });
  try {
    cluster.addAccount("shop", "web");
    writeFileSync(join(folder, "cluster.crt"), cluster.caPem);
    writeFileSync(join(folder, "reviewer.jwt"), await cluster.reviewerToken());
    writeFileSync(join(folder, "pod.jwt"), await cluster.token("shop", "web"));
    const [, shown = ""] = /```sh\n(.*?)```/s.exec(readFileSync("docs/auth/kubernetes.md", "utf8")) ?? [];
    const script = shown.replace(SHOWN_HOST, cluster.url).replace(POD_TOKEN, "pod.jwt");
    assert.ok(shown.includes(SHOWN_HOST) && shown.includes(POD_TOKEN), "the page's example has changed");
    const env = {
      PATH: `${resolve("bin")}:${process.env.PATH}`,
      HOME: folder,
      VAULT_ADDR: server.process.address,
      VAULT_TOKEN: server.rootToken,
    };
    const { stdout } = await promisify(execFile)("sh", ["-ec", script], { cwd: folder, env });
    assert.match(stdout, /token_policies +\["default" "web"\]/);
    assert.match(stdout, /token_meta_service_account_name +web/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
