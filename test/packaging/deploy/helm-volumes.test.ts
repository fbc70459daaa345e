// Pods without volumes, and the record that protects them. `npm test -- --kubernetes --article` uses real pods.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { type Manifest, manifestsWith, skip } from "./rendered-chart.ts";

const MYSQL = '# Formerly storage "raft"\nstorage "mysql" { address = "db:3306" }';

const serverWith = (config: string, dataStorage: object) => ({
  server: { ha: { raft: { config } }, dataStorage },
});
const statefulSetWith = (values: object): Manifest =>
  manifestsWith(values).find(({ kind }) => kind === "StatefulSet").spec;

describe("the Helm chart's data volume", { skip }, () => {
  test("is an emptyDir if it is ephemeral", () => {
    const { volumeClaimTemplates, template } = statefulSetWith(serverWith(MYSQL, { ephemeral: true }));
    assert.equal(volumeClaimTemplates, undefined);
    assert.deepEqual(
      template.spec.volumes.find(({ name }: Manifest) => name === "data"),
      { name: "data", emptyDir: {} },
    );
  });

  test("cannot be ephemeral if it holds the data", () => {
    for (const config of [
      "",
      'storage "raft" {}',
      "backend file {}",
      '{"storage": {"raft": {}}}',
      '# storage "mysql" {}',
    ])
      assert.throws(
        () => manifestsWith(serverWith(config, { ephemeral: true })),
        /server.dataStorage.ephemeral requires external storage/,
        config,
      );
  });

  test("is the only record that outlives the StatefulSet, unless it is ephemeral", () => {
    const ownerWith = (dataStorage: object): string | undefined =>
      statefulSetWith(serverWith(MYSQL, dataStorage)).template.spec.containers[0].env.find(
        ({ name }: Manifest) => name === "COFFER_CLUSTER_OWNER",
      )?.value;
    assert.deepEqual([ownerWith({}), ownerWith({ ephemeral: true })], ["vault", undefined]);
  });

  test("has a substitute for new pods, which the servers may write and no upgrade resets", () => {
    const manifests = manifestsWith(serverWith(MYSQL, {}));
    const { env } = manifests.find(({ kind }) => kind === "StatefulSet").spec.template.spec.containers[0];
    const variable = (wanted: string): Manifest => env.find(({ name }: Manifest) => name === wanted);
    const { value: name } = variable("COFFER_CLUSTER_CONFIGMAP");
    assert.deepEqual(variable("COFFER_CLUSTER_ID").valueFrom.configMapKeyRef, {
      name,
      key: "id",
      optional: true,
    });
    const { rules } = manifests.find(({ metadata }) => metadata.name === "vault-labels");
    assert.deepEqual(rules.at(-1).resourceNames, [name]);
    assert.ok(!manifests.some(({ metadata }) => metadata.name === name));
  });
});
