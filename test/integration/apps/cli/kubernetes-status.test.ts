// `kubernetes status` with a kubectl that shows what clusters have shown.
import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, test } from "node:test";
import { runCommand } from "#test/run-command.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-kubectl-"));
after(() => rmSync(folder, { recursive: true }));

const agent = (status: object, injected = true, name = "web") => ({
  metadata: {
    name,
    uid: name,
    annotations: {
      "vault.hashicorp.com/agent-inject": "true",
      "vault.hashicorp.com/agent-inject-secret-db": "secret/data/web/db",
      ...(injected && { "vault.hashicorp.com/agent-inject-status": "injected" }),
    },
  },
  spec: {},
  status,
});
const container = (name: string, state: object) => ({ name, state });

/** Lists by the plural that kubectl is asked for. */
function withCluster(lists: Readonly<Record<string, readonly object[]>>): Record<string, string> {
  for (const [name, items] of Object.entries(lists))
    writeFileSync(join(folder, `${name}.json`), JSON.stringify({ items }));
  const program = join(folder, "kubectl");
  const script = `#!/bin/sh
case "$*" in *" logs denied -c vault-agent-init "*) exec cat "${folder}/denied.log" ;; esac
case "$*" in *" logs stale -c vault-agent "*) exec echo "now [ERROR] agent: a.json cannot be written" ;; esac
for word; do [ -e "${folder}/$word.json" ] && exec cat "${folder}/$word.json"; done
echo 'error: the server does not have a resource type' >&2; exit 1
`;
  writeFileSync(program, script);
  chmodSync(program, 0o755);
  return { PATH: `${folder}${delimiter}${process.env.PATH}` };
}

const LOG = `2026-12-23T09:39:25.808Z [INFO]  agent: starting
2026-12-23T09:39:26.100Z [WARN]  agent: login failed: reason="namespace not authorized"
2026-12-23T09:39:26.101Z [INFO]  agent: will try again
`;

test("each pod has its secrets or the reason why not", async () => {
  writeFileSync(join(folder, "denied.log"), LOG);
  const volume = (name: string, phase: string) => ({
    metadata: { name, uid: name },
    spec: {
      volumes: [
        { csi: { driver: "secrets-store.csi.k8s.io", volumeAttributes: { secretProviderClass: "web" } } },
      ],
    },
    status: { phase },
  });
  const environment = withCluster({
    pods: [
      agent({ containerStatuses: [container("vault-agent", { running: {} })] }),
      agent({ containerStatuses: [container("vault-agent", { running: {} })] }, true, "stale"),
      agent({}, false, "early"),
      agent({ initContainerStatuses: [container("vault-agent-init", { running: {} })] }, true, "denied"),
      agent({ containerStatuses: [container("vault-agent", { terminated: { exitCode: 1 } })] }, true, "mute"),
      volume("mounted", "Running"),
      volume("stuck", "Pending"),
      {
        metadata: { name: "job", uid: "job" },
        spec: { containers: [{ env: [{ valueFrom: { secretKeyRef: { key: "a", name: "web-db" } } }] }] },
        status: { phase: "Running" },
      },
      { metadata: { name: "other", uid: "other" }, spec: {}, status: { phase: "Running" } },
    ],
    events: [
      {
        type: "Warning",
        involvedObject: { uid: "stuck" },
        message: "MountVolume.SetUp failed:\n permission denied",
      },
    ],
    "secretproviderclasses.secrets-store.csi.x-k8s.io": [
      {
        metadata: { name: "web" },
        spec: {
          provider: "vault",
          parameters: { objects: '- objectName: a\n  secretPath: "secret/data/web/db"' },
        },
      },
    ],
    "vaultstaticsecrets.secrets.hashicorp.com": [
      {
        kind: "VaultStaticSecret",
        metadata: { name: "db" },
        spec: { destination: { name: "web-db" } },
        status: {
          conditions: [{ type: "Ready", status: "False", message: "there is no secret at secret/data/db" }],
        },
      },
    ],
  });
  const { code, stdout } = await runCommand("kubernetes status shop -format=json", { environment });
  assert.equal(code, 2);
  const states = JSON.parse(stdout).map(({ pod, way, state }: Record<string, string>) => [pod, way, state]);
  assert.deepEqual(states, [
    ["web", "agent", "ok"],
    ["stale", "agent", "vault-agent is failing: a.json cannot be written"],
    [
      "early",
      "agent",
      "has no agent: the injector was not running when the pod was created. Delete the pod once the injector is running",
    ],
    [
      "denied",
      "agent",
      'vault-agent-init is waiting for its secrets: login failed: reason="namespace not authorized"',
    ],
    ["mute", "agent", "vault-agent has failed: see kubectl --namespace=shop logs mute -c vault-agent"],
    ["mounted", "volume", "ok"],
    ["stuck", "volume", "MountVolume.SetUp failed: permission denied"],
    ["job", "secret", "VaultStaticSecret db: there is no secret at secret/data/db"],
  ]);
  const table = await runCommand("kubernetes status shop", { environment });
  assert.match(table.stdout, /^mounted +volume +secret\/data\/web\/db +ok$/m);
});

test("without kubectl, or with one that fails, the message says so", async () => {
  const missing = await runCommand("kubernetes status", { environment: { PATH: "/none" } });
  assert.match(missing.stderr, /kubectl is not installed/);
  rmSync(join(folder, "pods.json"));
  const failing = await runCommand("kubernetes status", {
    environment: { PATH: `${folder}:${process.env.PATH}` },
  });
  assert.match(failing.stderr, /does not have a resource type/);
});
