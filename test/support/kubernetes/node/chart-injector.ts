// Pods are admitted while the tutorial's injector is replaced or down.
import assert from "node:assert/strict";
import { type ChartRelease, run } from "./chart-release.ts";

const ANNOTATED =
  "--annotations=vault.hashicorp.com/agent-inject=true --annotations=vault.hashicorp.com/role=web";

function admit(namespace: string, flags = ""): Promise<string> {
  return run(
    `kubectl -n ${namespace} run probe --image=busybox ${flags} --dry-run=server -o jsonpath='{.spec.containers[*].name}'`,
  );
}

export async function replaceInjector(release: ChartRelease): Promise<void> {
  const replace = async (values: string): Promise<void> => {
    const pods = await release.kubectl("get pods -l component=webhook -o name");
    await release.upgrade(`--no-hooks --set ${values}`);
    await release.kubectl("rollout status deployment/vault-agent-injector --timeout=300s");
    if (pods) await release.kubectl(`wait --for=delete ${pods.replaceAll("\n", " ")} --timeout=120s`);
  };
  let isRolling = true;
  let admitted = 0;
  const admitAll = async (): Promise<void> => {
    for (; isRolling; admitted++) assert.match(await admit("default", ANNOTATED), /vault-agent/);
  };
  const rollout = replace("injector.logLevel=debug").finally(() => {
    isRolling = false;
  });
  await Promise.all([rollout, admitAll()]);
  console.log(`${admitted} pods got their agent during the injector's rollout`);
  await replace("injector.replicas=0");
  assert.equal(await admit("kube-system"), "probe");
  await assert.rejects(admit("default", ANNOTATED), /failed calling webhook/);
  await replace("injector.replicas=2");
}
