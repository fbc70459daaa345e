// What a change of the values does to the pods, and what the hook makes of it.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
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
  test("pauses background work without a rollout, also with a configuration of the user's own", () => {
    const server = { ha: { raft: { config: 'storage "raft" { path = "/vault/data" }' } } };
    const [running = [], paused = []] = [false, true].map((pauseBackgroundWork) =>
      manifestsWith({ server: { ...server, pauseBackgroundWork } }),
    );
    const sets = [running, paused].map((all) => all.find(({ kind }) => kind === "StatefulSet"));
    assert.deepEqual(sets[1], sets[0]);
    const { data } = paused.find(({ metadata }) => metadata.name === "vault-config") ?? {};
    assert.equal(data["pause.hcl"], "pause_background_work = true\n");
  });

  test("renames every rendered Job that it changes", () => {
    const jobsWith = (server: object) => manifestsWith({ server }, []).filter(({ kind }) => kind === "Job");
    const names = jobsWith({}).map(({ metadata }) => metadata.name);
    const keptBy = (server: object) =>
      jobsWith(server).filter(({ metadata }) => names.includes(metadata.name));
    assert.deepEqual(keptBy(TYPO), jobsWith({}).slice(1));
    assert.deepEqual([keptBy({ image: { tag: "other" } }), keptBy({ nodeSelector: { a: "b" } })], [[], []]);
  });

  test("is checked again before a rollback applies it", () => {
    const hooks = manifestsWith({}).flatMap(({ metadata }) => metadata.annotations?.["helm.sh/hook"] ?? []);
    assert.deepEqual(hooks, Array(4).fill("pre-install,pre-upgrade,pre-rollback"));
  });

  test("of the certificate's names shows outside the hook, but restarts no pod", () => {
    const [old = [], next = []] = [[], ["vault.test"]].map((extraNames) =>
      manifestsWith({ server: { tls: { extraNames } } }).filter(({ kind }) => kind !== "Job"),
    );
    assert.match(JSON.stringify(next), /vault\.test/);
    assert.deepEqual(podIn(next, "StatefulSet"), podIn(old, "StatefulSet"));
  });

  test("can give each hook container a CPU limit", () => {
    const resources = { limits: { cpu: "1" } };
    const server = { generateSecrets: { resources }, test: { tokenSecret: "a", resources } };
    const manifests = manifestsWith({ server });
    const { containers } = manifests.find(({ kind }) => kind === "Pod").spec;
    const all: Manifest[] = [...podIn(manifests, "Job").containers, ...containers];
    assert.deepEqual(
      all.map((one) => one.resources.limits.cpu),
      ["1", "1", "1"],
    );
  });

  test("passes the hook at each step of a seal migration", () => {
    const transit = { address: "https://peer", secretName: "peer" };
    const config = 'seal "awskms" {\npriority = 1\nkms_key_id = "a"\n}';
    for (const seal of [
      { static: true, transit },
      { static: true, config },
      { transit, config },
      { transit, disabled: "transit" },
    ])
      assert.doesNotMatch(JSON.stringify(checked({ seal })), /"fail"|is required/);
  });

  test("fails the hook if the server would reject a seal or an audit device", () => {
    for (const [server, reason] of [
      [
        { seal: { static: true, config: 'seal "awskms" { kms_key_id = "a" }' } },
        /"fail".*priority: is required/,
      ],
      [{ seal: { config: 'seal "transit" { auth "userpass" {} }' } }, /"fail".*username: is required/],
      [
        { extraConfig: 'audit "socket" "a" { options { address = "no-port" } }' },
        /"fail".*must be host:port/,
      ],
      [
        {
          seal: { config: 'seal "awskms" {}' },
          extraConfig: 'audit "socket" "a" { options { address = "no-port" } }',
        },
        /"fail".*must be host:port/,
      ],
    ] as const)
      assert.match(JSON.stringify(checked(server)), reason);
  });

  test("only warns of a missing setting that a webhook can supply as a variable", () => {
    for (const server of [
      { seal: { config: 'seal "awskms" {}' } },
      { seal: { config: 'seal "transit" {\naddress = "https://peer"\nkey_name = "a"\n}' } },
      { ha: { raft: { config: 'storage "postgresql" {}\nlistener "tcp" { tls_disable = true }' } } },
    ]) {
      const result = JSON.stringify(checked(server));
      assert.match(result, /is required/);
      assert.doesNotMatch(result, /"fail"/);
    }
  });

  test("fails the hook if a setting that has a variable requires a missing block", () => {
    const storage = 'storage "raft" {\npath = "/vault/data"\nretry_join_as_non_voter = true\n}';
    const files = { "a.hcl": `${storage}\nlistener "tcp" { tls_disable = true }` };
    const result = checkRelease({ files, variables: [] }, {});
    assert.match(JSON.stringify(result), /"fail","message":"[^"]*requires at least one retry_join/);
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

  test("has the hook check a snapshot bucket", () => {
    const bucket = {
      storage_type: "aws-s3",
      aws_s3_bucket: "backups",
      aws_s3_region: "eu-central-1",
      retain: 28,
    };
    assert.doesNotMatch(JSON.stringify(checked({ snapshotBucket: bucket })), /"fail"|"warn/);
    const misspelled = checked({ snapshotBucket: { ...bucket, aws_s3_regoin: "a" } });
    assert.match(JSON.stringify(misspelled), /"fail".*aws_s3_regoin/);
  });

  test("fails the hook if a setting is invalid", () => {
    assert.match(JSON.stringify(checked(TYPO)), /"fail","message":"coffer.hcl:\d+: default_lease_ttl/);
  });

  test("passes the hook without the servers' files, Secrets and injected variables", () => {
    for (const server of [
      INITIALIZED,
      { initialize: { enabled: true }, seal: { config: 'seal "alicloudkms" { kms_key_id = "a" }' } },
      { seal: { config: 'seal "azurekeyvault" {\nvault_name = "coffer"\nkey_name = "seal"\n}' } },
      { extraSecretEnvironmentVars: [{ envName: "VAULT_API_ADDR", secretName: "a", secretKey: "a" }] },
    ])
      assert.doesNotMatch(JSON.stringify(checked(server)), /"fail"/);
  });

  test("is checked although the chart generates no Secret, unless the values decline", () => {
    const jobWith = (more: object) =>
      podIn(manifestsWith({ server: { tls: { secretName: "own" }, ...more } }), "Job");
    assert.equal(jobWith({}).containers[0].name, "check-config");
    assert.equal(jobWith({ checkConfig: false }), undefined);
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
