// The injector answers wrong reviews and annotations with one line that says what to change.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { readFlags } from "#apps/kubernetes/injector/settings/injector-flags.ts";
import { injectorSettings } from "#apps/kubernetes/injector/settings/injector-settings.ts";
import { RunningInjector } from "#test/injector/running-injector.ts";

const TOKEN_MOUNT = { name: "token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" };
let injector: RunningInjector;

before(async () => {
  injector = await RunningInjector.start({ AGENT_INJECT_VAULT_ADDR: "https://vault.vault.svc:8200" });
});
after(() => injector?.[Symbol.asyncDispose]());

function reviewOf(annotations: Readonly<Record<string, unknown>>, spec: object = {}): object {
  const prefixed = Object.entries(annotations).map(([name, text]) => [`vault.hashicorp.com/${name}`, text]);
  return {
    kind: "AdmissionReview",
    apiVersion: "admission.k8s.io/v1",
    request: {
      uid: "1",
      namespace: "shop",
      object: {
        metadata: { generateName: "web-", annotations: Object.fromEntries(prefixed) },
        spec: { containers: [{ name: "web", volumeMounts: [TOKEN_MOUNT] }], ...spec },
      },
    },
  };
}

async function messageFor(annotations: Readonly<Record<string, unknown>>, spec?: object): Promise<string> {
  const { status, text } = await injector.review(reviewOf({ "agent-inject": "true", ...annotations }, spec));
  assert.equal(status, 200, text);
  const { allowed, status: rejection } = JSON.parse(text).response;
  assert.equal(allowed, false);
  assert.doesNotMatch(rejection.message, /\n/);
  return rejection.message;
}

test("the message names the annotation and what to write there", async () => {
  const role = { role: "web" };
  const expected: [Readonly<Record<string, unknown>>, RegExp][] = [
    [{ ...role, "agent-inject-container": "web" }, /did you mean agent-inject-containers\?$/],
    [{ ...role, "agent-inject-perm-db": "0400" }, /did you mean agent-inject-perms-db\?$/],
    [{ "agent-inject": "ja" }, /agent-inject is "ja": write "true" or "false"$/],
    [{ ...role, "agent-cache-enable": "on" }, /agent-cache-enable is "on": write "true" or "false"$/],
    [{ ...role, "agent-limits-mem": "128MB" }, /agent-limits-mem is "128MB": write a quantity/],
    [{ ...role, "agent-run-as-user": "vault" }, /agent-run-as-user is "vault": write a whole number/],
    [{ ...role, "auth-max-backoff": "soon" }, /max backoff .*auth-max-backoff must be a duration/],
    [
      { ...role, "agent-inject-secret-a": "kv/a", "agent-inject-perms-a": "rw" },
      /perms-a: write an octal mode/,
    ],
    [{ ...role, "agent-json-patch": "{}" }, /agent-json-patch: write a JSON list of operations/],
    [
      { ...role, "agent-json-patch": '[{"op":"remove","path":"/no/such"}]' },
      /failed to apply JSON patch: annotation vault.hashicorp.com\/agent-json-patch/,
    ],
    [{ ...role, "agent-run-as-same-user": "true" }, /needs spec.containers\[0\].securityContext.runAsUser/],
    [{ ...role, "agent-limits-cpu": "x".repeat(5000) }, /is "x{40}…": write a quantity/],
    [{ ...role, extra: 5 }, /^metadata.annotations has a value that is not a string$/],
  ];
  for (const [annotations, message] of expected) assert.match(await messageFor(annotations), message);
  assert.match(await messageFor(role, { containers: [{}] }), /^spec.containers\[0\] has no name$/);
  const patch = '[{"op":"add","path":"/__proto__/polluted","value":1}]';
  await injector.review(reviewOf({ "agent-inject": "true", ...role, "agent-json-patch": patch }));
  assert.equal(({} as { polluted?: number }).polluted, undefined);
});

test("an invalid review gets an error status, and the next one is served", async () => {
  const statuses: [string | Uint8Array, number, RegExp][] = [
    ["{", 400, /^error decoding admission request: the body is not valid JSON\n$/],
    ["[]", 400, /the review is not an object/],
    ['{"kind":"AdmissionReview"}', 400, /request is not an object/],
    [new Uint8Array([0x22, 0xff, 0x22]), 400, /not valid JSON/],
    ["[".repeat(200_000), 400, /not valid JSON/],
    [new Uint8Array(9 * 1024 * 1024).fill(0x20), 413, /request body too large: at most 8388608 bytes/],
  ];
  for (const [body, status, text] of statuses) {
    const response = await injector.review(body);
    assert.equal(response.status, status);
    assert.match(response.text, text);
  }
  const response = await injector.review(reviewOf({}));
  assert.deepEqual(JSON.parse(response.text).response, { uid: "1", allowed: true });
});

test("only probes and Prometheus are served", async () => {
  assert.equal((await injector.get("/health/ready")).status, 204);
  await injector.review(reviewOf({ "agent-inject": "true", role: "web", "agent-pre-populate-only": "true" }));
  const { text } = await injector.get("/metrics");
  assert.match(text, /injections_by_namespace_total{namespace="shop",injection_type="init_only"} 1/);
  assert.match(text, /failed_injections_by_namespace_total{namespace="shop"} \d+/);
  assert.equal((await injector.get("/v1/sys/health")).status, 404);
});

test("agents keep to what the pod's security context says of all its containers", async () => {
  const annotations = { "agent-inject": "true", role: "web", "agent-run-as-same-user": "true" };
  const contextsIn = async (spec: object) => {
    const { text } = await injector.review(reviewOf(annotations, spec));
    const patch = JSON.parse(Buffer.from(JSON.parse(text).response.patch, "base64").toString());
    const added = patch.flatMap(({ path, value }: { path: string; value: unknown }) =>
      /ontainers(\/-)?$/.test(path) ? value : [],
    );
    return added.map(
      ({ securityContext }: { securityContext: { runAsUser: number; seccompProfile?: object } }) => [
        securityContext.runAsUser,
        securityContext.seccompProfile,
      ],
    );
  };
  const seccompProfile = { type: "RuntimeDefault" };
  const ofPod = { runAsUser: 1500 };
  const containers = [{ name: "web", volumeMounts: [TOKEN_MOUNT], securityContext: { seccompProfile } }];
  assert.deepEqual(await contextsIn({ securityContext: ofPod, containers }), [
    [1500, seccompProfile],
    [1500, seccompProfile],
  ]);
  assert.deepEqual(await contextsIn({ securityContext: { ...ofPod, seccompProfile }, containers }), [
    [1500, undefined],
    [1500, undefined],
  ]);
});

test("a native sidecar starts before the pod's containers, and lets jobs end", async () => {
  const annotations = { "agent-inject": "true", role: "web", "agent-native-sidecar": "true" };
  const { text } = await injector.review(reviewOf(annotations));
  const patch = JSON.parse(Buffer.from(JSON.parse(text).response.patch, "base64").toString());
  const [added] = patch.filter(({ path }: { path: string }) => path === "/spec/initContainers");
  const found = added.value.map((one: { name: string; restartPolicy?: string }) => [
    one.name,
    one.restartPolicy,
  ]);
  assert.deepEqual(found, [
    ["vault-agent-init", undefined],
    ["vault-agent", "Always"],
  ]);
  assert.ok(!patch.some(({ path }: { path: string }) => path.startsWith("/spec/containers/-")));
});

test("wrong settings end the start, with flag and variable", () => {
  const start = (environment: Record<string, string>) => () =>
    injectorSettings(readFlags([], environment).texts);
  const address = { AGENT_INJECT_VAULT_ADDR: "https://vault:8200" };
  assert.throws(start({}), /-vault-address \(AGENT_INJECT_VAULT_ADDR\) is required/);
  assert.throws(
    start({ ...address, AGENT_INJECT_MEM_LIMIT: "128MB" }),
    /AGENT_INJECT_MEM_LIMIT\) must be a quantity/,
  );
  assert.throws(start({ ...address, AGENT_INJECT_VAULT_CACERT_BYTES: "/ca.crt" }), /contains no certificate/);
  assert.throws(start({ ...address, AGENT_INJECT_TLS_CERT_FILE: "/a" }), /-tls-key-file .* is missing/);
  assert.throws(() => readFlags(["agent"], address), /"agent" is not a flag/);
  assert.equal(readFlags(["-revoke-on-shutdown", "2>&1"], {}).texts["revoke-on-shutdown"], "true");
});

test("an unknown annotation causes a warning that names the closest known one", async () => {
  const annotations = {
    role: "web",
    "agent-inject": "true",
    "agent-inject-containers": "web, app",
    "agent-inject-secret-db.env": "secret/data/web/db",
    "agent-inject-templete-db.env": "{{ }}",
    "agent-limit-cpu": "1",
    "preserve-secret-case": "yes",
    colour: "red",
  };
  const { text } = await injector.review(reviewOf(annotations));
  const { allowed, warnings } = JSON.parse(text).response;
  assert.equal(allowed, true);
  const unknown = "unknown annotation vault.hashicorp.com/";
  assert.deepEqual(warnings, [
    `${unknown}agent-inject-templete-db.env: did you mean agent-inject-template-db.env?`,
    `${unknown}agent-limit-cpu: did you mean agent-limits-cpu?`,
    `${unknown}colour: it has no effect`,
    'annotation vault.hashicorp.com/agent-inject-containers: the pod has no container " app", only web',
    'annotation vault.hashicorp.com/preserve-secret-case is treated as "false": write "true" to keep the case',
  ]);
});
