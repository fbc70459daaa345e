import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { podTemplate } from "#apps/ui/screens/secrets/pod-template.ts";

const role = { bound_service_account_names: ["web"] };
const access = { method: { path: "auth/kubernetes/" }, name: "shop", role };
const annotation = (pod: { metadata: { annotations: Record<string, string> } }, name: string) =>
  pod.metadata.annotations[`vault.hashicorp.com/${name}`];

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

test("a role with an audience gets a token for that audience", () => {
  const pod = parse(
    podTemplate({ ...access, role: { ...role, audience: "vault" } }, { path: "kv/", version: 1 }, ""),
  );
  const [volume] = pod.spec.volumes;
  assert.equal(annotation(pod, "agent-service-account-token-volume-name"), volume.name);
  assert.equal(volume.projected.sources[0].serviceAccountToken.audience, "vault");
});
