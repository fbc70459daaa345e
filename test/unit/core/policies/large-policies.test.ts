// Large policies and large parameter lists must not block a request thread.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PoliciesLoading, withoutBlocking, withPoliciesLoaded } from "#core/model/policies-loading.ts";
import { parsePolicy, parsePolicyInSlices } from "#core/policies/document/parse-policy.ts";
import { TextPatterns } from "#core/policies/matching/listed-values.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import { matchesAtEnds } from "#lib/base/glob.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { Secret } from "#lib/base/secret.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aclOf, may } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { aCompany } from "../identity/stage/delegating-company.ts";

const SELF = "auth/token/lookup-self";
const range = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
const padded = (capability: string, length = 200_000): string =>
  `path "${SELF}" { capabilities = ["${capability}"] }\n#${"x".repeat(length)}`;

async function withToken(policyTexts: Record<string, string>) {
  const core = await aCore({ policyTexts: {} });
  for (const [name, policy] of Object.entries(policyTexts)) {
    const record = { name, text: policy, version: 1, casRequired: false, modifiedAtMs: 0 };
    await core.node.turns.during(
      core.thread.transactor.run((one) => writePolicy(one, ROOT_NAMESPACE, record)),
    );
  }
  const { auth } = await core.post("auth/token/create", { policies: Object.keys(policyTexts) });
  return { core, token: String(auth?.client_token) };
}

test("a caller that can wait loads large policies first, and small ones at once", async () => {
  const harness = new PolicyHarness();
  harness.put("large", padded("read"));
  harness.put("small", padded("read", 10));
  harness.cache.refresh();
  const aclFor = (name: string) => withoutBlocking(() => harness.policies.aclFor(ROOT_NAMESPACE, [name]));
  assert.equal(may(aclFor("small"), "read", SELF), true);
  assert.throws(() => aclFor("large"), PoliciesLoading);
  await harness.policies.load({ namespace: ROOT_NAMESPACE, policies: ["large"] });
  assert.equal(may(aclFor("large"), "read", SELF), true);
});

test("callers that wait for the same large policy do not each read it", async (t) => {
  const harness = new PolicyHarness();
  harness.put("large", padded("read"));
  harness.cache.refresh();
  const get = t.mock.method(harness.store, "get");
  await Promise.all(
    range(100, () => withPoliciesLoaded(() => harness.policies.aclFor(ROOT_NAMESPACE, ["large"]))),
  );
  assert.ok(get.mock.callCount() < 10);
});

test("a small policy that becomes large is loaded first", () => {
  const harness = new PolicyHarness();
  harness.put("growing", padded("read", 10));
  withoutBlocking(() => harness.aclFor("growing"));
  harness.put("growing", padded("read"));
  assert.throws(() => withoutBlocking(() => harness.aclFor("growing")), PoliciesLoading);
});

test("a path that is too long to check against all unresolved deny rules is denied", async () => {
  const rule = (at: number) => `path "cubbyhole/{{identity.entity.id}}b${at}" { capabilities = ["deny"] }`;
  const policy = ['path "cubbyhole/*" { capabilities = ["read"] }', ...range(200, rule)].join("\n");
  const { core, token } = await withToken({ policy });
  assert.equal((await core.get(`cubbyhole/${"a".repeat(10_000)}`, token)).status, 404);
  assert.equal((await core.get(`cubbyhole/${"a".repeat(30_000)}`, token)).status, 403);
});

test("one policy with the most paths is parsed in slices, with the same result", async () => {
  const text = range(10_000, (at) => `path "${at}" { allowed_parameters = { a = [1] } }`).join("\n");
  let hasYielded = false;
  setImmediate(() => {
    hasYielded = true;
  });
  const { rules } = await parsePolicyInSlices(text);
  assert.equal(hasYielded, true);
  assert.deepEqual(rules.at(-1), parsePolicy(text).rules[9999]);
});

test("a policy that changes while its set loads applies in its new version", async () => {
  const harness = new PolicyHarness();
  harness.put("large", padded("read"));
  const loaded = harness.policies.load({ namespace: ROOT_NAMESPACE, policies: ["large"] });
  await Promise.resolve();
  harness.put("large", padded("deny"));
  harness.cache.refresh();
  await loaded;
  assert.equal(may(harness.aclFor("large"), "read", SELF), false);
});

test("other requests are served while a token's large policies load", async () => {
  const { core, token } = await withToken({ large: padded("read") });
  const order: string[] = [];
  const slow = core.get(SELF, token).then(({ status }) => order.push(`large ${status}`));
  await new Promise((resolve) => setImmediate(resolve));
  order.push(`root ${(await core.get(SELF)).status}`);
  await slow;
  assert.deepEqual(order, ["root 200", "large 200"]);
});

for (const entrance of ["grant", "service"] as const)
  test(`other requests are served while the large policies behind a ${entrance} load`, async () => {
    const company = await aCompany();
    const isAllowed = await company[entrance](await company.user("gina", "gives,finance"));
    await company.setPolicy("finance", `path "secret/*" { capabilities = ["read"] }\n${padded("read")}`);
    const order: string[] = [];
    const slow = isAllowed().then((allowed) => order.push(`large ${allowed}`));
    await new Promise((resolve) => setImmediate(resolve));
    order.push(`root ${(await company.core.get(SELF)).status}`);
    await slow;
    assert.deepEqual(order, ["root 200", "large true"]);
  });

test("the entity of a token is found without loading its policies, as rate limits need", async () => {
  const { core, dora, entityOf, setPolicy } = await aCompany();
  const expected = await entityOf(dora);
  await setPolicy("uses", padded("read"));
  core.thread.cache.refresh();
  const presented = { token: Secret.ofText(dora), connection: { remoteAddress: "127.0.0.1", remotePort: 1 } };
  assert.equal(
    withoutBlocking(() => core.thread.tokens.entityOf(presented, core.clock.logTimeMs())),
    expected,
  );
});

test("a deny rule in a large policy applies to the first request", async () => {
  const { core, token } = await withToken({ a: padded("read"), b: padded("deny") });
  assert.equal((await core.get(SELF, token)).status, 403);
});

test("policies above the total size deny every request, and the error names the limit", async () => {
  const { core, token } = await withToken(
    Object.fromEntries(range(68, (at) => [`p${at}`, padded("read", 500_000)])),
  );
  const { status, errors } = await core.get(SELF, token);
  assert.equal(status, 403);
  assert.match(String(errors), /permission denied: the token's policies exceed the limit of 32 MiB/);
});

test("policies with too many path segments deny every request, and the error names the limit", async () => {
  const policy = range(15, (at) => `path "${at}${"/a".repeat(15_000)}" { capabilities = ["read"] }`).join(
    "\n",
  );
  const { core, token } = await withToken(Object.fromEntries(range(5, (at) => [`p${at}`, policy])));
  assert.match(String((await core.get(SELF, token)).errors), /exceed the limit of 1000000 path segments/);
});

test("template values above their limit deny every request of that entity only", () => {
  const harness = new PolicyHarness();
  const rule = (at: number) =>
    `path "${at}/${"{{identity.entity.name}}".repeat(100)}" { capabilities = ["read"] }`;
  harness.put("wide", range(100, rule).join("\n"));
  harness.cache.refresh();
  const holder = (name: string) => ({
    namespace: ROOT_NAMESPACE,
    policies: ["default", "wide"],
    templates: { valueOf: () => name },
  });
  const long = holder("a".repeat(1024));
  assert.match(String(harness.policies.aclOf(long).problem), /exceed the limit of 8000000 characters/);
  assert.equal(may(harness.policies.aclOf(long), "read", SELF), false);
  assert.deepEqual(harness.policies.rulesOf(long), []);
  assert.equal(may(harness.policies.aclOf(holder("ada")), "read", SELF), true);
});

function listing(key: string, patterns: readonly string[]) {
  const acl = aclOf(`path "k" { capabilities = ["update"] ${key} = { v = ${JSON.stringify(patterns)} } }`);
  return (v: unknown): boolean => may(acl, "update", "k", { body: { v } });
}

test("10,000 values are matched against 5,000 prefixes and suffixes within the step limit", () => {
  const patterns = range(5000, (at) => (at % 2 ? `p${at}-*` : `*-s${at}`));
  const others = range(10_000, (at) => `value-${at}`);
  const listed = range(10_000, (at) => `p4999-${at}`);
  const isNotDenied = listing("denied_parameters", patterns);
  assert.deepEqual([isNotDenied(others), isNotDenied([...others, "a-s4998"])], [true, false]);
  const isAllowed = listing("allowed_parameters", patterns);
  assert.deepEqual([isAllowed(listed), isAllowed([...listed, "other"])], [true, false]);
});

test("a parameter check that cannot finish rejects the request by naming the limit", () => {
  const patterns = range(5000, (at) => `*x${at}y*`);
  const values = range(10_000, (at) => `${at}x4999y`);
  const limit = /denied_parameters exceeds the limit of 30000000 steps/;
  assert.throws(() => listing("allowed_parameters", patterns)(values), limit);
  assert.throws(() => listing("denied_parameters", patterns)(range(10_000, String)), limit);
});

test("indexed patterns match the same texts as a scan", () => {
  const { below } = seededRandom(63);
  const word = (): string => range(below(5), () => "ab*"[below(3)]).join("");
  for (let round = 0; round < 3000; round++) {
    const patterns = range(below(4), word);
    const text = word();
    const expected = patterns.some((one) => (one === "*" ? text === "*" : matchesAtEnds(one, text)));
    const found = new TextPatterns(patterns, false).matches(text, new MatchBudget("the test"));
    assert.equal(found, expected, JSON.stringify({ patterns, text }));
  }
});
