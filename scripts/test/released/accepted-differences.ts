// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

export const ACCEPTED: readonly AcceptedDifference[] = [
  ...inChart("eb205ed", "While the injector was down, annotated pods started without their secrets", {
    "MutatingWebhookConfiguration/vault-vault-agent-injector.webhooks.vault.hashicorp.com.failurePolicy": [
      "cfff8222fa33",
    ],
    "PodDisruptionBudget/vault-agent-injector": ["07d78afd62c2"],
  }),
  ...inChart("eb205ed", "Metrics need a value, and audit devices and snapshots have their own files", {
    "ConfigMap/vault-config.data.coffer.hcl": ["81a3a1857d5c", "de91404ce2bc", "3f8cdeabf2a8"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env.COFFER_CONFIG_CHECK.value": [
      "0b4931f197ac",
      "4b25d1fd04ce",
      "b53e3ca8f220",
      "8301d471513b",
      "b9bdef712ad9",
      "93a0d5cd381b",
      "ef29932e7528",
      "9424c770bdd6",
      "83c668c98b53",
      "f9ea181e4231",
      "55ca168e959d",
      "1811f41b4bb4",
    ],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.env.COFFER_CONFIG_CHECK.value": [
      "ab61958dc708",
      "7477a12ec45b",
      "bd7740f7a25e",
    ],
  }),
  ...inChart("eb205ed", "A new release had no audit log or backup, and one host could hold its quorum", {
    "ConfigMap/vault-config.data.audit.hcl": ["92726749f46b"],
    "ConfigMap/vault-config.data.snapshots.hcl": ["35a3377b5dca"],
    "ConfigMap/vault-rollout.metadata.annotations.coffer/audit-stdout": ["a57fb3c4ef6b", "5b62e5b48c33"],
    "ConfigMap/vault-rollout.metadata.annotations.coffer/snapshot-volume": ["d9d42cc3ee69", "c91a2760ee9e"],
    "ConfigMap/vault-rollout.metadata.annotations.coffer/spread": ["d16011ae2259", "65f0b8bef44b"],
    "StatefulSet/vault.spec.template.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution":
      ["dbdd72bffff9"],
    "StatefulSet/vault.spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution":
      ["a42c29b478a2"],
    "StatefulSet/vault.spec.template.spec.containers.vault.volumeMounts.snapshots": ["9360cd811bae"],
    "StatefulSet/vault.spec.volumeClaimTemplates.1": ["9ac19cbf58e2"],
  }),
  ...inChart("eb205ed", "The tokens of deleted service accounts renewed forever", {
    "ClusterRole/vault-vault-serviceaccounts": ["2b872bd0c79e"],
    "ClusterRoleBinding/vault-vault-serviceaccounts": ["9b4ef1b1387a"],
  }),
  ...inChart("eb205ed", "Without the admission policy, a rolling update could lose the quorum", {
    "StatefulSet/vault.spec.updateStrategy.type": ["ddaa90164f14"],
  }),
  ...inChart("eb205ed", "A release that generates no Secret had no configuration check", {
    "ServiceAccount/vault-generate-secrets": ["953fa3167809"],
    "Job/vault-generate-secrets": ["92b95de4fee1", "5502773b6448"],
  }),
  ...inChart("eb205ed", "Only images older than the previous release needed these", {
    "ConfigMap/vault-rollout.data.canary": ["897fb73f0c16"],
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_POD_REVISION": ["a333f2010a25"],
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_CANARY_POD": ["a333f2010a25"],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.29": ["544e06f1b026"],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.30": [
      "6614f0322a3a",
      "6985a5d93edf",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.env": ["4e6e554fcc8d"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.args.0": ["fcc2835b2d7b"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.args.1": ["5b072e7cb121"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.args.2": ["b7014d65a07b"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env.COFFER_POD_REVISION": [
      "4e6e554fcc8d",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env.COFFER_CANARY_POD": [
      "4e6e554fcc8d",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.31": [
      "53a84d8e2356",
      "6d9b363fc805",
    ],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.args.0": ["78508f61a959"],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.args.1": ["f8ed7343398b"],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.args.2": ["2ad77e58fe0a"],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.env.COFFER_POD_REVISION": [
      "cb77268a2e15",
    ],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.env.COFFER_CANARY_POD": [
      "cb77268a2e15",
    ],
    "Job/vault-generate-DIGEST.spec.template.spec.containers.generate-secrets.args.30": [
      "6c7e19d32d73",
      "109fcecbe185",
    ],
    "Job/vault-generate-DIGEST.spec.template.spec.containers.generate-secrets.args.31": ["3c187e29a45e"],
    "Job/vault-generate-DIGEST.spec.template.spec.containers.generate-secrets.env": ["cb77268a2e15"],
    "Job/vault-generate-DIGEST.spec.template.spec.containers.generate-secrets.args.29": ["f78ae49363de"],
    "ConfigMap/vault-rollout.data": ["ef35bf69f3d8"],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.32": ["2a030005e323"],
  }),
  ...inChart("eb205ed", "A value that the chart ignored is rejected by name", {
    "helm template": ["28819caadcdc"],
  }),
  ...inChart("eb205ed", "Alerts name the pod, read both metrics formats, and agree with health", {
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoSpareMember.expr": ["6c54a75276d5"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferAuditFails.expr": ["3a3f905a34ac"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferErrors.expr": ["55e46e3df6c9"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferOverloaded.expr": ["5ad2c442eacd"],
    "ServiceMonitor/vault.spec.endpoints.0.relabelings": ["b3aa957b8dba"],
  }),
];
