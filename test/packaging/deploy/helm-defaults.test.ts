// What a release gets without values. test/compatibility/kubernetes/chart.ts upgrades releases that exist.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { type Manifest, manifestsWith, skip } from "./rendered-chart.ts";

function safeguardsOf(server: object, flags?: string[]) {
  const manifests = manifestsWith({ server }, flags);
  const { data } = manifests.find(({ metadata }) => metadata.name === "vault-config");
  const { template, volumeClaimTemplates } = manifests.find(({ kind }) => kind === "StatefulSet").spec;
  return {
    audits: "audit.hcl" in data,
    savesSnapshots: "snapshots.hcl" in data,
    volumes: volumeClaimTemplates.map(({ metadata }: Manifest) => metadata.name),
    separatesHosts:
      "requiredDuringSchedulingIgnoredDuringExecution" in template.spec.affinity.podAntiAffinity,
  };
}

const ALL = { audits: true, savesSnapshots: true, volumes: ["data", "snapshots"], separatesHosts: true };

describe("the Helm chart's defaults", { skip }, () => {
  test("a new release audits, saves snapshots and separates its pods", () => {
    assert.deepEqual(safeguardsOf({}), ALL);
  });

  test("the snapshot volume gets the data volume's storage class", () => {
    const manifests = manifestsWith({ server: { dataStorage: { storageClass: "fast" } } });
    const { volumeClaimTemplates } = manifests.find(({ kind }) => kind === "StatefulSet").spec;
    assert.deepEqual(
      volumeClaimTemplates.map(({ spec }: Manifest) => spec.storageClassName),
      ["fast", "fast"],
    );
  });

  test("they also apply beside the values' own Raft configuration and node affinity", () => {
    const ha = { raft: { config: 'storage "raft" { path = "/vault/data" }' } };
    assert.deepEqual(safeguardsOf({ ha, affinity: { nodeAffinity: {} } }), ALL);
  });

  test("they yield to the values' own audit device and snapshot directory", () => {
    const extraConfig = 'snapshot_folder = "/own"\naudit "syslog" "own" {}';
    const expected = { ...ALL, audits: false, savesSnapshots: false, volumes: ["data"] };
    assert.deepEqual(safeguardsOf({ extraConfig }), expected);
  });

  test("a rendered upgrade, which cannot see the release, adds none", () => {
    const expected = { audits: false, savesSnapshots: false, volumes: ["data"], separatesHosts: false };
    assert.deepEqual(safeguardsOf({}, ["--is-upgrade"]), expected);
  });

  test("a bucket's secret key is kept out of the ConfigMap", () => {
    const snapshotBucket = { storage_type: "aws-s3", aws_secret_access_key: "secret" };
    assert.throws(() => manifestsWith({ server: { snapshotBucket } }), /aws_secret_access_key.*env:\/\/NAME/);
  });
});
