import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { VaultError } from "#lib/base/vault-error.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const invalid = (message: string) => (error: unknown) =>
  error instanceof VaultError && error.code === "invalid_request" && error.message === message;

function auditedHarness(): PolicyHarness {
  const harness = new PolicyHarness();
  harness.put(
    "p",
    policyText({ "secret/*": "sudo create update read", "secret/no/*": "deny", exact: "update read" }),
  );
  harness.tokens.set("token-1", ["p"]).set("accessor-1", ["p"]);
  return harness;
}

async function ask(path: string, body: Record<string, unknown>, as: string[] = ["p"]) {
  const { data } = (await auditedHarness().ask("update", path, { body, as })).response ?? {};
  return { ...data };
}

test("each path has a member with its capabilities, in the alphabet's order", async () => {
  assert.deepEqual(
    await ask("capabilities-self", { paths: ["secret/a", "secret/no/x", "nowhere", "exact"] }),
    {
      "secret/a": ["create", "read", "sudo", "update"],
      "secret/no/x": ["deny"],
      nowhere: ["deny"],
      exact: ["read", "update"],
    },
  );
});

test("one path is answered under capabilities too", async () => {
  const expected = { exact: ["read", "update"], capabilities: ["read", "update"] };
  assert.deepEqual(await ask("capabilities-self", { paths: ["exact"] }), expected);
  assert.deepEqual(await ask("capabilities-self", { path: "exact" }), expected);
});

test("path is the old name of paths: a list, or a text with commas", async () => {
  const both = { exact: ["read", "update"], nowhere: ["deny"] };
  assert.deepEqual(await ask("capabilities-self", { path: ["exact", "nowhere"] }), both);
  assert.deepEqual(await ask("capabilities-self", { path: "exact, nowhere" }), both);
  assert.deepEqual(Object.keys(await ask("capabilities-self", { path: "exact", paths: ["nowhere"] })), [
    "nowhere",
    "capabilities",
  ]);
});

test("a leading slash stays in the answer and does not matter", async () => {
  assert.deepEqual((await ask("capabilities-self", { paths: ["/exact", "x"] }))["/exact"], [
    "read",
    "update",
  ]);
});

test("root is told as root", async () => {
  assert.deepEqual((await ask("capabilities-self", { paths: ["x"] }, ["root"])).x, ["root"]);
});

test("paths named like members of every object are paths", async () => {
  const result = await ask("capabilities-self", { paths: ["__proto__", "constructor", "capabilities"] });
  assert.deepEqual(Object.keys(result).sort(), ["__proto__", "capabilities", "constructor"]);
});

test("another token is asked for by id, or by accessor", async () => {
  const expected = ["create", "read", "sudo", "update"];
  assert.deepEqual(
    (await ask("capabilities", { token: "token-1", paths: ["secret/a"] }, ["root"])).capabilities,
    expected,
  );
  assert.deepEqual(
    (await ask("capabilities-accessor", { accessor: "accessor-1", paths: ["secret/a"] }, ["root"]))
      .capabilities,
    expected,
  );
});

test("-self answers for the caller, whatever token is named", async () => {
  const result = await ask("capabilities-self", { paths: ["x"], token: "token-1" }, ["root"]);
  assert.deepEqual(result.x, ["root"]);
});

test("what is missing or unknown is refused in Vault's words", async () => {
  const cases: [string, Record<string, unknown>, string][] = [
    ["capabilities-self", {}, "paths must be supplied"],
    ["capabilities-self", { paths: [] }, "paths must be supplied"],
    ["capabilities-self", { paths: ["", " "] }, "paths must be supplied"],
    ["capabilities", { token: "token-1" }, "paths must be supplied"],
    ["capabilities", { paths: ["x"] }, "1 error occurred:\n\t* missing token\n\n"],
    ["capabilities", { paths: ["x"], token: "nope" }, "1 error occurred:\n\t* invalid token\n\n"],
    ["capabilities-accessor", { paths: ["x"] }, "missing accessor"],
    [
      "capabilities-accessor",
      { paths: ["x"], accessor: "nope" },
      "1 error occurred:\n\t* invalid accessor\n\n",
    ],
    ["capabilities-accessor", { accessor: "accessor-1" }, "paths must be supplied"],
  ];
  for (const [path, body, message] of cases) {
    await assert.rejects(ask(path, body, ["root"]), invalid(message), `${path} ${JSON.stringify(body)}`);
  }
});

test("asking writes nothing", async () => {
  const harness = auditedHarness();
  const before = harness.store.keysBelow("");
  await harness.ask("update", "capabilities", { body: { token: "token-1", paths: ["x"] } });
  assert.deepEqual(harness.store.keysBelow(""), before);
});

test("explain names the rules that decide, with their lines, for a token or for policies that nobody has yet", async () => {
  const harness = auditedHarness();
  harness.put(
    "q",
    'path "exact" {\n  capabilities = ["delete"]\n}\npath "secret/*" { capabilities = ["list"] }',
  );
  harness.tokens.set("token-2", ["p", "q"]);
  const body = { paths: ["exact", "secret/no/x", "nowhere"], explain: true };
  const { response } = await harness.ask("update", "capabilities", { body: { ...body, token: "token-2" } });
  assert.ok(response?.data);
  const { rules } = response.data as {
    rules: Record<string, { policy: string; path: string; line: number }[]>;
  };
  const named = (path: string) => rules[path]?.map((one) => `${one.policy}:${one.line} ${one.path}`);
  assert.deepEqual(named("exact"), ["p:3 exact", "q:1 exact"]);
  assert.deepEqual(named("secret/no/x"), ["p:2 secret/no/*"]);
  assert.deepEqual(named("nowhere"), []);
  const planned = { policies: ["Q"], paths: ["secret/a"], explain: true };
  const { response: other } = await harness.ask("update", "capabilities", { body: planned });
  assert.deepEqual({ ...other?.data }.capabilities, ["list"]);
  const hers = { entity_id: "token-2", policies: ["r"], paths: ["exact"] };
  const { response: ofEntity } = await harness.ask("update", "capabilities", { body: hers });
  assert.deepEqual({ ...ofEntity?.data }.capabilities, ["delete", "read", "update"]);
});

test("other work runs while many paths are compared with many rules", async () => {
  const harness = new PolicyHarness();
  harness.put(
    "p",
    policyText(Object.fromEntries(Array.from({ length: 2000 }, (_, at) => [`s/+/a${at}/*`, "read"]))),
  );
  const paths = Array.from({ length: 5000 }, (_, at) => `s/x/a${at}/b`);
  const asked = harness.ask("update", "capabilities-self", { body: { paths }, as: ["p"] });
  assert.equal(await Promise.race([asked, setImmediate("other work")]), "other work");
  const { data } = (await asked).response ?? {};
  assert.deepEqual([data?.["s/x/a1999/b"], data?.["s/x/a4999/b"]], [["read"], ["deny"]]);
});

test("a path that no request can have is rejected", async () => {
  await assert.rejects(ask("capabilities-self", { path: "a".repeat(32_769) }), /limit of 32768 characters/);
});

test("the total length of the paths is limited", async () => {
  const paths = Array.from({ length: 140 }, (_, at) => `${"a".repeat(30_000)}${at}`);
  await assert.rejects(
    ask("capabilities-self", { paths }),
    invalid("paths: list and map parameters exceed the limit of 4 MiB per request"),
  );
});

test("a caller without the token must be able to read what the response reveals", async () => {
  const harness = auditedHarness();
  harness.tokens.set("of-team", { namespace: "team", namespacePath: "team/", policies: ["p"] });
  const policy = "sys/policies/acl/p";
  for (const [path, body, hidden, isAllowed] of [
    ["capabilities", { token: "token-1", explain: true }, policy, true],
    ["capabilities", { policies: ["other", "P"] }, policy, false],
    ["capabilities", { policies: ["other"] }, policy, true],
    ["capabilities", { entity_id: "token-1" }, policy, false],
    ["capabilities", { entity_id: "token-1" }, "identity/entity/id/token-1", false],
    ["capabilities", { entity_id: "token-1" }, "identity/entity/id/other", true],
    ["capabilities-accessor", { accessor: "accessor-1" }, policy, true],
    ["capabilities-accessor", { accessor: "accessor-1", explain: true }, policy, false],
    ["capabilities-accessor", { accessor: "of-team", explain: true }, `team/${policy}`, false],
    ["capabilities-accessor", { accessor: "of-team", explain: true }, policy, true],
  ] as const) {
    harness.put("auditor", policyText({ "*": "read", [hidden]: "deny" }));
    const asked = harness.ask("update", path, { body: { ...body, path: "x" }, as: ["auditor"] });
    if (isAllowed) await assert.doesNotReject(asked);
    else await assert.rejects(asked, { code: "permission_denied" }, `${JSON.stringify(body)} ${hidden}`);
  }
});

test("explain shows the stored spelling only of allowed paths that differ from it", async () => {
  const harness = new PolicyHarness();
  harness.put("p", policyText({ "users/*": "read", "users/Bob": "deny" }));
  for (const [path, explain, expected] of [
    ["users/Ann", true, { "users/Ann": "users/ann" }],
    ["users/Ann", false, undefined],
    ["users/ann", true, undefined],
    ["users/Bob", true, undefined],
  ] as const) {
    const { response } = await harness.ask("update", "capabilities", {
      body: { policies: "p", path, explain },
    });
    assert.deepEqual(response?.data?.stored_paths, expected, path);
  }
});

test("explain names no rule if an invalid policy denies everything", async () => {
  const harness = auditedHarness();
  harness.put("broken", "path {{");
  const body = { policies: "broken,p", path: "exact", explain: true };
  const { data } = (await harness.ask("update", "capabilities", { body })).response ?? {};
  assert.deepEqual(structuredClone(data), { exact: ["deny"], capabilities: ["deny"], rules: { exact: [] } });
});

test("the policies that a limited token omits restrict it and grant nothing", async () => {
  const harness = auditedHarness();
  harness.put("q", policyText({ "secret/a": "deny", other: "read" }));
  harness.tokens.set("limited", { namespace: "root", policies: ["p"], restrictingPolicies: ["p", "q"] });
  const body = { token: "limited", paths: ["exact", "secret/a", "other"] };
  const { response } = await harness.ask("update", "capabilities", { body });
  assert.deepEqual(
    { ...response?.data },
    { exact: ["read", "update"], "secret/a": ["deny"], other: ["deny"] },
  );
});

test("a path has at most 32,768 characters", async () => {
  const askFor = (length: number) => ask("capabilities-self", { path: "a".repeat(length) });
  assert.deepEqual((await askFor(32_768)).capabilities, ["deny"]);
  await assert.rejects(askFor(32_769), invalid("paths: a path exceeds the limit of 32768 characters"));
});
