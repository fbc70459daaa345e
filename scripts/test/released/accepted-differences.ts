// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

const SERVER = "StatefulSet/vault.spec.template.spec.containers.vault.env";
const CHECK = "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env";
const RECORD_NAME = 'added {"name":"COFFER_CLUSTER_CONFIGMAP","value":"vault-cluster"} (with own-config)';
const RECORD_OWNER = 'added {"name":"COFFER_CLUSTER_OWNER","value":"vault"} (with own-config)';
const RECORD_ID =
  'added {"name":"COFFER_CLUSTER_ID","valueFrom":{"configMapKeyRef":{"key":"id","name":"vault-cluster","optional":true}}} (with own-config)';

export const ACCEPTED: readonly AcceptedDifference[] = inChart(
  "881151a",
  "The record of the cluster is optional, and an account that installs the chart may already create and patch ConfigMaps",
  {
    "Role/vault-labels.rules.3": [
      'added {"apiGroups":[""],"resources":["configmaps"],"resourceNames":["vault-cluster"],"verbs":["create","patch"]} (with own-config)',
    ],
    [`${SERVER}.COFFER_CLUSTER_CONFIGMAP`]: [RECORD_NAME],
    [`${SERVER}.COFFER_CLUSTER_ID`]: [RECORD_ID],
    [`${SERVER}.COFFER_CLUSTER_OWNER`]: [RECORD_OWNER],
    [`${CHECK}.COFFER_CLUSTER_CONFIGMAP`]: [RECORD_NAME],
    [`${CHECK}.COFFER_CLUSTER_ID`]: [RECORD_ID],
    [`${CHECK}.COFFER_CLUSTER_OWNER`]: [RECORD_OWNER],
  },
);
