// `kubernetes replace-pod`: the fault of `helm test`, whose image has no kubectl.
import { setTimeout as delay } from "node:timers/promises";
import {
  callKubernetes,
  type KubernetesCall,
  KubernetesError,
  kubernetesEndpoint,
} from "#integrations/kubernetes/call-kubernetes.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";

interface Pod {
  readonly metadata: { readonly uid: string };
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** Below the five minutes that `helm test` and `coffer chaos` wait. */
const MAX_WAIT_MS = 240_000;
const POLL_MS = 1000;
const REQUEST_MS = 30_000;

export const replacePod = defineCommand({
  summary: "Delete a StatefulSet's pod and wait for its replacement",
  usage: "NAMESPACE POD",
  description:
    "Deletes the pod, and waits up to four minutes until a new pod of that name is ready. " +
    "The Helm chart's test runs this command with the test pod's service account.",
  examples: [["Replace the first server:", "kubernetes replace-pod vault vault-0"]],
  flags: {},
  output: "plain",
  isLocal: true,
  async run(call) {
    const endpoint = kubernetesEndpoint(call.terminal.environment);
    if (endpoint === undefined) throw new CliError("this command must run in a Kubernetes pod");
    const [namespace, name] = [call.argument(0), call.argument(1)].map(encodeURIComponent);
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    try {
      await deleteAndWait((method) => callKubernetes(endpoint, { method, path }, REQUEST_MS), delay);
    } catch (error) {
      throw new CliError(`Error replacing the pod: ${(error as Error).message}`, 2, error);
    }
    call.say(`Success! Replaced the pod ${name}.`);
  },
});

/** @throws Error with the cause */
export async function deleteAndWait(
  request: (method: KubernetesCall["method"]) => Promise<string>,
  pause: (ms: number) => Promise<void>,
): Promise<void> {
  const deleted = JSON.parse(await request("DELETE")) as Pod;
  for (let waitedMs = 0; waitedMs < MAX_WAIT_MS; waitedMs += POLL_MS) {
    await pause(POLL_MS);
    try {
      const pod = JSON.parse(await request("GET")) as Pod;
      const isReady = pod.status?.conditions?.some(
        ({ type, status }) => type === "Ready" && status === "True",
      );
      if (isReady && pod.metadata.uid !== deleted.metadata.uid) return;
    } catch (error) {
      if (!(error instanceof KubernetesError && error.status === 404)) throw error;
    }
  }
  throw new Error(`no new pod was ready after ${MAX_WAIT_MS / 1000} s`);
}
