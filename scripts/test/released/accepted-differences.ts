// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

export const ACCEPTED: readonly AcceptedDifference[] = [
  ...inChart("eb205ed", "Metrics were served without authentication, although no value asked for them", {
    "ConfigMap/vault-config.data.coffer.hcl": ["356012e69f9f", "de91404ce2bc"],
    "Job/vault-generate-secrets.spec.template.spec.containers.check-config.env.COFFER_CONFIG_CHECK.value": [
      "620944b3b547",
      "79fbb62b342d",
      "9d99de33bc43",
      "be39f8845cec",
      "7e28a97b1a15",
      "3c2bb7eaf0d7",
      "108535d2fd46",
      "13447c78e472",
      "b59090772582",
      "feed84d95a83",
    ],
    "Job/vault-check-DIGEST.spec.template.spec.containers.check-config.env.COFFER_CONFIG_CHECK.value": [
      "3b2fc9ff2754",
      "38db32347861",
    ],
  }),
  ...inChart("eb205ed", "While the injector was down, annotated pods started without their secrets", {
    "MutatingWebhookConfiguration/vault-vault-agent-injector.webhooks.vault.hashicorp.com.failurePolicy": [
      "a1fe3ffecb00",
    ],
    "PodDisruptionBudget/vault-agent-injector": ["ecc5b72cfbaf"],
  }),
];
