// The injector behind the API of a real cluster, which checks its certificate, its patch and the patched pod.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import { withInjector } from "./with-injector.ts";

const NAMESPACE = `
apiVersion: v1
kind: Namespace
metadata: { name: strict, labels: { pod-security.kubernetes.io/enforce: restricted } }
`;

const pod = (annotations: string): string => `
apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: strict
  annotations: { vault.hashicorp.com/agent-inject: "true", vault.hashicorp.com/role: web, ${annotations} }
spec:
  securityContext: { runAsNonRoot: true, runAsUser: 1500 }
  containers:
    - name: web
      image: busybox
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
`;

export function admissionStories(on: () => KubernetesStage): void {
  test("a restricted namespace takes a pod with agents, which run as its user", async () => {
    const { cluster } = on();
    await cluster.apply(NAMESPACE);
    await withInjector(on(), "strict", async () => {
      const wanted = 'vault.hashicorp.com/agent-run-as-same-user: "true"';
      // The API server may know the bundle a moment later.
      await until("the pod", () => cluster.apply(pod(wanted)));
      const { spec } = await cluster.get("pod web -n strict");
      const agents = [...spec.initContainers, ...spec.containers].filter(({ name }) =>
        name.startsWith("vault-agent"),
      );
      assert.deepEqual(
        agents.map(({ name, securityContext }) => [name, securityContext.runAsUser]),
        [
          ["vault-agent-init", 1500],
          ["vault-agent", 1500],
        ],
      );
      await cluster.kubectl("delete pod web -n strict --now");
      const rejected = cluster.apply(pod('vault.hashicorp.com/agent-limits-mem: "128MB"'));
      await assert.rejects(rejected, /agent-limits-mem is "128MB": write a quantity/);
    });
  });
}
