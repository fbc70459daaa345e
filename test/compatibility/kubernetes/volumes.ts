// The CSI provider with the permissions of its manifest, and tokens of a real cluster.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CsiDriver } from "#test/csi-driver.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { freePort } from "#test/server/free-port.ts";

const MANIFEST = join(import.meta.dirname, "../../../deploy/kubernetes/csi/provider.yaml");

export function volumeStories(on: () => KubernetesStage): void {
  test("a volume has its files, and the same versions from each provider", async () => {
    const { cluster } = on();
    await cluster.apply(readFileSync(MANIFEST, "utf8"));
    await on().write("secret/data/web/volume", { data: { password: "mounted" } });
    const versions: unknown[] = [];
    for (const name of ["first", "second"]) {
      const { folder, env } = await cluster.podOf("vault-csi", "vault-csi-provider");
      const socket = join(folder, `${name}.sock`);
      const flags = [
        `-endpoint=${socket}`,
        `-service-account=${folder}`,
        `-health-addr=127.0.0.1:${await freePort()}`,
      ];
      const provider = on().run(["csi", ...flags], env);
      await provider.printed("the provider is listening");
      using driver = new CsiDriver(socket);
      const objects = "- { objectName: password, secretPath: secret/data/web/volume, secretKey: password }";
      const token = async () => (await cluster.kubectl("create token web -n shop --audience vault")).trim();
      const mounted = await driver.mount(objects, { token });
      assert.equal(mounted.texts.password, "mounted");
      versions.push(mounted.versions);
      assert.doesNotMatch(provider.output, /WARN/);
      await provider.end("SIGTERM");
    }
    assert.deepEqual(versions[0], versions[1]);
  });
}
