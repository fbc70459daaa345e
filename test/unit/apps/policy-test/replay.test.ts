import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { findingsOf, policyReport, runPolicyTest } from "#test/policies/policy-directory.ts";

interface Details {
  readonly auth?: object;
  readonly request?: object;
  readonly [member: string]: unknown;
}

/** The mount's type is the last segment of its path. */
function entry(id: string, { auth, request, ...others }: Details = {}): string {
  const [operation, path = ""] = id.split(" ");
  const [mount_point, mount_type] = /^(?:auth\/)?(\w+)\//.exec(path) ?? [];
  return `${JSON.stringify({
    time: "2026-01-02T03:04:05.123456789Z",
    type: "request",
    auth: {
      display_name: "web",
      policies: ["app"],
      policy_results: { allowed: !others.error },
      ...auth,
    },
    request: { id, operation, path, mount_point, mount_type, ...request },
    ...others,
  })}\n`;
}

const DENIED = { error: "permission denied" };
const CLIENT = { request: { client_id: "e1" } };
const ENTITY = { auth: { entity_id: "e1" } };
const TOKENLESS = { auth: { policies: undefined } };
const WITH_DEFAULT = { auth: { policies: ["app", "default"] } };
const READ = { "kv/*": "read" };
const NAMED = "kv/{{identity.entity.name}}";
const TEAM = { namespace: { id: "n1", path: "team/" }, mount_point: "team/kv/" };
const rule = (more: string): string => `path "*" { capabilities = ["update", "list"]\n${more} }`;
const GROUP = rule('control_group { factor "a" { identity { group_names = ["g"]\napprovals = 1 } } }');
const hashed = (name: string): Details => ({ request: { data: { [name]: "hmac-sha256:ab" } } });
const grantedBy = (policy: object): object => ({
  policy_results: {
    allowed: true,
    granting_policies: [{ type: "" }, { name: "app", type: "acl", ...policy }],
  },
});
const withResponse = (id: string, details: Details): string =>
  entry(id) + entry(id, { type: "response", ...details });

const CASES: Readonly<Record<string, readonly [string, string | Record<string, string>, string][]>> = {
  unchanged: [
    ["an allowed request", READ, entry("read kv/a")],
    ["a denied request", {}, entry("read kv/a", DENIED)],
    ["a denied HEAD", READ, entry("header kv/a", DENIED)],
    ["a root token", {}, entry("read kv/a", { auth: { policies: ["root"] } })],
    ["a login", {}, entry("update auth/approle/login", TOKENLESS)],
    ["a handler's denial", READ, withResponse("read kv/a", DENIED)],
    ["an expired token", READ, entry("read kv/a") + entry("read kv/b", { ...TOKENLESS, ...DENIED })],
    [
      "a create that Coffer denied",
      { "kv/*": "update" },
      entry("update kv/a", { ...DENIED, error_reason: "no create on kv/a" }),
    ],
    [
      "a route that the old server also lacked",
      { "*": "read" },
      withResponse("read pki/x", { error: "unsupported path" }),
    ],
    ["a held request", GROUP, withResponse("update kv/a", { response: { awaits_approval: true } })],
    [
      "a hashed value that no rule compares",
      rule("allowed_parameters = { a = [] }"),
      entry("update kv/a", hashed("a")),
    ],
    ["the entity's ID", { "kv/{{identity.entity.id}}": "read" }, entry("read kv/e1", ENTITY)],
    ["a template that cannot change the verdict", { ...READ, [NAMED]: "read" }, entry("read kv/a", ENTITY)],
    ["a KV v2 patch", { "kv/*": "patch" }, entry("patch kv/data/a")],
    ["a KV v1 secret named config", { "kv/*": "create" }, entry("create kv/config")],
    [
      "an older Vault's entry",
      { "*": "read" },
      entry("read pki/a/roles/b", {
        auth: { policy_results: undefined },
        request: { mount_point: undefined },
      }),
    ],
    [
      "a namespace's policy",
      {},
      entry("read kv/team", { auth: grantedBy({ namespace_id: "n1" }), request: TEAM }),
    ],
    [
      "a parent namespace's policy",
      { "team/kv/a": "read" },
      entry("read kv/a", { auth: grantedBy({ namespace_id: "root" }), request: TEAM }),
    ],
  ],
  now_denied: [
    ["a removed rule", {}, entry("read kv/a")],
    ["a response without its request", {}, entry("read kv/a", { type: "response" })],
    ["a new control group", GROUP, withResponse("update kv/a", {})],
    ["a denied parameter name", rule("denied_parameters = { a = [] }"), entry("update kv/a", hashed("a"))],
    ["a template without an entity", { [NAMED]: "read" }, entry("read kv/a")],
    [
      "a retry after a rejection",
      {},
      entry("read kv/a", { auth: grantedBy({}), error: "unavailable" }) + entry("read kv/a"),
    ],
  ],
  now_allowed: [
    [
      "an added rule",
      READ,
      entry("read kv/b", { auth: grantedBy({ namespace_id: "root" }), ...CLIENT }) +
        entry("read kv/a", { ...DENIED, ...CLIENT }),
    ],
    ["a removed control group", READ, withResponse("read kv/a", { response: { awaits_approval: true } })],
  ],
  unsupported: [
    ["an engine", { "*": "update" }, withResponse("update transform/encode/a", {})],
    ["an auth method", {}, entry("update auth/saml/token", TOKENLESS)],
    ["a route", { "*": "read" }, entry("read sys/policies/egp/a")],
  ],
  undecidable: [
    ["a missing policy", READ, entry("read kv/a", { auth: { identity_policies: ["other"] } })],
    ["a missing default policy", READ, entry("read kv/a", WITH_DEFAULT)],
    ["a hashed value", rule('denied_parameters = { a = ["x"] }'), entry("update kv/a", hashed("A"))],
    [
      "a hashed alias",
      rule('denied_parameters = { policies = ["x"] }'),
      entry("update auth/approle/role/a", hashed("token_policies")),
    ],
    ["a hashed page size", rule("pagination_limit = 5"), entry("list kv/a/", hashed("limit"))],
    ["a granting template", { [NAMED]: "read" }, entry("read kv/a", ENTITY)],
    ["a denying template", { ...READ, [NAMED]: "deny" }, entry("read kv/a", ENTITY)],
    ["an overriding template", { ...READ, [NAMED]: "list" }, entry("read kv/a", ENTITY)],
    ["a possible first write", { "pki/*": "create" }, entry("update pki/roles/a", DENIED)],
    ["a grant", READ, entry("read kv/a", { auth: grantedBy({ name: "grant" }) })],
    ["a token of either namespace", {}, entry("read kv/team", { ...DENIED, request: TEAM })],
    ["a token that may have omitted its namespace", READ, entry("read kv/a", DENIED)],
    ["a plugin", { "*": "read" }, entry("read custom/a", { request: { mount_is_external_plugin: true } })],
  ],
};

for (const [kind, cases] of Object.entries(CASES))
  for (const [name, rules, log] of cases)
    test(`${kind}: ${name}`, async () => {
      const report = await policyReport({
        "app.hcl": typeof rules === "string" ? rules : policyText(rules),
        "team/app.hcl": policyText({ "kv/team": "read" }),
        "audit.log": log,
      });
      const kinds = findingsOf(report).map((finding) => finding.split(" ")[0]);
      assert.deepEqual([kinds, report.passed], kind === "unchanged" ? [[], true] : [[kind], false]);
    });

test("the report groups requests, and lists unused rules", async () => {
  const { code, stdout } = await runPolicyTest({
    "app.hcl": policyText({ "kv/*": "read", "kv/a": "deny" }),
    "default.hcl": "",
    "audit.log": entry("read kv/a 1", { time: "2026-02-01T00:00:00Z" }) + entry("read kv/a 2", WITH_DEFAULT),
  });
  assert.equal(code, 2);
  assert.equal(
    stdout,
    `Read 2 requests, from 2026-01-02T03:04:05.123Z to 2026-02-01T00:00:00.000Z.
Ignored requests: 0. Skipped lines: 0.

Rules that no request used:
  app.hcl:1: path "kv/*" [read]

Now denied:
  web
    read kv/a (2 requests): read is not granted, app.hcl:2

Failed. Valid policies: 2. Tests passed: 0 of 0. Now denied: 2. Now allowed: 0. Unsupported: 0. Undecidable: 0.
`,
  );
});

test("a request that a standby sent again counts once", async () => {
  const request = { id: "same" };
  const logs = { "audit-1": entry("create kv/a", { request }), "audit-2": entry("update kv/a", { request }) };
  const { replay } = await policyReport({ "app.hcl": "", ...logs });
  assert.deepEqual([replay?.requests, replay?.findings.now_denied.requests], [1, 1]);
});

test("logs may have gzip, prefixes, other lines and any last line", async () => {
  const { passed, replay } = await policyReport({
    "app.hcl": policyText(READ),
    "audit.1": gzipSync(entry("read kv/1").trim()),
    "audit.2": "",
    "audit.log": `[INFO] core: ready\r\n{"@level":"info"}\nvault[7]: ${entry("read kv/2").trim()}\r\n${entry("read kv/3").slice(0, 90)}`,
  });
  assert.deepEqual([passed, replay?.requests, replay?.skipped_lines], [true, 2, 3]);
});

for (const [log, message] of [
  ["[INFO] core: ready\n", /found no request/],
  [gzipSync(entry("read kv/a")).subarray(0, 40), /audit\.log: error: unexpected end of file/],
] as const)
  test(`an unusable log fails: ${message.source}`, async () => {
    const { code, stdout, stderr } = await runPolicyTest({ "app.hcl": "", "audit.log": log });
    assert.match(stdout + stderr, message);
    assert.equal(code, 1);
  });

for (const [name, log, requests, errors] of [
  ["UTF-16", Buffer.from(`\ufeff${entry("read kv/b")}`, "utf16le"), 2, []],
  ["only server lines", "[INFO] core: entering standby mode\n", 1, []],
  ["truncated gzip", gzipSync(entry("read kv/b")).subarray(0, -4), 2, ["audit.1"]],
  ["another compression", zstdCompressSync(entry("read kv/b").repeat(9)), 1, ["audit.1"]],
  ["wrapped entries", JSON.stringify({ log: entry("read kv/b") }), 1, ["audit.1"]],
  ["indented entries", JSON.stringify(JSON.parse(entry("read kv/b")), null, 2), 1, ["audit.1"]],
] as const)
  test(`each of several logs is read or rejected by name: ${name}`, async () => {
    const report = await policyReport({
      "app.hcl": policyText(READ),
      "audit.1": log,
      "audit.2": entry("read kv/a"),
    });
    assert.deepEqual(
      [report.replay?.requests, report.errors.map(({ file }) => file), report.passed],
      [requests, errors, errors.length === 0],
    );
  });

for (const format of ["table", "json", "yaml"])
  test(`logged names stay text, and tokens are redacted: ${format}`, async () => {
    const log = entry("read auth/token/lookup/private", {
      auth: { display_name: "a\x1b[2J\x9b\u202e\nSuccess!" },
    });
    const { stdout } = await runPolicyTest({ "app.hcl": "", "audit.log": log }, `-format=${format}`);
    assert.match(stdout, /auth\/token\/lookup/);
    for (const text of ["\x1b", "\x9b", "\u202e", "\nSuccess", "private"])
      assert.ok(!stdout.includes(text), JSON.stringify(text));
  });

test("requests beyond the limit of groups are counted", async () => {
  const log = Array.from({ length: 2003 }, (_, at) => entry(`read transform/${at}`)).join("");
  const { stdout } = await runPolicyTest({ "app.hcl": "", "audit.log": log });
  assert.match(stdout.slice(-300), /Not listed: 3 requests.*Unsupported: 2003\./s);
});

const [FIRST, OTHER] = [entry("read kv/a"), entry("read kv/b")];
const RESPONSE = entry("read kv/a", { type: "response" });
const truncated = (text: string): string => `${text.slice(0, -20)}\n`;
const joined = (...parts: (string | Buffer)[]): Buffer => Buffer.concat(parts.map((one) => Buffer.from(one)));
const oversized = (id: string): string => entry(id, { padding: "x".repeat(17 * 1024 * 1024) });

for (const [name, log, message] of [
  ["gzip after text", () => joined(FIRST, gzipSync(OTHER)), /:2: error: binary data/],
  ["gzip before an entry on its line", () => joined(FIRST, gzipSync(""), FIRST), /binary data/],
  ["text after gzip", () => joined(gzipSync(FIRST), OTHER), /incomplete/],
  ["UTF-16 after text", () => joined(FIRST, Buffer.from(OTHER, "utf16le")), /1 unreadable entry/],
  ["a truncated entry", () => truncated(OTHER) + FIRST, /:1: error: 1 unreadable entry/],
  ["a short fragment", () => `${OTHER.slice(0, 15)}\n${FIRST}`, /1 unreadable entry/],
  ["an entry joined to a fragment", () => FIRST + truncated(RESPONSE).trim() + OTHER, /1 unreadable entry/],
  ["an oversized entry", () => FIRST + oversized("read kv/b"), /at most 16 MiB/],
  ["Docker's format", () => FIRST + JSON.stringify({ log: OTHER }), /jq -j \.log/],
  ["the journal's format", () => JSON.stringify({ MESSAGE: OTHER }), /journalctl -o cat/],
  ["an unknown format", () => btoa(OTHER), /no readable entry/],
  ["a truncated request with its response", () => truncated(FIRST) + RESPONSE, /Success!/],
  ["an oversized entry with its counterpart", () => FIRST + oversized("read kv/a"), /Success!/],
  ["null bytes", () => `\0\0${FIRST}\0\0`, /Success!/],
] as const)
  test(`a replay passes only if no request is unread: ${name}`, async () => {
    const { stdout } = await runPolicyTest({ "app.hcl": policyText(READ), "audit.log": log() });
    assert.match(stdout, message);
  });

for (const [attributes, code] of [
  [{}, 0],
  [{ operation: "update", client: "w*", entity_id: "e1", reason: "*template" }, 0],
  [{ finding: "now_denied" }, 2],
  [{ path: "identity/group/*" }, 2],
  [{ client: "other" }, 2],
  [{ clients: "other" }, 1],
] as const)
  test(`an acceptance covers only what it names: ${JSON.stringify(attributes)}`, async () => {
    const reviewed = { finding: "undecidable", path: "identity/entity/name/*", ...attributes };
    const run = await runPolicyTest({
      "app.hcl": policyText({ "*": "update" }),
      "default.hcl": DEFAULT_POLICY_TEXT,
      "a.test.json": JSON.stringify({ accept: { reviewed } }),
      "audit.log": entry("update identity/entity/name/a", { auth: { ...ENTITY.auth, ...WITH_DEFAULT.auth } }),
    });
    assert.deepEqual([run.code, run.stdout.endsWith("Accepted: 1.\n")], [code, code === 0]);
  });

test("an acceptance of unreadable entries has a maximum", async () => {
  const files = {
    "app.hcl": policyText(READ),
    "a.test.hcl": 'accept "crash" {\nfile = "audit.*"\nmax_entries = 1\n}',
  };
  const passes = async (count: number) =>
    (await policyReport({ ...files, "audit.log": truncated(OTHER).repeat(count) + FIRST })).passed;
  assert.deepEqual([await passes(1), await passes(2)], [true, false]);
});
