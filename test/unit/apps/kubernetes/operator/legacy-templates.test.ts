// Templates of kubernetes-external-secrets: as users have them, and as a user could misuse them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ScriptEngine } from "#apps/kubernetes/operator/legacy/script-engine.ts";

const DATA = {
  s1: '{"intKey":11,"objKey":{"strKey":"hello world"}}',
  s2: '{"arrKey":[1,2,3]}',
  password: "p4ssw0rd",
};

async function render(text: string): Promise<string> {
  using engine = await ScriptEngine.start(DATA);
  return engine.render(text, "template.stringData.file");
}

test("scripts make text out of secrets, as the original's manual shows it", async () => {
  const file = `<%= yaml.dump(JSON.parse(data.s1)) %>
<% let s2 = JSON.parse(data.s2) %><% s2.arrKey.forEach((e, i) => { %>arr_<%= i %>: <%= e %>
<% }) %>\``;
  const made = "intKey: 11\nobjKey:\n  strKey: hello world\n\narr_0: 1\narr_1: 2\narr_2: 3\n`";
  assert.equal(await render(file), made);
  const encoded = '<%= Buffer.from(JSON.stringify(JSON.parse(data.s1).objKey)).toString("base64") %>';
  assert.equal(await render(encoded), "eyJzdHJLZXkiOiJoZWxsbyB3b3JsZCJ9");
  assert.equal(await render('<%= JSON.parse(data.s1).objKey.strKey.replace(" ", "-") %>'), "hello-world");
});

test("values come also as in template literals, with HTML escaped, from YAML and from Base64", async () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: a template of lodash
  assert.equal(await render("a-${data.password}"), "a-p4ssw0rd");
  assert.equal(await render("<%- '<&>' %><% print(1, 2) %><%= null %>"), "&lt;&amp;&gt;12");
  assert.equal(await render("<%= yaml.load('a: [1, ü]').a[1] + atob(btoa('x')) // why %>"), "üx");
});

test("a script reaches nothing of the operator", async () => {
  for (const name of ["process", "require", "globalThis.process.env", "fetch", "setTimeout"])
    await assert.rejects(render(`<%= ${name}() %>`), /template.stringData.file: /, name);
  const escaping = '<%= data.constructor.constructor("return typeof process")() %>';
  assert.equal(await render(escaping), "undefined");
});

test("a script that loops forever or exhausts memory is soon stopped", async () => {
  await assert.rejects(render("<% for (;;) {} %>"), /takes longer than 1000 ms/);
  const greedy = "<% const all = []; for (;;) all.push('x'.repeat(1e6) + all.length) %>";
  await assert.rejects(render(greedy), /too much memory|fails/);
  assert.equal(await render("<%= 1 + 1 %>"), "2");
});

test("messages name what is wrong, and no secret", async () => {
  await assert.rejects(render("<%= dta.password %>"), /'?dta'? is not defined/);
  await assert.rejects(render("<%= data. %>"), /not valid JavaScript/);
  const leaks = ["JSON.parse(data.password)", "(() => { throw new TypeError(data.password) })()"];
  for (const leak of leaks)
    await assert.rejects(render(`<%= ${leak} %>`), (error: Error) => !/p4ss/.test(error.message));
});
