import assert from "node:assert/strict";
import { test } from "node:test";
import type { KnownSubject } from "#core/policies/paths/holder-paths.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { CONTROL_GROUP, grantOf, policyText, ruleText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const READS = policyText({ "kv/*": "read" });
const READER_RULE = { policy: "reader", path: "kv/*", line: 1, capabilities: ["read"] };
const LOGIN = { name: "ann", mountPath: "auth/a/", policies: ["reader"], sources: [], isComplete: true };

interface Report {
  holders: Record<string, unknown>[];
  decided_at_login?: Record<string, unknown>[];
  is_complete: boolean;
}

function subject(name: string, policies: string[], more: Partial<KnownSubject> = {}): KnownSubject {
  const holder = { namespace: "root", policies };
  return { kind: "entity", name, path: `identity/entity/id/${name}`, sources: [], holder, ...more };
}

function reportsOn(...subjects: KnownSubject[]) {
  const harness = new PolicyHarness();
  harness.subjects.push(...subjects);
  harness.put("reader", READS);
  harness.put("auditor", policyText({ "*": "read" }));
  harness.put("expired", policyText({ "kv/*": "read", "kv/{{identity.entity.id}}": "read" }), {
    expiresAtMs: harness.nowMs,
  });
  const ask = async (report: string, query: Record<string, string>) =>
    (await harness.ask("read", `internal/ui/${report}`, { query, as: ["auditor"] })).response?.data;
  const who = async (path: string, more = {}) =>
    (await ask("holders", { path, ...more })) as unknown as Report;
  return {
    harness,
    who,
    names: async (path: string, more = {}) => (await who(path, more)).holders.map(({ name }) => name).join(),
    rulesOf: (entity_id: string) => ask("rules", { entity_id }),
    hide: (path: string) => harness.put("auditor", policyText({ "*": "read", [path]: "deny" })),
  };
}

test("a holder's policies are evaluated together, for the requested capability", async () => {
  const { harness, names } = reportsOn(
    subject("ann", ["reader"]),
    subject("bob", ["barred", "reader"]),
    subject("admin", ["root"]),
  );
  harness.put("barred", policyText({ "kv/a": "deny", "kv/b": "sudo" }));
  assert.equal(await names("kv/a"), "ann,admin");
  assert.equal(await names("kv/c"), "ann,bob,admin");
  assert.equal(await names("kv/b", { capability: "sudo" }), "bob,admin");
  await assert.rejects(names(""), /path must be supplied/);
});

test("an entity has one row, with the auth methods through which it has access", async () => {
  const through = (mountPath: string, ...policies: string[]) =>
    subject("ann", policies, { logins: [{ ...LOGIN, mountPath }], isDecidedAtLogin: true });
  const { who } = reportsOn(through("a/"), through("b/", "expired", "reader"), through("c/", "auditor"));
  const row = { kind: "entity", name: "ann", path: "identity/entity/id/ann" };
  assert.deepEqual(await who("kv/a"), {
    holders: [{ ...row, auth_paths: ["b/", "c/"], rules: [READER_RULE] }],
    is_complete: true,
  });
});

for (const path of [
  "identity/entity/id/ann",
  "listing",
  "groups/b",
  "sys/policies/acl/reader",
  "sys/policies/acl/granted",
  "identity/access/request/r",
])
  test(`a holder is hidden from a caller who cannot read ${path}`, async () => {
    const holder = {
      namespace: "root",
      policies: ["reader"],
      grants: [grantOf("r", READS, { policies: ["granted"] })],
    };
    const { who, names, rulesOf, hide } = reportsOn(
      subject("ann", [], {
        holder,
        sources: ["groups/a", "groups/b"],
        ...(path === "listing" && { listedAt: path }),
      }),
      subject("admin", ["root"]),
    );
    assert.equal(await names("kv/a"), "ann,admin");
    hide(path);
    assert.equal(await names("kv/a"), "admin");
    assert.equal((await who("unrelated")).is_complete, false);
    await assert.rejects(rulesOf("ann"), { code: "permission_denied" });
  });

test("only a caller who may read an entity learns that it does not exist", async () => {
  const { rulesOf, hide } = reportsOn();
  await assert.rejects(rulesOf("ann"), /invalid entity_id/);
  hide("identity/*");
  await assert.rejects(rulesOf("ann"), { code: "permission_denied" });
});

test("holders of a child namespace are listed for callers who may read them there", async () => {
  const { harness, who, names, hide } = reportsOn(
    subject("ann", ["reader"]),
    subject("tim", [], { holder: { namespace: "team", policies: ["reader"] } }),
  );
  const transaction = harness.transaction();
  transaction.write(namespaceRecord, namespaceKey("team/"), {
    id: "team",
    uuid: "team",
    path: "team/",
    customMetadata: {},
  });
  harness.commit(transaction);
  harness.put("reader", READS, { namespace: "team" });
  assert.deepEqual(
    (await who("team/kv/a")).holders.map((row) => [row.name, row.namespace_path]),
    [["tim", "team/"]],
  );
  hide("team/*");
  assert.equal(await names("team/kv/a"), "");
});

test("both spellings of a name count, but constraints and approvals do not", async () => {
  const { harness, names } = reportsOn(subject("ann", ["p"]));
  for (const [text, expected] of [
    [policyText({ "users/*": "update" }), "ann"],
    [policyText({ "users/bob": "update" }), ""],
    [policyText({ "users/*": "update", "users/bob": "deny" }), ""],
    [ruleText("users/Bob", "update", 'required_parameters = ["ttl"]'), "ann"],
    [ruleText("users/Bob", "update", CONTROL_GROUP), "ann"],
  ] as const) {
    harness.put("p", text);
    assert.equal(await names("users/Bob", { capability: "update" }), expected, text);
  }
});

test("a login is undecided if its policies are unknown, or a template can give it the capability", async () => {
  const { harness, who } = reportsOn(
    subject("open", [], { isDecidedAtLogin: true }),
    subject("role", ["expired", "home"], { lacksEntity: true }),
    subject("ann", ["home"]),
  );
  harness.put(
    "home",
    policyText({ "home/{{identity.entity.name}}": "read", "db/*": "read", "db/a": "deny" }),
  );
  for (const [path, capability, expected] of [
    ["home/a", "read", "open,role"],
    ["home/a", "update", "open"],
    ["db/a", "read", "open"],
    ["kv/a", "read", "open"],
  ] as const) {
    const report = await who(path, { capability });
    assert.equal(report.decided_at_login?.map(({ name }) => name).join(), expected, `${capability} ${path}`);
    assert.deepEqual([report.holders, report.is_complete], [[], false]);
  }
});

test("an entity's rules include its grants, but no expired policy", async () => {
  const policies = ["expired", "missing", "reader"];
  const grants = [
    grantOf("r", policyText({ "kv/a": "list" }), { paths: ["kv/a"], capabilities: ["list"] }),
    grantOf("s", policyText({ db: "read" }), { policies: ["db"] }),
  ];
  const { harness, who, rulesOf } = reportsOn(
    subject("ann", [], { holder: { namespace: "root", policies, grants }, logins: [LOGIN] }),
    subject("admin", ["root"]),
  );
  harness.put("db", policyText({ db: "read" }));
  const granted = { policy: "access request r", path: "kv/a", line: 0, capabilities: ["list"] };
  assert.deepEqual(await rulesOf("ann"), {
    policies,
    rules: [READER_RULE, granted, { ...READER_RULE, policy: "db", path: "db" }],
    logins: [{ name: "ann", mount_path: "auth/a/", policies: ["reader"], is_complete: true }],
  });
  assert.deepEqual((await who("kv/a")).holders[0]?.rules, [READER_RULE, granted]);
  assert.deepEqual((await rulesOf("admin"))?.rules, [
    { policy: "root", path: "*", line: 1, capabilities: ["root"] },
  ]);
});
