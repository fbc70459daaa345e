import assert from "node:assert/strict";
import { test } from "node:test";
import { applyPatch } from "rfc6902";
import { parse } from "yaml";
import { podTemplate } from "#apps/ui/screens/secrets/pod-template.ts";
import { Template } from "#lib/templates/template.ts";
import { RunningInjector } from "#test/injector/running-injector.ts";
import { portsWith, secretResponse } from "#test/templates/fake-responses.ts";

const role = { bound_service_account_names: ["web"] };
const access = { method: { path: "auth/kubernetes/" }, name: "shop", role };
const annotation = (pod: { metadata: { annotations: Record<string, string> } }, name: string) =>
  pod.metadata.annotations[`vault.hashicorp.com/${name}`];
const named = (list: ReturnType<typeof parse>, name: string) =>
  list.find((one: { name: string }) => one.name === name);

test("the template prints only the values, for either KV version and any folder name", () => {
  const templateOf = (path: string, version: number) =>
    annotation(parse(podTemplate(access, { path, version }, "")), "agent-inject-template-NAME");
  assert.equal(
    templateOf("kv/data/a/", 2),
    '{{ with secret "kv/data/a/NAME" }}{{ .Data.data | toJSON }}{{ end }}\n',
  );
  assert.equal(
    templateOf('kv/a: "b" #/', 1),
    '{{ with secret "kv/a: \\"b\\" #/NAME" }}{{ .Data | toJSON }}{{ end }}\n',
  );
});

test("the injected agent logs in with a token for the role's audience, and delivers the values", async () => {
  const login = { ...access, role: { ...role, audience: "vault" } };
  const pod = parse(podTemplate(login, { path: "kv/data/", version: 2 }, "").replaceAll("NAME", "db"));
  pod.spec.containers = [{ name: "web" }];
  await using injector = await RunningInjector.start({ AGENT_INJECT_VAULT_ADDR: "http://vault:8200" });
  const { text } = await injector.review({ request: { uid: "1", namespace: "shop", object: pod } });
  applyPatch(pod, JSON.parse(atob(JSON.parse(text).response.patch)));
  const [{ env, volumeMounts }] = pod.spec.initContainers;
  const config = JSON.parse(atob(named(env, "VAULT_CONFIG").value));

  const { path, audience } = named(pod.spec.volumes, "vault-token").projected.sources[0].serviceAccountToken;
  assert.equal(audience, "vault");
  assert.equal(
    config.auto_auth.method.config.token_path,
    `${named(volumeMounts, "vault-token").mountPath}/${path}`,
  );

  const values = { password: 'p@ss "word" <&>', port: 5432 };
  const secret = secretResponse(JSON.stringify({ data: values, metadata: { version: 1 } }), true);
  const { output } = new Template(config.template[0].contents, {}).render(
    portsWith({ "vault.read(kv/data/db)": secret }),
  );
  assert.deepEqual(JSON.parse(Buffer.from(output).toString()), values);
});
