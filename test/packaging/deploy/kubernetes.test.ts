// The plain manifests: valid by Kubernetes' own schemas, and of one piece with what the server does.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { podLabels } from "#apps/server/registration/pod-labels.ts";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { foreignTool, runTool } from "../../compatibility/foreign-tool.ts";
import { pythonPackages } from "../../compatibility/python-packages.ts";
import { decide, lines } from "../../unit/config/decide.ts";

const FOLDER = join(import.meta.dirname, "../../../deploy/kubernetes");
const VALIDATE = "1.37.0";
/** The oldest and the newest that the schemas are asked for. */
const KUBERNETES = ["1.27", "1.37"];

// biome-ignore lint/suspicious/noExplicitAny: manifests of every shape
type Manifest = any;

const files = readdirSync(FOLDER).filter((name) => name.endsWith(".yaml") && name !== "kustomization.yaml");
const manifests: Manifest[] = files.flatMap((name) =>
  parseAllDocuments(readFileSync(join(FOLDER, name), "utf8"), { merge: true }).map((document) => {
    assert.deepEqual(document.errors, [], name);
    return document.toJS();
  }),
);
const one = (kind: string, name = "vault"): Manifest => {
  const found = manifests.filter((each) => each.kind === kind && each.metadata.name === name);
  assert.equal(found.length, 1, `${kind} ${name}`);
  return found[0];
};
const statefulSet = one("StatefulSet");
const pod = statefulSet.spec.template;
const [container] = pod.spec.containers;

const python = foreignTool("python3", ["--version"]);

test("every manifest passes the strict schemas of old and new Kubernetes", {
  skip: python.skip,
}, async () => {
  const packages = await pythonPackages(`kubernetes-validate==${VALIDATE}`);
  const script = join(import.meta.dirname, "validate_manifests.py");
  const more = ["csi/provider.yaml", "operator/operator.yaml"].map((name) => join(FOLDER, name));
  const further = more.flatMap((path) => parseAllDocuments(readFileSync(path, "utf8")));
  const guard = join(FOLDER, "quorum-guard.yaml");
  const guards = manifests.filter(({ kind }) => kind.startsWith("ValidatingAdmissionPolicy")).length;
  const paths = [...files.map((name) => join(FOLDER, name)), ...more].filter((path) => path !== guard);
  for (const [versions, checked, count] of [
    [KUBERNETES, paths, manifests.length + further.length - guards],
    [["1.30"], [guard], guards],
  ] as const) {
    const output = await runTool("python3", [script, versions.join(","), ...checked], {
      env: { PYTHONPATH: packages },
    });
    assert.equal(output.trim(), `${count * versions.length} valid`);
  }
});

test("kustomization names every manifest, and the image by this version", () => {
  const { resources, images } = parse(readFileSync(join(FOLDER, "kustomization.yaml"), "utf8"));
  assert.deepEqual(resources.toSorted(), files.toSorted());
  assert.deepEqual(images, [{ name: "coffer", newName: "coffer", newTag: COFFER_VERSION }]);
  for (const { spec } of manifests.filter(({ kind }) => kind === "StatefulSet"))
    assert.equal(spec.template.spec.containers[0].image, `coffer:${COFFER_VERSION}`);
});

test("each Service selects the pods that its name says, by the labels that the node sets", () => {
  const selects = (name: string, labels: Readonly<Record<string, string>>): boolean =>
    Object.entries(one("Service", name).spec.selector).every(([label, value]) => labels[label] === value);
  const unlabelled = pod.metadata.labels;
  const labels = (isActive: boolean, isSealed = false) => ({
    ...unlabelled,
    ...podLabels({ isActive, isSealed, isInitialized: true }, "1.21.4"),
  });
  assert.ok(selects("vault-internal", unlabelled) && selects("vault", unlabelled));
  assert.ok(selects("vault-active", labels(true)) && !selects("vault-active", labels(false)));
  assert.ok(selects("vault-standby", labels(false)) && !selects("vault-standby", labels(true)));
  assert.ok(!selects("vault-active", unlabelled), "a pod that said nothing yet does not lead");
  for (const name of ["vault", "vault-standby"])
    assert.ok(!one("Service", name).spec.publishNotReadyAddresses, `${name} names only pods that serve`);
  assert.ok(one("Service", "vault-active").spec.publishNotReadyAddresses, "a terminating leader stays");
});

test("nodes find each other before they are ready, by the names that the headless Service gives", () => {
  const { spec } = one("Service", "vault-internal");
  assert.equal(spec.clusterIP, "None");
  assert.equal(spec.publishNotReadyAddresses, true);
  assert.equal(statefulSet.spec.serviceName, "vault-internal");
  const text: string = one("ConfigMap", "vault-config").data["coffer.hcl"];
  for (let pod = 0; pod < statefulSet.spec.replicas; pod++) {
    assert.ok(text.includes(`https://vault-${pod}.vault-internal:8200`));
  }
});

test("the configuration is one without a problem in a pod's environment", () => {
  const text: string = one("ConfigMap", "vault-config").data["coffer.hcl"];
  const values: Record<string, string> = { VAULT_K8S_POD_NAME: "vault-0", VAULT_K8S_NAMESPACE: "vault" };
  for (const { name, value } of container.env) {
    values[name] ??= (value ?? "vault-0").replaceAll("$(VAULT_K8S_POD_NAME)", "vault-0");
  }
  const { errors, warnings, config } = decide(text, { environment: values });
  assert.deepEqual(lines([...errors, ...warnings]), []);
  assert.deepEqual(config?.serviceRegistration, { namespace: "vault", podName: "vault-0" });
  assert.equal(config?.addresses.apiAddr, "https://vault-0.vault-internal:8200");
  const ports = container.ports.map(({ containerPort }: Manifest) => containerPort);
  for (const { address } of config?.listeners ?? []) assert.ok(ports.includes(address.port));
});

test("the peer that unseals the pods: without a problem, under the name and with the files that they know", () => {
  const peer = decide(one("ConfigMap", "vault-peer-config").data["coffer.hcl"], {
    environment: { VAULT_API_ADDR: "https://vault-peer-0.vault-peer-internal:8200" },
  });
  assert.deepEqual(lines([...peer.errors, ...peer.warnings]), []);
  const { config } = decide(one("ConfigMap", "vault-config").data["coffer.hcl"], {
    environment: { VAULT_K8S_POD_NAME: "vault-0", VAULT_K8S_NAMESPACE: "vault" },
  });
  assert.ok(config?.seal.type === "transit" && config.seal.login.method === "userpass");
  const { name, namespace } = one("Service", "vault-peer").metadata;
  assert.equal(config.seal.address, `https://${name}.${namespace}.svc:8200`);
  assert.notEqual(namespace, statefulSet.metadata.namespace, "rights over the nodes are none over the peer");
  const { password } = config.seal.login;
  assert.ok(password.kind === "file");
  const folders = container.volumeMounts.map(({ mountPath }: Manifest) => mountPath);
  assert.ok(folders.includes(dirname(password.path)));
  const labels = one("StatefulSet", "vault-peer").spec.template.metadata.labels;
  for (const service of ["vault", "vault-internal", "vault-active"]) {
    const { selector } = one("Service", service).spec;
    assert.ok(
      Object.entries(selector).some(([label, value]) => labels[label] !== value),
      service,
    );
  }
});

test("the pod may do what the node does to it, and nothing else", () => {
  const [anyPod, ownPods, ...more] = one("Role", "vault-labels").rules;
  assert.deepEqual(more, []);
  assert.deepEqual(anyPod, { apiGroups: [""], resources: ["pods"], verbs: ["list"] });
  assert.deepEqual(ownPods.verbs, ["get", "patch"]);
  for (const name of ownPods.resourceNames) assert.match(name, /^vault-\d$/);
  assert.ok(ownPods.resourceNames.length >= statefulSet.spec.replicas);
  assert.equal(pod.spec.serviceAccountName, one("ServiceAccount").metadata.name);
  assert.deepEqual(container.securityContext.capabilities, { drop: ["ALL"] });
  assert.equal(container.securityContext.readOnlyRootFilesystem, true);
  assert.equal(pod.spec.securityContext.runAsNonRoot, true);
});

test("probes: sealed is alive and not ready; a disruption takes one node at a time", () => {
  const path = (probe: string): string => container[probe].httpGet.path;
  for (const probe of ["livenessProbe", "startupProbe"])
    assert.match(
      path(probe),
      /haunhealthycode=204&sealedcode=204&uninitcode=204&removedcode=204&drsecondarycode=204/,
    );
  assert.doesNotMatch(path("readinessProbe"), /sealedcode|uninitcode/);
  assert.match(path("readinessProbe"), /standbyok=true/);
  for (const name of ["vault", "vault-peer"]) {
    const { maxUnavailable, selector } = one("PodDisruptionBudget", name).spec;
    const { replicas, selector: pods } = one("StatefulSet", name).spec;
    assert.equal(maxUnavailable, Math.ceil(replicas / 2) - 1);
    assert.deepEqual(selector, pods);
  }
});

test("the network lets everybody reach the API, and nobody but Prometheus the metrics", () => {
  const { podSelector, ingress } = one("NetworkPolicy").spec;
  assert.deepEqual(podSelector, statefulSet.spec.selector);
  const allowed = new Map<string, unknown>();
  for (const { ports, from } of ingress) for (const { port } of ports) allowed.set(port, from);
  assert.deepEqual(
    [...allowed.keys()].toSorted(),
    container.ports.map(({ name }: Manifest) => name).toSorted(),
  );
  assert.equal(allowed.get("https"), undefined);
  for (const port of ["https-internal", "https-peers"])
    assert.deepEqual(allowed.get(port), [{ podSelector: statefulSet.spec.selector }]);
  assert.deepEqual(Object.keys((allowed.get("https-metrics") as object[])[0] ?? {}), ["namespaceSelector"]);
});

test("the recipe for certificates has every name by which pods call each other", () => {
  const recipe: Manifest[] = parseAllDocuments(
    readFileSync(join(FOLDER, "certificates/cert-manager.yaml"), "utf8"),
  ).map((each) => each.toJS());
  for (const [namespace, config] of [
    ["vault", "vault-config"],
    ["vault-peer", "vault-peer-config"],
  ] as const) {
    const { spec } = recipe.find(
      ({ kind, metadata }) => kind === "Certificate" && metadata.namespace === namespace,
    );
    const text: string = one("ConfigMap", config).data["coffer.hcl"];
    for (const [, name] of text.matchAll(/leader_tls_servername = "([^"]+)"/g))
      assert.ok(spec.dnsNames.includes(name), `${name}`);
  }
  const peer = recipe.find(({ metadata }) => metadata.namespace === "vault-peer");
  const [, host] =
    /\n {2}address += "https:\/\/([^:]+):/.exec(one("ConfigMap", "vault-config").data["coffer.hcl"]) ?? [];
  assert.ok(peer.spec.dnsNames.includes(host), `${host}`);
});
