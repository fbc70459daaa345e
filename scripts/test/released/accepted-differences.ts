// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

const SERVER = "StatefulSet/vault.spec.template.spec.containers.vault.env";
const CHECK = "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env";
const RECORD_NAME = 'added {"name":"COFFER_CLUSTER_CONFIGMAP","value":"vault-cluster"} (with own-config)';
const RECORD_OWNER = 'added {"name":"COFFER_CLUSTER_OWNER","value":"vault"} (with own-config)';
const RECORD_ID =
  'added {"name":"COFFER_CLUSTER_ID","valueFrom":{"configMapKeyRef":{"key":"id","name":"vault-cluster","optional":true}}} (with own-config)';

const IN_CHART = inChart(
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

export const ACCEPTED: readonly AcceptedDifference[] = [
  ...IN_CHART,
  {
    baseline: "881151a",
    source: "test/integration/apps/cli/commands/operator/health.test.ts",
    subject: "a node that hangs gets advice that applies to this command",
    error: "Expected values to be strictly equal:\n\n1 !== 2",
    reason: "An outage had the exit code of a warning, which was a wrong result",
  },
  {
    baseline: "881151a",
    source: "test/integration/conditions/health.test.ts",
    subject: "a mount is named only to callers who can see it",
    error:
      "The input did not match the regular expression /a token with access to the mount/. Input:\n\n'Renew the certificate, and delete an issuer that is no longer needed.'",
    reason: "Access to the mount no longer shows every name (CSN-57), so that advice would be wrong",
  },
];

/** Test files whose result depends on chance, by release. Their current versions must make the same assertions. */
export const UNRELIABLE: Readonly<Record<string, readonly string[]>> = {
  // A compaction can rewrite its damaged block from the cache, and other records can share that block.
  "881151a": ["test/integration/cluster/state-repair.test.ts"],
};
