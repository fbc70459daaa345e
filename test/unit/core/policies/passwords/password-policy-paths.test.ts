import assert from "node:assert/strict";
import { test } from "node:test";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const engine = {
  type: "system",
  kind: "secret",
  paths: passwordPolicyPaths(),
  open: () => undefined,
} as const;
const PATH = "sys/policies/password/strict";
const STRICT = `
length = 12
rule "charset" { charset = "abcdefghij" min-chars = 1 }
rule "charset" {
  charset = "!$%"
  min-chars = 2
}`;

function aServer(): Promise<TestCore> {
  return aCore({ engines: [engine], mounts: [{ path: "sys/", type: "system" }] });
}

test("a policy is written, read, listed, makes passwords, and is deleted", async () => {
  const core = await aServer();
  assert.equal((await core.post(PATH, { policy: STRICT })).status, 204);
  assert.deepEqual((await core.get(PATH)).data, { policy: STRICT });
  await core.post("sys/policies/password/team/a", { policy: btoa(STRICT) });
  assert.deepEqual((await core.get("sys/policies/password/team/a")).data, { policy: STRICT });
  const { data } = await core.request({ method: "LIST", path: "sys/policies/password" });
  assert.deepEqual(data, { keys: ["strict", "team/a"] });
  for (const path of [PATH, "sys/policies/password/team/a"]) {
    const made = await core.get(`${path}/generate`);
    assert.match(made.data.password, /^(?=.*[a-j])(?=.*[!$%].*[!$%])[a-j!$%]{12}$/);
  }
  assert.equal((await core.request({ method: "DELETE", path: PATH })).status, 204);
  for (const path of [PATH, `${PATH}/generate`]) {
    const { status, errors } = await core.get(path);
    assert.deepEqual([status, errors], [404, ["policy does not exist"]]);
  }
});

test("the source of randomness is shown as it was written, and there is one", async () => {
  const core = await aServer();
  const write = (source: string) => core.post(PATH, { policy: STRICT, entropy_source: source });
  assert.match(`${(await write("seal")).errors}`, /unsupported entropy source/);
  assert.equal((await write("platform")).status, 204);
  assert.deepEqual((await core.get(PATH)).data, { policy: STRICT, entropy_source: "platform" });
});

test("JSON is read like HCL", async () => {
  const core = await aServer();
  const rule = [{ charset: { charset: "ab", "min-chars": 1 } }, { charset: { charset: "c" } }];
  assert.equal((await core.post(PATH, { policy: JSON.stringify({ length: 8, rule }) })).status, 204);
  assert.match((await core.get(`${PATH}/generate`)).data.password, /^(?=.*[ab])[abc]{8}$/);
});

const rule = (charset: string, least: number) =>
  `rule "charset" { charset = "${charset}" min-chars = ${least} }`;
const joined = (...faults: string[]) =>
  `invalid password policy: ${faults.length} error${faults.length > 1 ? "s" : ""} occurred:\n${faults.map((fault) => `\t* ${fault}\n`).join("")}\n`;

for (const [policy, expected] of [
  ["", "missing policy"],
  [
    'length = 9\nrule "charset" { charset = "ab" min_chars = 3 }',
    'invalid password policy: line 2: unknown key "min_chars"',
  ],
  [`lenght = 9 ${rule("ab", 1)}`, 'invalid password policy: line 1: unknown key "lenght"'],
  [`length = 9 ${rule("ab", -1)}`, "invalid password policy: min-chars must not be negative"],
  [rule("ab", 1), joined("length must be > 0")],
  ["length = 0", joined("length must be > 0", "no charset specified")],
  [
    `length = 5 ${rule("ab", 4)} ${rule("c", 2)}`,
    joined("specified rules require at least 6 characters but 5 is specified"),
  ],
  [`length = 5 ${rule("a\\u0007", 1)}`, joined("non-printable character in charset")],
  [`length = 3 ${rule("ab", 1)}`, "passwords must be between 4 and 100 characters"],
  [`length = 101 ${rule("ab", 1)}`, "passwords must be between 4 and 100 characters"],
  [
    `length = 5 ${rule("ab", 1)} ${rule("", 1)}`,
    "unable to construct test password from provided policy: are the rules impossible?",
  ],
  [
    'length = 5 rule "words" { }',
    "invalid password policy: unable to parse rules: unable to parse rule words: unrecognized rule type words",
  ],
] as const) {
  test(`refused: ${policy || "nothing"}`, async () => {
    const core = await aServer();
    const { status, errors } = await core.post(PATH, { policy });
    assert.deepEqual([status, errors], [400, [expected]]);
  });
}

test("a text that is neither HCL nor JSON is refused with its line", async () => {
  const core = await aServer();
  const { status, errors } = await core.post(PATH, { policy: "length = 5\nrule {" });
  assert.equal(status, 400);
  assert.match(errors[0] ?? "", /^invalid password policy: unable to decode: .*2/);
});

test("an empty list of policies is not found", async () => {
  assert.equal((await (await aServer()).list("sys/policies/password")).status, 404);
});
