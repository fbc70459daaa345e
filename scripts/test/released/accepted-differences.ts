// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import { type AcceptedDifference, inChart } from "./verdict.ts";

export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    baseline: "7b22472",
    source: "chart",
    subject: "ConfigMap/vault-config.data.initialize.hcl",
    error:
      '+ request "coffer-admin-auth" {\n+ operation = "update"\n+ data = { "type" = "kubernetes" }\n+ path = "sys/auth/coffer-admin"\n+ }\n+ request "coffer-admin-config" {\n+ operation = "update"\n+ data = { "kubernetes_host" = "https://kubernetes.default.svc" }\n+ path = "auth/coffer-admin/config"\n+ }\n+ request "coffer-admin-policy" {\n+ operation = "update"\n+ data = { "policy" = "path \\"*\\" { capabilities = [\\"create\\", \\"read\\", \\"update\\", \\"patch\\", \\"delete\\", \\"list\\", \\"scan\\", \\"recover\\", \\"sudo\\"] }\\n" }\n+ path = "sys/policies/acl/coffer-admin"\n+ }\n+ request "coffer-admin-role" {\n+ operation = "update"\n+ data = { "audience" = "vault.vault", "bound_service_account_names" = ["vault-admin"], "bound_service_account_namespaces" = ["vault"], "token_max_ttl" = "1h", "token_policies" = ["coffer-admin"], "token_ttl" = "1h" }\n+ path = "auth/coffer-admin/role/admin"\n+ } (with app-role-hcl, described-mount)',
    reason: "These values do not restrict the administrator, and the login at auth/kubernetes still works.",
  },
  {
    baseline: "7b22472",
    source: "test/integration/cluster/chaos/short-run.test.ts",
    subject: "test/integration/cluster/chaos/short-run.test.ts",
    error:
      "SyntaxError: The requested module '../../../../bench/beside/beside-gates.ts' does not provide an export named 'RELEASED'",
    reason: "The test imports a constant of the tooling from its former file.",
  },
  ...inChart(
    "7b22472",
    "The injector prefers separate hosts and stops later, which keeps no pod from starting.",
    {
      "Deployment/vault-agent-injector.spec.template.spec.containers.injector.lifecycle": ["b64c58beb2fb"],
      "Deployment/vault-agent-injector.spec.template.spec.affinity": ["ee418f2856e0"],
    },
  ),
  ...inChart("7b22472", "A pod uses its saved configuration only if it cannot start or unseal otherwise.", {
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_SAVED_CONFIG": ["265f2e685fb7"],
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_POD_REVISION": ["a91ab744d153"],
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_CANARY_POD": ["01a6cfad557d"],
    "StatefulSet/vault.spec.template.spec.containers.vault.env.COFFER_SAVED_CONFIG_KEY_FILE": [
      "807c08e85e46",
      "21aa76d75e60",
    ],
    "ConfigMap/vault-rollout": ["b3f3fb91b8cf", "c31fce71371a", "efe8b4ab518f", "caceaa7087bb"],
  }),
  ...inChart("7b22472", "The injector never changed a pod without this annotation.", {
    "MutatingWebhookConfiguration/vault-vault-agent-injector.webhooks.vault.hashicorp.com.matchConditions": [
      "5140b26341a2",
    ],
  }),
  ...inChart(
    "7b22472",
    "The existing Job also rejects a configuration with which no server starts, and gets more CPU time.",
    {
      "Job/vault-generate-secrets.metadata.annotations.helm.sh/hook-output-log-policy": ["e0c94189d4d5"],
      "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.resources.requests.cpu": [
        "50dc2ed28e16",
      ],
      "Job/vault-generate-secrets.spec.template.spec.containers.check-config": [
        "05afd153515f",
        "32653207f700",
        "de3234485dc7",
        "0057e0bfafd3",
        "8ac50db6a869",
        "b8f91b4612ff",
        "23b375304a86",
        "e8dbcfecaf82",
        "897783544e6b",
        "d2ee2b2d3fc3",
        "86730ce4e281",
      ],
      "Job/vault-generate-secrets.spec.podFailurePolicy": ["80ae5122088f"],
    },
  ),
  ...inChart("7b22472", "The certificate gains the pods' names and loses none.", {
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.22": ["85b8a884596e"],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.23": [
      "c8611e48b554",
      "56b2a89a5af9",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.24": [
      "e301bfd4c7bb",
      "367fff9e1a69",
      "b58ae410aa27",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.25": [
      "4f881c10ed98",
      "7904f3586ffe",
      "d1ebb9ee3e9d",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.26": [
      "5e8aebe135a6",
      "0287a048d4f3",
      "42809b1a39ed",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.27": [
      "a4667a6778de",
      "4f23714fa246",
      "d4b918ffa2b1",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.28": [
      "3d15806b3188",
      "96132550639a",
      "487ac1e268d2",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.29": [
      "0998cbb4b8ee",
      "72ace79fb86b",
      "2f8a613026ca",
    ],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.30": [
      "bcdb8cb86645",
      "a3abf0cc2eca",
    ],
    "Certificate/vault-tls.spec.dnsNames.18": ["b9ddb2fc2ed8"],
    "Certificate/vault-tls.spec.dnsNames.19": ["07b02756be56"],
    "Certificate/vault-tls.spec.dnsNames.20": ["fc31d0d36825"],
    "Certificate/vault-tls.spec.dnsNames.21": ["ddb77157b5bc"],
    "Certificate/vault-tls.spec.dnsNames.22": ["62bd3aacf9d6"],
    "Certificate/vault-tls.spec.dnsNames.23": ["e4273d7f3f30"],
    "Certificate/vault-tls.spec.dnsNames.24": ["5b0c752116a4"],
    "Job/vault-generate-secrets.spec.template.spec.containers.generate-secrets.args.31": ["2a030005e323"],
  }),
  ...inChart("7b22472", "The same alerts fire, with labels for routing.", {
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNodeDown.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferMemberMissing.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoNodes.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferSealed.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoLeader.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferFrequentElections.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoSpareMember.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferQuorumAtRisk.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferSealUnusable.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferSealKeyReplaced.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferAuditFails.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferAuditVolumeFilling.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoAudit.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferDiskFull.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNoSnapshots.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferSnapshotOld.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferStateDamaged.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferNotWell.labels": ["231e4bb58bdd"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferSecretExpiring.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferErrors.expr": ["ffdeb94ea2f0"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferErrors.labels": ["6b24c80a8ff6"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferLeasesStuck.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferOnHold.labels": ["d7c29d6bc844"],
    "PrometheusRule/vault.spec.groups.coffer.rules.CofferManyBarrierKeys.labels": ["d7c29d6bc844"],
  }),
  ...inChart("7b22472", "A rendered chart checks its configuration in a second Job.", {
    "Job/vault-check-dfd4dc73": ["bbe7b3d5dcd8"],
    "Job/vault-check-fd5f4dba": ["0fed50be1f39"],
  }),
  {
    baseline: "7b22472",
    source: "test/packaging/deploy/helm.test.ts",
    subject: "alerts and dashboard select the job that the ServiceMonitor creates",
    error: "Cannot destructure property 'expr' of 'undefined' as it is undefined.",
    reason: "The test expects a query in each panel, and a dashboard row has none.",
  },
];
