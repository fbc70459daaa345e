// What a change of the values does to pods of the old revision, and what the hook makes of it.

import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, test } from "node:test";
import { parseAllDocuments } from "yaml";
import { checkRelease } from "#apps/maintenance/diagnose/check-release.ts";
import { isEdited } from "../../../deploy/docker/start/edited-config.ts";
import { decide, lines } from "../../unit/config/decide.ts";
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

/** The configuration of a pod of the `old` values, when only the objects of the `next` ones exist. */
function restarted(old: object, next: object) {
  const { containers, volumes } = podIn(manifestsWith(old), "StatefulSet");
  const objects = manifestsWith(next);
  const environment = environmentOf(containers[0]);
  const sources = [{ name: "local.json", text: environment.VAULT_LOCAL_CONFIG ?? "" }];
  for (const { configMap } of volumes.find((one: Manifest) => one.projected).projected.sources) {
    const [{ key, path }] = configMap.items;
    const text = objects.find(({ metadata }) => metadata.name === configMap.name).data[key];
    if (text !== undefined || !configMap.optional) sources.push({ name: path, text });
  }
  const { config, errors, warnings } = decide("", { sources, environment });
  assert.deepEqual(lines([...errors, ...warnings]), []);
  return config ?? assert.fail();
}

function checked(server: object) {
  const environment = environmentOf(podIn(manifestsWith({ server }), "Job").containers.at(-1));
  return checkRelease(JSON.parse(environment.COFFER_CONFIG_CHECK ?? ""), environment);
}

describe("a change to a Helm release", { skip }, () => {
  test("does not reach a pod of the old revision", () => {
    const next = { global: { tlsDisable: true }, server: { ...TYPO, ...INITIALIZED } };
    assert.deepEqual(restarted({}, next), restarted({}, {}));
  });

  test("gives such a pod the new join list, and lets it start without the requests", () => {
    const { storage } = restarted({ server: INITIALIZED }, { server: { ha: { replicas: 5 } } });
    assert.equal(storage.cluster?.retryJoin.length, 5);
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

  test("is noticed by a starting pod if an overlay makes it in the ConfigMap", () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-config-"));
    const server = { ...INITIALIZED, auditStorage: { enabled: true }, auditRotation: { maxFiles: 2 } };
    const { data } = manifestsWith({ server }).find(({ metadata }) => metadata.name === "vault-config");
    for (const name of Object.keys(data)) writeFileSync(join(directory.path, name), data[name]);
    assert.equal(isEdited(directory.path), false);
    writeFileSync(join(directory.path, "own.hcl"), "ui = false");
    assert.equal(isEdited(directory.path), true);
  });

  test("keeps dollar signs", () => {
    const extraConfig = "# $(VAULT_ADDR) $$ $";
    const [container] = podIn(manifestsWith({ server: { extraConfig } }), "StatefulSet").containers;
    assert.ok(environmentOf(container).VAULT_LOCAL_CONFIG?.includes(extraConfig));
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

  test("fails the hook if a setting is invalid", async () => {
    assert.match(JSON.stringify(await checked(TYPO)), /"fail","message":"coffer.hcl:\d+: default_lease_ttl/);
  });

  test("passes the hook without the servers' files, Secrets and injected variables", async () => {
    for (const server of [
      INITIALIZED,
      { initialize: { enabled: true }, seal: { config: 'seal "awskms" {}' } },
      { seal: { config: 'seal "azurekeyvault" {\nvault_name = "coffer"\nkey_name = "seal"\n}' } },
      { extraSecretEnvironmentVars: [{ envName: "VAULT_API_ADDR", secretName: "a", secretKey: "a" }] },
    ])
      assert.doesNotMatch(JSON.stringify(await checked(server)), /"fail"/);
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
