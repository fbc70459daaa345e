// Our chart, with the values that users combine: helm's own checks, Kubernetes' schemas, and one piece with the plain manifests.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { CHART, type Manifest, manifestsWith, run, skip } from "./rendered-chart.ts";

const VALUES: Readonly<Record<string, object>> = {
  "as it is": {},
  "with everything": {
    server: {
      seal: { static: true },
      networkPolicy: { enabled: true },
      auditStorage: { enabled: true },
      tls: { certManager: { enabled: true }, extraNames: ["vault.example.com"] },
      extraSecretEnvironmentVars: [{ envName: "A", secretName: "a", secretKey: "a" }],
      tolerations: [{ operator: "Exists" }],
      test: { tokenSecret: "chaos-token", extraArgs: ["-max-outage=2s"] },
    },
    csi: { enabled: true },
    operator: { enabled: true, namespaces: ["shop", "bank"] },
    serverTelemetry: {
      serviceMonitor: { enabled: true },
      prometheusRules: { enabled: true },
      alerts: { enabled: true },
      dashboard: { enabled: true },
    },
    global: { imagePullSecrets: [{ name: "registry" }], labels: { team: "platform" } },
  },
  "for a server elsewhere": {
    global: { externalVaultAddr: "https://vault.example.com:8200" },
    csi: { enabled: true },
    operator: { enabled: true },
  },
  "without TLS, with a seal and five servers": {
    global: { tlsDisable: true },
    server: { ha: { replicas: 5 }, seal: { config: 'seal "awskms" {\n  region = "eu-central-1"\n}' } },
  },
};

describe("the Helm chart", { skip }, () => {
  for (const [how, values] of Object.entries(VALUES)) {
    test(`renders ${how}, and each object once`, () => {
      run(["lint", "--strict"], values);
      const names = manifestsWith(values).map(
        ({ kind, metadata }) => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`,
      );
      assert.deepEqual(
        names.filter((name, at) => names.indexOf(name) !== at),
        [],
      );
    });
  }

  test("pods keep to the standard `restricted`, but for the provider that needs the machine's folder", () => {
    const pods = manifestsWith(VALUES["with everything"] ?? {})
      .filter(({ spec }) => spec?.template?.spec)
      .map(({ metadata, spec }) => [metadata.name, spec.template.spec] as const);
    assert.equal(pods.length, 5);
    for (const [name, { securityContext, containers }] of pods) {
      for (const container of containers) {
        const context = { ...securityContext, ...container.securityContext };
        assert.deepEqual(context.capabilities, { drop: ["ALL"] }, name);
        assert.equal(context.allowPrivilegeEscalation, false, name);
        assert.equal(context.seccompProfile.type, "RuntimeDefault", name);
        assert.equal(context.runAsNonRoot, name.endsWith("csi-provider") ? undefined : true, name);
      }
    }
  });

  test("the injector is asked about all pods but those of this chart", () => {
    const manifests = manifestsWith({ operator: { enabled: true } });
    const webhooks = manifests.flatMap(({ webhooks: found = [] }) => found);
    assert.equal(webhooks.length, 1);
    const [{ key, operator, values }] = webhooks[0].objectSelector.matchExpressions;
    assert.equal(operator, "NotIn");
    for (const { metadata, spec } of manifests.filter((one) => one.spec?.template?.spec))
      assert.ok(values.includes(spec.template.metadata.labels[key]), metadata.name);
  });

  test("an operator of some namespaces reads the Secrets of its own one only if it is to save logins there", () => {
    const resources = (more: object) =>
      manifestsWith({ operator: { enabled: true, namespaces: ["shop"], ...more } })
        .filter(({ kind, metadata }) => kind === "Role" && metadata.name === "vault-secrets-operator")
        .flatMap(({ rules }) => rules.flatMap((rule: Manifest) => rule.resources));
    assert.equal(resources({}).includes("secrets"), false);
    assert.equal(resources({ saveLogins: true }).includes("secrets"), true);
  });

  test("the replica count does not change the pod template, but the configuration does", () => {
    const podWith = (server: object) =>
      manifestsWith({ server }).find(({ kind }) => kind === "StatefulSet").spec.template;
    assert.deepEqual(podWith({ ha: { replicas: 5 } }), podWith({}));
    assert.notDeepEqual(podWith({ extraConfig: "disable_cache = true" }), podWith({}));
  });

  test("alerts and dashboard select the job that the ServiceMonitor creates", () => {
    const manifests = manifestsWith(VALUES["with everything"] ?? {});
    const { rules } = manifests.find(({ kind }) => kind === "PrometheusRule").spec.groups[0];
    const { data } = manifests.find(({ metadata }) => metadata.name === "vault-dashboard");
    const [, cluster, namespace] = JSON.parse(data["coffer.json"]).templating.list;
    const queries = [...rules.map(({ expr }: Manifest) => expr), cluster.query, namespace.query];
    const series = queries.flatMap((query) => query.match(/\b(up|(vault|coffer|process)_\w+)\b\S*/g));
    for (const one of series) assert.match(one, /^\w+\{job="vault-internal",namespace="vault"[,}]/);
  });

  test("the certificate has every name of the Service", () => {
    const values = {
      global: { clusterDomain: "k8s.test" },
      server: { tls: { certManager: { enabled: true } } },
    };
    const { dnsNames } = manifestsWith(values).find(({ spec }) => spec?.secretName === "vault-tls").spec;
    for (const name of ["vault", "vault.vault", "vault.vault.svc", "vault.vault.svc.k8s.test"])
      assert.ok(dnsNames.includes(name), name);
  });

  test("values are text, as in Vault's chart, or YAML", () => {
    const affinity = `podAntiAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    - labelSelector:
        matchLabels: { app.kubernetes.io/name: {{ template "vault.name" . }}, component: server }
      topologyKey: kubernetes.io/hostname
`;
    const tolerations = '- { key: vault, operator: "Exists" }\n';
    const annotations = "prometheus.io/scrape: true\nof: {{ .Release.Name }}\n";
    const manifests = manifestsWith({
      server: {
        affinity,
        tolerations,
        annotations,
        nodeSelector: "disk: fast",
        extraLabels: { cost: 20261223 },
      },
      injector: { tolerations },
      image: { tag: 20261223 },
    });
    const podOf = (wanted: string) => manifests.find(({ kind }) => kind === wanted).spec.template;
    const [server, injector] = [podOf("StatefulSet"), podOf("Deployment")];
    const [rule] = server.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    assert.equal(
      rule.labelSelector.matchLabels["app.kubernetes.io/name"],
      server.metadata.labels["app.kubernetes.io/name"],
    );
    for (const { spec } of [server, injector])
      assert.deepEqual(spec.tolerations, [{ key: "vault", operator: "Exists" }]);
    assert.deepEqual(server.spec.nodeSelector, { disk: "fast" });
    const { "prometheus.io/scrape": isScraped, of } = server.metadata.annotations;
    assert.deepEqual([isScraped, of, server.metadata.labels.cost], ["true", "vault", "20261223"]);
    assert.equal(server.spec.containers[0].image, "coffer:20261223");
  });

  test("the server can be opened to clients outside, by the values of Vault's chart", () => {
    const manifests = manifestsWith({
      server: {
        service: { type: "NodePort", nodePort: 30200 },
        ingress: {
          enabled: true,
          ingressClassName: "nginx",
          hosts: [{ host: "vault.example.com", paths: [] }],
        },
      },
      ui: { enabled: true, serviceType: "LoadBalancer", externalPort: 443 },
    });
    const specOf = (kind: string, name: string) =>
      manifests.find((one) => one.kind === kind && one.metadata.name === name).spec;
    assert.equal(specOf("Service", "vault").ports[0].nodePort, 30200);
    assert.deepEqual(specOf("Service", "vault-ui").type, "LoadBalancer");
    const { ingressClassName, rules } = specOf("Ingress", "vault");
    assert.deepEqual(
      [ingressClassName, rules[0].host, rules[0].http.paths[0].path],
      ["nginx", "vault.example.com", "/"],
    );
  });

  test("values that the chart would ignore are rejected by name", () => {
    for (const [values, name] of [
      [{ server: { ha: { replica: 5 } } }, "'replica'"],
      [{ server: { route: { enabled: true } } }, "'route'"],
      [{ server: { image: { tags: "a" } } }, "'tags'"],
      [{ server: { service: { port: 443 } } }, "service/port"],
      [{ server: { dataStorage: { enabled: false } } }, "dataStorage/enabled"],
      [{ server: { serviceAccount: { name: "own" } } }, "serviceAccount/name"],
      [{ server: { seal: { static: "false" } } }, "seal/static"],
      [{ global: { psp: {} } }, "global.psp"],
    ] as const)
      assert.throws(() => manifestsWith(values), new RegExp(name));
  });

  test("values that describe what the chart does anyway are accepted", () => {
    const server = { ha: { enabled: true, raft: { enabled: true } }, serviceAccount: { create: true } };
    assert.deepEqual(manifestsWith({ server }), manifestsWith({}));
  });

  test("labels that the chart sets itself are rejected", () => {
    assert.throws(
      () => manifestsWith({ global: { labels: { component: "db" } } }),
      /sets the label "component" itself/,
    );
  });

  test("a configuration with OpenBao's paths is rejected unless a volume is mounted there", () => {
    const ha = { raft: { config: 'storage "raft" { path = "/openbao/data" }' } };
    assert.throws(
      () => manifestsWith({ server: { ha } }),
      /uses \/openbao\/data, where no volume is mounted/,
    );
    manifestsWith({ server: { ha, volumeMounts: [{ name: "data", mountPath: "/openbao/data" }] } });
  });

  test("a volume at /tmp replaces the chart's own", () => {
    const volumeMounts = [{ name: "scratch", mountPath: "/tmp" }];
    const { spec } = manifestsWith({ server: { volumeMounts } }).find(({ kind }) => kind === "StatefulSet");
    const mounts: Manifest[] = spec.template.spec.containers[0].volumeMounts;
    assert.deepEqual(
      mounts.filter(({ mountPath }) => mountPath === "/tmp"),
      volumeMounts,
    );
  });

  test("`helm test` runs chaos against each pod, if it has a token", () => {
    const podIn = (values: object): Manifest => manifestsWith(values).find(({ kind }) => kind === "Pod");
    const { metadata, spec } = podIn({ server: { ha: { replicas: 2 }, test: { tokenSecret: "token" } } });
    const addresses = "-addresses=https://vault-0.vault-internal:8200,https://vault-1.vault-internal:8200";
    assert.equal(metadata.annotations["helm.sh/hook"], "test");
    assert.deepEqual(spec.containers[0].command, ["coffer", "chaos", addresses, "-duration=10s"]);
    assert.equal(podIn({}), undefined);
  });

  test("`helm template` omits the test, which `kubectl apply` would run", () => {
    const manifests = manifestsWith({ server: { test: { tokenSecret: "token", deleteLeader: true } } }, []);
    assert.deepEqual(
      manifests.filter(({ metadata }) => metadata.name === "vault-test"),
      [],
    );
  });

  test("every namespaced object names its namespace", () => {
    const unplaced = manifestsWith(VALUES["with everything"] ?? {}).filter(
      ({ kind, metadata }) => /^(Cluster|Custom|Mutating|Validating)/.test(kind) === "namespace" in metadata,
    );
    assert.deepEqual(unplaced, []);
  });

  test("the hook Job opts out of sidecars, unless its annotations say otherwise", () => {
    const generateSecrets = { annotations: { "linkerd.io/inject": "enabled", team: "a" } };
    const podWith = (server: object): Manifest =>
      manifestsWith({ server }).find(({ kind }) => kind === "Job").spec.template.metadata;
    const { labels, annotations } = podWith({});
    assert.deepEqual(
      [labels["sidecar.istio.io/inject"], annotations["linkerd.io/inject"]],
      ["false", "disabled"],
    );
    assert.deepEqual(podWith({ generateSecrets }).annotations, generateSecrets.annotations);
  });

  test("a strict spread is rejected if other values would replace its rules", () => {
    const affinity = { podAntiAffinity: {} };
    assert.throws(() => manifestsWith({ server: { spread: "hosts", affinity } }), /podAntiAffinity replaces/);
    assert.throws(() => manifestsWith({ server: { spread: "zone" } }), /server.spread.*must be/);
  });

  test("a server elsewhere leaves none here, and its address goes everywhere", () => {
    const manifests = manifestsWith(VALUES["for a server elsewhere"] ?? {});
    assert.ok(!manifests.some(({ kind }) => kind === "StatefulSet"));
    const addresses = JSON.stringify(manifests).match(/https:\/\/vault\.example\.com:8200/g) ?? [];
    assert.equal(addresses.length, 3);
  });
});

test("the chart has this version, and the operator's permissions are those of the manifests", () => {
  const { version, appVersion } = parse(readFileSync(join(CHART, "Chart.yaml"), "utf8"));
  assert.deepEqual([version, appVersion], [COFFER_VERSION, COFFER_VERSION]);
  const manifest = readFileSync(join(CHART, "../../kubernetes/operator/operator.yaml"), "utf8");
  const role = parseAllDocuments(manifest)
    .map((document) => document.toJS())
    .find(({ kind }) => kind === "ClusterRole");
  assert.deepEqual(parse(readFileSync(join(CHART, "files/operator-rules.yaml"), "utf8")), role.rules);
});
