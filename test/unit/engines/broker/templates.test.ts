import assert from "node:assert/strict";
import { test } from "node:test";
import { TEMPLATES } from "#engines/broker/services/templates.ts";
import { credentialIn } from "#engines/broker/use/credential.ts";
import { aBroker, done } from "./broker-stage.ts";

test("templates name the hosts to which the vendors' clients send the key", () => {
  for (const [name, host] of [
    ["huggingface", "router.huggingface.co"],
    ["sentry", "de.sentry.io"],
    ["stripe", "files.stripe.com"],
    ["sendgrid", "api.eu.sendgrid.com"],
    ["mistral", "api.eu.mistral.ai"],
  ] as const)
    assert.ok(TEMPLATES[name]?.hosts.includes(host), host);
});

test("the list of templates honors after and limit", async () => {
  const { core } = await aBroker();
  const query = { after: "gemini", limit: "2" };
  const page = await done(core.request({ method: "LIST", path: "broker/templates", query }));
  assert.deepEqual(page.data.keys, ["github", "gitlab"]);
});

test("GitHub's archive host is not intercepted, since clients send no token to it", () => {
  assert.equal(TEMPLATES.github?.hosts.includes("codeload.github.com"), false);
});

test("a Stripe placeholder does not look like a test key", () => {
  assert.equal(TEMPLATES.stripe?.form?.start, "sk_live_");
});

test("the line break that ends a file is not part of a credential", () => {
  const service = { source: "secret/key", sourceField: "", place: "header" } as const;
  for (const key of ["abc", "abc\n", "abc\r\n"])
    assert.deepEqual(credentialIn({ key }, service), { credential: "abc" });
});

test("place_format is required to name path prefixes, and rejected where it has no effect", async () => {
  const { core } = await aBroker();
  const errorsOf = async (fields: object) =>
    (await core.post("broker/services/a", { source: "secret/data/github", ...fields })).errors.join();
  const inPath = { hosts: "example.com", place: "path" };
  assert.match(await errorsOf(inPath), /requires path prefixes/);
  assert.match(await errorsOf({ ...inPath, place_format: "/a/{credential}/,{credential}" }), /^place_format/);
  assert.match(
    await errorsOf({ ...inPath, place: "query", place_name: "k", place_format: "/a/{credential}/" }),
    /no effect/,
  );
  assert.equal(await errorsOf({ template: "telegram" }), "");
});

test("a new template replaces the hosts of a service and keeps its restrictions", async () => {
  const { core } = await aBroker();
  const rules = { methods: ["GET"], paths: ["/api/*"], approve: ["/api/admin*"], approval_ttl: 0 };
  await done(core.post("broker/services/github", rules));
  await done(core.post("broker/services/github", { template: "gitlab" }));
  const { hosts, methods, paths, approve, approval_ttl } = (await core.get("broker/services/github")).data;
  assert.deepEqual({ hosts, methods, paths, approve, approval_ttl }, { hosts: ["gitlab.com"], ...rules });
});
