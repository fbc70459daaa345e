// `helm` installs our chart beside other operators, and upgrades it.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { programPath } from "#test/kubernetes/programs.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";

const CHART = join(import.meta.dirname, "../../../deploy/helm/coffer");
/** No pods run here, so a hook Job would never finish. */
const NO_JOB = "--set global.tlsDisable=true,server.checkConfig=false";
const THEIRS = "vaultstaticsecrets.secrets.hashicorp.com";

/** As the chart of another operator has installed it. */
const DEFINITION = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: ${THEIRS} }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultStaticSecret, listKind: VaultStaticSecretList, plural: vaultstaticsecrets, singular: vaultstaticsecret }
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties: { spec: { type: object, required: [mount], properties: { mount: { type: string } } } }
`;

async function runHelm({ cluster }: KubernetesStage, line: string): Promise<string> {
  const words = [...line.split(" "), "--namespace=chart", `--kubeconfig=${cluster.kubeconfig}`];
  // It also remembers the resources of an API by its address.
  const env = { ...process.env, HOME: cluster.folder };
  return (await promisify(execFile)(programPath("helm"), words, { env })).stdout;
}

export function chartStories(on: () => KubernetesStage): void {
  test("an upgrade keeps the release's seal, volumes and placement, and its quorum guard", async () => {
    const helm = (verb: string, values: string) =>
      runHelm(
        on(),
        `${verb} kept ${CHART} --create-namespace --no-hooks --set injector.enabled=false,${values}`,
      );
    const preview = (values: string) => helm("upgrade --dry-run=server", values);
    const STATIC = "server.seal.static=true";
    const TRANSIT = "server.seal.transit.address=https://peer,server.seal.transit.secretName=peer";
    const ON_DELETE = "server.updateStrategyType=OnDelete";
    await helm("install", `${STATIC},server.spread=preferred,server.snapshotStorage.enabled=false`);
    assert.doesNotMatch(await preview(STATIC), /requiredDuringScheduling|snapshot_folder/);
    for (const values of ["server.logLevel=debug", TRANSIT, ON_DELETE])
      await assert.rejects(preview(values), /would remove the static seal/);
    await preview(`${TRANSIT},server.seal.remove=static`);
    await helm("upgrade", `${STATIC},${TRANSIT}`);
    await helm("upgrade", TRANSIT);
    await helm("upgrade", `${TRANSIT},server.seal.disabled=transit`);
    await helm("upgrade", ON_DELETE);
    await assert.rejects(preview(STATIC), /needs server.updateStrategyType=OnDelete/);
    await on().cluster.kubectl("-n chart annotate statefulset/kept coffer/quorum-guard=false");
    await assert.rejects(preview(ON_DELETE), /an annotation turns off the quorum guard/);
    await runHelm(on(), "uninstall kept");
  });

  test("the chart makes the definitions that the cluster lacks, and neither replaces nor removes any", async () => {
    const { cluster } = on();
    const helm = (line: string) => runHelm(on(), line);
    const definitions = async () => {
      const { items } = await cluster.get("crd");
      const theirs = items.find((one: { metadata: { name: string } }) => one.metadata.name === THEIRS);
      const { spec } = theirs.spec.versions[0].schema.openAPIV3Schema.properties;
      assert.deepEqual(spec.required, ["mount"]);
      return items.length;
    };
    await cluster.kubectl("apply --server-side --field-manager=helm -f -", DEFINITION);
    try {
      await helm(`install vault ${CHART} --create-namespace ${NO_JOB}`);
      assert.equal(await definitions(), 1);
      await helm(`upgrade vault ${CHART} --set operator.enabled=true ${NO_JOB}`);
      const all = await definitions();
      assert.ok(all > 10, `${all} definitions`);
      for (const line of ["rollback vault 1", "uninstall vault"]) {
        await helm(line);
        assert.equal(await definitions(), all, line);
      }
    } finally {
      await cluster.kubectl("delete crd --all");
    }
  });
}
