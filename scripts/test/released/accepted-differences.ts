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
      "Job/vault-check-a53f1f79": ["8d0b49213168"],
      "Job/vault-generate-c84f28cf": ["ec2bc100e147"],
      "Job/vault-check-fd5f4dba": ["61ae8e0959fd"],
      "Job/vault-check-daa9cea2": ["506330b1a359"],
      "Job/vault-generate-55fc411e": ["381e0b7220d6"],
    },
  ),
];
