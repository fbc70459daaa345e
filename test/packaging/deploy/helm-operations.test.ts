// The chart's values for rollouts, overrides and permissions. `npm test -- --kubernetes` uses real pods.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { CHART, type Manifest, manifestsWith, run, skip } from "./rendered-chart.ts";

const find = (manifests: Manifest[], kind: string, name = "vault"): Manifest =>
  manifests.find((one) => one.kind === kind && one.metadata.name === name);
const variables = (workload: Manifest, name: string): Manifest[] =>
  workload.spec.template.spec.containers[0].env.filter((one: Manifest) => one.name === name);

describe("the Helm chart in operation", { skip }, () => {
  test("has the same quorum policy as the manifests", () => {
    const [policy] = parseAllDocuments(
      readFileSync(join(CHART, "../../kubernetes/quorum-guard.yaml"), "utf8"),
    );
    assert.deepEqual(
      find(manifestsWith({}), "ValidatingAdmissionPolicy", "vault-vault-quorum-guard").spec,
      policy?.toJS().spec,
    );
  });

  test("omits the policy where it cannot be created", () => {
    assert.doesNotMatch(run(["template", "--kube-version=1.29.0"], {}), /AdmissionPolicy/);
    assert.doesNotMatch(
      run(["template"], { server: { authDelegator: { enabled: false } } }),
      /AdmissionPolicy/,
    );
  });

  test("an upgrade adds the policy only on request", () => {
    const upgrade = ["template", "--is-upgrade"];
    assert.doesNotMatch(run(upgrade, {}), /AdmissionPolicy/);
    assert.match(run(upgrade, { server: { quorumGuard: { admissionPolicy: true } } }), /AdmissionPolicy/);
  });

  test("several pods are updated automatically only with the policy", () => {
    const strategyWith = (server: object): string =>
      find(manifestsWith({ server: { seal: { static: true }, ...server } }), "StatefulSet").spec
        .updateStrategy.type;
    const authDelegator = { enabled: false };
    assert.deepEqual([{}, { authDelegator }, { authDelegator, ha: { replicas: 1 } }].map(strategyWith), [
      "RollingUpdate",
      "OnDelete",
      "RollingUpdate",
    ]);
  });

  test("the values for one namespace create no cluster-wide object", () => {
    const values = parse(readFileSync(join(CHART, "../values-namespace.yaml"), "utf8"));
    assert.doesNotMatch(
      manifestsWith(values)
        .map(({ kind }) => kind)
        .join(),
      /Cluster|Admission|Webhook/,
    );
  });

  test("the overrides for a repair replace no pod, and the return to rolling updates is checked", () => {
    const seal = { static: true };
    const server = { seal, quorumGuard: { enabled: false }, updateStrategyType: "OnDelete" };
    const { metadata, spec } = find(manifestsWith({ server }), "StatefulSet");
    assert.deepEqual(
      [metadata.annotations["coffer/quorum-guard"], spec.updateStrategy.type],
      ["false", "OnDelete"],
    );
    const rolling = find(manifestsWith({ server: { seal } }), "StatefulSet");
    assert.deepEqual(spec.template, rolling.spec.template);
    const checksum = "coffer/pod-template";
    assert.notEqual(metadata.annotations[checksum], rolling.metadata.annotations[checksum]);
  });

  test("a variable replaces the chart's own", () => {
    const manifests = manifestsWith({
      server: {
        extraEnvironmentVars: { VAULT_CACERT: "/ca.crt" },
        extraSecretEnvironmentVars: [{ envName: "VAULT_ADDR", secretName: "a", secretKey: "b" }],
      },
      injector: { extraEnvironmentVars: { AGENT_INJECT_VAULT_CACERT_BYTES: "pem" } },
    });
    const [server, injector] = [
      find(manifests, "StatefulSet"),
      find(manifests, "Deployment", "vault-agent-injector"),
    ];
    for (const [workload, expected] of [
      [server, { name: "VAULT_CACERT", value: "/ca.crt" }],
      [server, { name: "VAULT_ADDR", valueFrom: { secretKeyRef: { name: "a", key: "b" } } }],
      [injector, { name: "AGENT_INJECT_VAULT_CACERT_BYTES", value: "pem" }],
    ])
      assert.deepEqual(variables(workload, expected.name), [expected]);
  });

  test("keeping all rotated logs keeps the declared audit device", () => {
    const server = { auditStorage: { enabled: true }, auditRotation: { maxFiles: 0 } };
    assert.ok(find(manifestsWith({ server }), "ConfigMap", "vault-config").data["audit.hcl"]);
  });

  test("OpenShift assigns all IDs, also those of agents", () => {
    const manifests = manifestsWith({ global: { openshift: true }, operator: { enabled: true } });
    assert.doesNotMatch(JSON.stringify(manifests), /"(runAsUser|runAsGroup|fsGroup)"/);
    const injector = find(manifests, "Deployment", "vault-agent-injector");
    assert.equal(variables(injector, "AGENT_INJECT_SET_SECURITY_CONTEXT")[0].value, "false");
  });

  test("pods advertise their short name, unless the values have an address", () => {
    const addressWith = (server: object) =>
      variables(find(manifestsWith({ server }), "StatefulSet"), "VAULT_API_ADDR")[0].value;
    assert.match(addressWith({}), /\.vault-internal:8200$/);
    assert.equal(addressWith({ ha: { apiAddr: "https://vault.test" } }), "https://vault.test");
  });

  test("the injector's disruption budget selects its pods", () => {
    const manifests = manifestsWith({});
    const { selector } = find(manifests, "Deployment", "vault-agent-injector").spec;
    assert.deepEqual(find(manifests, "PodDisruptionBudget", "vault-agent-injector").spec, {
      selector,
      maxUnavailable: 1,
    });
  });

  for (const [version, policy] of [
    ["1.27.0", "Ignore"],
    ["1.28.0", "Fail"],
  ])
    test(`the injector's failure policy on Kubernetes ${version} is ${policy}`, () => {
      const manifests = manifestsWith({}, [`--kube-version=${version}`]);
      const { webhooks } = find(manifests, "MutatingWebhookConfiguration", "vault-vault-agent-injector");
      assert.equal(webhooks[0].failurePolicy, policy);
    });

  for (const value of ["none", "listener", "serviceMonitor", "alerts"])
    test(`metrics need no token only on request: ${value}`, () => {
      const manifests = manifestsWith({
        serverTelemetry: value === "none" ? {} : { [value]: { enabled: true } },
      });
      assert.equal(JSON.stringify(manifests).includes("unauthenticated_metrics_access"), value !== "none");
    });

  test("a webhook with a namespace selector opts out of AKS's changes", () => {
    const webhook = { namespaceSelector: { matchLabels: { a: "b" } }, annotations: { team: "a" } };
    const { metadata } = find(
      manifestsWith({ injector: { webhook } }),
      "MutatingWebhookConfiguration",
      "vault-vault-agent-injector",
    );
    assert.deepEqual(metadata.annotations, { team: "a", "admissions.enforcer/disabled": "true" });
  });

  test("the certificate has each redirect address without a wildcard, also for later pods", () => {
    assert.match(run(["template", "vault"], {}), /-dns-name=vault-6\.vault-internal"/);
    assert.match(
      run(["template", "vault"], { server: { ha: { replicas: 9 } } }),
      /-dns-name=vault-8\.vault-internal"/,
    );
  });

  test("the server stays the first container beside sidecars", () => {
    const server = { extraContainers: [{ name: "logs" }], extraInitContainers: [{ name: "plugins" }] };
    const { initContainers, containers } = find(manifestsWith({ server }), "StatefulSet").spec.template.spec;
    assert.deepEqual(
      [...initContainers, ...containers].map(({ name }) => name),
      ["plugins", "vault", "logs"],
    );
  });

  test("only external Services get an external traffic policy", () => {
    const service = {
      type: "NodePort",
      externalTrafficPolicy: "Local",
      ipFamilies: ["IPv6"],
      appProtocol: "https",
    };
    const manifests = manifestsWith({ server: { service } });
    for (const [name, policy] of [
      ["vault-active", "Local"],
      ["vault-internal", undefined],
    ]) {
      const { externalTrafficPolicy, ipFamilies, ports } = find(manifests, "Service", name).spec;
      assert.deepEqual(
        [externalTrafficPolicy, ipFamilies, ports[0].appProtocol],
        [policy, ["IPv6"], "https"],
      );
    }
  });

  test("every load balancer has the source ranges and the extra ports, and the values can omit two of them", () => {
    const loadBalancerSourceRanges = ["10.0.0.0/8"];
    const service = {
      type: "LoadBalancer",
      loadBalancerSourceRanges,
      extraPorts: [{ name: "kmip", port: 5696 }],
    };
    const balancersWith = (more: object) =>
      manifestsWith({ server: { service: { ...service, ...more } } })
        .filter(({ spec }) => spec?.type === "LoadBalancer")
        .map(({ spec }) => [spec.loadBalancerSourceRanges, spec.ports.at(-1).port]);
    const expected = [loadBalancerSourceRanges, 5696];
    assert.deepEqual(balancersWith({}), [expected, expected, expected]);
    assert.deepEqual(balancersWith({ active: { enabled: false }, standby: { enabled: false } }), [expected]);
    assert.throws(() => balancersWith({ type: "NodePort" }), /loadBalancerSourceRanges cannot restrict/);
  });

  test("the pod and the release take the additions of Vault's chart", () => {
    const server = {
      hostAliases: [{ ip: "10.0.0.1", hostnames: ["db"] }],
      extraPorts: [{ name: "kmip", containerPort: 5696 }],
      terminationGracePeriodSeconds: 90,
    };
    const extraObjects = [
      { apiVersion: "v1", kind: "Secret", metadata: { name: "{{ .Release.Name }}-own" } },
    ];
    const manifests = manifestsWith({ server, extraObjects });
    const { hostAliases, terminationGracePeriodSeconds, containers } = find(manifests, "StatefulSet").spec
      .template.spec;
    assert.deepEqual(
      { hostAliases, terminationGracePeriodSeconds, extraPorts: containers[0].ports.slice(-1) },
      server,
    );
    assert.ok(find(manifests, "Secret", "vault-own"));
  });

  test("a TLS route leads to a Service whose certificate has its host", () => {
    const tlsRoute = {
      enabled: true,
      hosts: ["vault.test"],
      parentRefs: [{ name: "public" }],
      activeService: false,
    };
    const manifests = manifestsWith({ server: { gateway: { tlsRoute } } });
    assert.deepEqual(find(manifests, "TLSRoute").spec.rules, [
      { backendRefs: [{ group: "", kind: "Service", name: "vault", port: 8200, weight: 1 }] },
    ]);
    assert.deepEqual(find(manifests, "TLSRoute").spec.parentRefs, [
      { group: "gateway.networking.k8s.io", kind: "Gateway", name: "public" },
    ]);
    assert.match(JSON.stringify(manifests), /-dns-name=vault\.test/);
  });

  test("uses and authorizes an existing service account", () => {
    const server = {
      serviceAccount: { existingName: "own" },
      authDelegator: { readNamespaces: true },
    };
    const manifests = manifestsWith({ server, injector: { enabled: false } }).filter(
      ({ metadata }) => metadata.labels?.component === "server",
    );
    assert.equal(find(manifests, "StatefulSet").spec.template.spec.serviceAccountName, "own");
    assert.deepEqual(
      manifests.filter(({ kind }) => kind === "ServiceAccount"),
      [],
    );
    assert.deepEqual(
      manifests.flatMap(({ subjects = [] }) => subjects).map(({ name }) => name),
      ["own", "own", "own", "own"],
    );
  });

  test("lets the token reviewer read service accounts, unless the values decline", () => {
    const name = "vault-vault-serviceaccounts";
    const declined = manifestsWith({ server: { authDelegator: { readServiceAccounts: false } } });
    assert.equal(find(declined, "ClusterRole", name), undefined);
    const manifests = manifestsWith({});
    const { roleRef, subjects } = find(manifests, "ClusterRoleBinding", name);
    assert.deepEqual(subjects, [{ kind: "ServiceAccount", name: "vault", namespace: "vault" }]);
    assert.deepEqual(find(manifests, "ClusterRole", roleRef.name).rules, [
      { apiGroups: [""], resources: ["serviceaccounts"], verbs: ["get"] },
    ]);
  });

  test("grants optional permissions only on request", () => {
    const rulesWith = (server: object) => {
      const manifests = manifestsWith({ server });
      return [
        find(manifests, "ClusterRole", "vault-vault-namespaces"),
        find(manifests, "Role", "vault-test"),
      ].flatMap((role) => role?.rules ?? []);
    };
    assert.deepEqual(rulesWith({ test: { tokenSecret: "a" } }), []);
    assert.deepEqual(
      rulesWith({ authDelegator: { readNamespaces: true }, test: { tokenSecret: "a", deleteLeader: true } }),
      [
        { apiGroups: [""], resources: ["namespaces"], verbs: ["get"] },
        {
          apiGroups: [""],
          resources: ["pods"],
          resourceNames: ["vault-0", "vault-1", "vault-2"],
          verbs: ["get", "delete"],
        },
      ],
    );
  });
});
