// The injector behind the API of a real cluster, for the pods of one namespace.
import { Injector } from "#apps/kubernetes/injector/injector.ts";
import { readFlags } from "#apps/kubernetes/injector/settings/injector-flags.ts";
import { injectorSettings } from "#apps/kubernetes/injector/settings/injector-settings.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const WEBHOOK = "injector";

const manifests = (port: number, namespace: string): string => `
apiVersion: v1
kind: ServiceAccount
metadata: { name: injector, namespace: vault }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: injector }
rules: [{ apiGroups: [admissionregistration.k8s.io], resources: [mutatingwebhookconfigurations], verbs: [get, patch] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: injector }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: injector }
subjects: [{ kind: ServiceAccount, name: injector, namespace: vault }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: { name: ${WEBHOOK} }
webhooks:
  - name: vault.hashicorp.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ${namespace} } }
    clientConfig: { url: "https://localhost:${port}/mutate" }
    rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods] }]
`;

/** Runs a task while the API asks the injector about each new pod. */
export async function withInjector(
  { cluster, server }: KubernetesStage,
  namespace: string,
  task: () => Promise<void>,
): Promise<void> {
  const port = await freePort();
  await cluster.apply(manifests(port, namespace));
  const { folder, env } = await cluster.podOf("vault", "injector");
  const settings = injectorSettings(
    readFlags([], {
      AGENT_INJECT_LISTEN: `127.0.0.1:${port}`,
      AGENT_INJECT_VAULT_ADDR: server.process.address,
      AGENT_INJECT_TLS_AUTO: WEBHOOK,
      AGENT_INJECT_TLS_AUTO_HOSTS: "localhost",
    }).texts,
  );
  const injector = new Injector({
    settings,
    environment: env,
    logger: recordingLogger([]),
    serviceAccount: folder,
  });
  const ended = injector.run();
  try {
    await until("the API trusts the injector", async () => {
      const { webhooks } = await cluster.get(`mutatingwebhookconfiguration ${WEBHOOK}`);
      return webhooks[0].clientConfig.caBundle;
    });
    await task();
  } finally {
    injector.stop();
    await ended;
    await cluster.kubectl(`delete mutatingwebhookconfiguration ${WEBHOOK}`);
  }
}
