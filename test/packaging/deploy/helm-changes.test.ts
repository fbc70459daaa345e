// What a change of the values does to the pods, and what the hook makes of it.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { parseAllDocuments } from "yaml";
import { checkRelease } from "#apps/maintenance/diagnose/check-release.ts";
import { type Manifest, manifestsWith, run, skip } from "./rendered-chart.ts";

const TYPO = { extraConfig: 'default_lease_ttl = "1 day"' };
const INITIALIZED = { seal: { static: true }, initialize: { enabled: true } };

const podIn = (manifests: Manifest[], kind: string): Manifest =>
  manifests.find((one) => one.kind === kind)?.spec.template.spec;

/** As the kubelet expands it. Every field of the pod is "vault-0", and no Secret exists. */
function environmentOf({ env }: Manifest): Record<string, string> {
  const all: Record<string, string> = {};
  for (const { name, value = "vault-0", valueFrom } of env)
    if (!valueFrom?.secretKeyRef)
      all[name] = value.replace(/\$\$|\$\((\w+)\)/g, (_: string, other?: string) =>
        other ? all[other] : "$",
      );
  return all;
}

function checked(server: object) {
  const environment = environmentOf(podIn(manifestsWith({ server }), "Job").containers.at(-1));
  return checkRelease(JSON.parse(environment.COFFER_CONFIG_CHECK ?? ""), environment);
}

describe("a change to a Helm release", { skip }, () => {
  test("makes the last pod the canary, without changing the pod template", () => {
    const [three = [], five = []] = [3, 5].map((replicas) => manifestsWith({ server: { ha: { replicas } } }));
    const pod = podIn(three, "StatefulSet");
    const { name, key } = pod.containers[0].env.find((one: Manifest) => one.name === "COFFER_CANARY_POD")
      .valueFrom.configMapKeyRef;
    assert.equal(five.find(({ metadata }) => metadata.name === name).data[key], "vault-4");
    assert.deepEqual(podIn(five, "StatefulSet"), pod);
  });

  test("changes no rendered Job that keeps its name", () => {
    const [old = [], next = []] = [{}, TYPO].map((server) =>
      parseAllDocuments(run(["template", "vault"], { server }))
        .map((one) => one.toJS())
        .filter((one) => one?.kind === "Job"),
    );
    const kept = next.filter((job) => old.some(({ metadata }) => metadata.name === job.metadata.name));
    assert.deepEqual(kept, old.slice(0, 1));
  });

  test("puts credentials in no pod's spec", () => {
    for (const server of [
      { seal: { config: 'seal "awskms" { secret_key = "hidden" }' } },
      { ha: { raft: { config: 'storage "raft" { retry_join { leader_client_key = "hidden" } }' } } },
      { ...INITIALIZED, initialize: { enabled: true, requests: [{ path: "kv/a", data: { a: "hidden" } }] } },
    ])
      assert.doesNotMatch(JSON.stringify(manifestsWith({ server }).map(({ spec }) => spec)), /hidden/);
  });

  test("keeps dollar signs", () => {
    const extraConfig = "# $(VAULT_ADDR) $$ $";
    const container = podIn(manifestsWith({ server: { extraConfig } }), "Job").containers.at(-1);
    assert.ok(environmentOf(container).COFFER_CONFIG_CHECK?.includes(extraConfig));
  });

  test("keeps the values' own configuration sources, with a warning", () => {
    for (const server of [
      { extraEnvironmentVars: { VAULT_LOCAL_CONFIG: "{}" } },
      { volumeMounts: [{ name: "own", mountPath: "/vault/config/own.hcl", subPath: "own.hcl" }] },
    ])
      assert.match(
        run(["install", "vault", "--dry-run=client"], { server }),
        /args: \[server\].*change is not checked/s,
      );
  });

  test("fails the hook if a setting is invalid", () => {
    assert.match(JSON.stringify(checked(TYPO)), /"fail","message":"coffer.hcl:\d+: default_lease_ttl/);
  });

  test("passes the hook without the servers' files, Secrets and injected variables", () => {
    for (const server of [
      INITIALIZED,
      { initialize: { enabled: true }, seal: { config: 'seal "awskms" {}' } },
      { seal: { config: 'seal "azurekeyvault" {\nvault_name = "coffer"\nkey_name = "seal"\n}' } },
      { extraSecretEnvironmentVars: [{ envName: "VAULT_API_ADDR", secretName: "a", secretKey: "a" }] },
    ])
      assert.doesNotMatch(JSON.stringify(checked(server)), /"fail"/);
  });

  test("adds a Job to a release without one only on request", () => {
    const jobWith = (more: object) =>
      podIn(manifestsWith({ server: { tls: { secretName: "own" }, ...more } }), "Job");
    assert.equal(jobWith({}), undefined);
    assert.equal(jobWith({ checkConfig: true }).containers[0].name, "check-config");
  });

  test("does not render with a request that every pod would reject", () => {
    for (const request of [{ operation: "put" }, { name: "a b" }]) {
      const initialize = { enabled: true, requests: [{ path: "a", ...request }] };
      assert.throws(
        () => manifestsWith({ server: { ...INITIALIZED, initialize } }),
        /requests\[0\]\.\w+ must be/,
      );
    }
  });
});
