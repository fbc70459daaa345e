// `helm` installs our chart beside other operators.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { programPath } from "#test/kubernetes/programs.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";

const CHART = join(import.meta.dirname, "../../../deploy/helm/coffer");
/** No pods run here, so the Job that generates a certificate would never finish. */
const NO_JOB = "--set global.tlsDisable=true";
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

export function chartStories(on: () => KubernetesStage): void {
  test("the chart makes the definitions that the cluster lacks, and neither replaces nor removes any", async () => {
    const { cluster } = on();
    const helm = async (line: string) => {
      const words = [...line.split(" "), "--namespace=chart", `--kubeconfig=${cluster.kubeconfig}`];
      // It also remembers the resources of an API by its address.
      const env = { ...process.env, HOME: cluster.folder };
      return (await promisify(execFile)(programPath("helm"), words, { env })).stdout;
    };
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
