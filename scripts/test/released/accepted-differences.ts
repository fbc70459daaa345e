// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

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
];
