// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

const NO_TRIALS = "Readiness now stops the rollout, because falling back also undid valid changes (CSN-40).";

export const ACCEPTED: readonly AcceptedDifference[] = [
  ...inChart("da8291f", "No pod reads the key, which shows Argo CD a changed certificate name.", {
    "ConfigMap/vault-rollout.data.certificateNames": ["d15fc7a67f8a"],
  }),
  ...inChart("da8291f", "The hook that passed for a revision also passes before a rollback to it.", {
    "ServiceAccount/vault-generate-secrets.metadata.annotations.helm.sh/hook": ["effb96787b0b"],
    "Role/vault-generate-secrets.metadata.annotations.helm.sh/hook": ["effb96787b0b"],
    "RoleBinding/vault-generate-secrets.metadata.annotations.helm.sh/hook": ["effb96787b0b"],
    "Job/vault-generate-secrets.metadata.annotations.helm.sh/hook": ["5861199733ea"],
  }),
  ...inChart("da8291f", "Only a failed Job stays longer, because Helm deletes one that succeeds.", {
    "Job/vault-generate-secrets.spec.ttlSecondsAfterFinished": ["d9ae04f54c98"],
  }),
  ...inChart(
    "da8291f",
    "A rendered Job does the same work under a name that changes with it, because kubectl cannot change a Job.",
    {
      "Job/vault-generate-secrets": ["cb77268a2e15"],
      "Job/vault-check-dfd4dc73": ["51f9c6a342ae"],
      "Job/vault-check-b6d0a8dc": ["efdc69476186"],
      "Job/vault-generate-45a0b21f": ["dd398f6b0a8b"],
      "Job/vault-check-fd5f4dba": ["61ae8e0959fd"],
      "Job/vault-check-77326f05": ["b2a24b9c0dde"],
      "Job/vault-generate-7ae91ab9": ["2b11978e8356"],
    },
  ),
  {
    baseline: "da8291f",
    source: "test/integration/apps/cli/help.test.ts",
    subject: "every example works as it stands",
    error: "vault operator health\nThe server's response has no list of conditions.\n\n\n2 !== 0\nactual: 2",
    reason: "The test's mock has no response for the new command.",
  },
  {
    baseline: "da8291f",
    source: "test/integration/apps/server/observability/served-metrics.test.ts",
    subject: "no name is described that a node with all of this never shows",
    error:
      "use it in useIt() above, or name it in ofOthers\n+ actual - expected\n\n+ [\n+   'coffer_storage_durability_risks'\n+ ]\n- []\nactual: [ 'coffer_storage_durability_risks' ]",
    reason: "The test lists every metric, and the new one needs external storage.",
  },
  {
    baseline: "da8291f",
    source: "test/integration/server/config-fallback.test.ts",
    subject: "stops if only the saved seal can unseal it, and then starts with that seal",
    error: "the server to stop: not within 120000 ms",
    reason: NO_TRIALS,
  },
  {
    baseline: "da8291f",
    source: "test/integration/server/config-fallback.test.ts",
    subject: "stops if a new audit socket is unreachable, and then starts without it",
    error: "the server to stop: not within 120000 ms",
    reason: NO_TRIALS,
  },
  {
    baseline: "da8291f",
    source: "test/integration/server/config-fallback.test.ts",
    subject: "stops if a new audit file cannot be written, and then starts without it",
    error: "the server to stop: not within 120000 ms",
    reason: NO_TRIALS,
  },
  {
    baseline: "da8291f",
    source: "test/integration/server/config-fallback.test.ts",
    subject: "accepts a broken audit file beside a working device that the API enabled",
    error: '500 is not 204: {"errors":["failed to audit request, cannot continue"]}\nactual: false',
    reason: "The test relies on the fallback of the test before it.",
  },
  {
    baseline: "da8291f",
    source: "test/packaging/deploy/helm-changes.test.ts",
    subject: "changes no rendered Job that keeps its name",
    error: "9a45bd6a5aab",
    reason: "The test expects the generating Job to keep its name, which now has a digest.",
  },
  {
    baseline: "da8291f",
    source: "test/packaging/deploy/helm-operations.test.ts",
    subject: "a TLS route leads to a Service whose certificate has its host",
    error: "0b004c1553b7",
    reason: "The route spells out the API's defaults, so that Argo CD sees no drift.",
  },
  ...["and who deleted one", "applications keep their ids and secrets"].map((error) => ({
    baseline: "da8291f",
    source: "test/integration/server/vault-import.test.ts",
    subject: "a skipped test",
    error,
    reason: "The test skips this check for older snapshots, which lack the data, and runs it for the newest.",
  })),
];
