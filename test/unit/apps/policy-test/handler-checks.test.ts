// Compares tests and replays with the server's handlers and audit entries.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { policyText } from "#test/policies/acl-of.ts";
import { findingsOf, policyReport } from "#test/policies/policy-directory.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";
import { auditedCore } from "../../core/audit/stage/audited-core.ts";
import { STDOUT } from "../../core/audit/stage/audited-harness.ts";

type Rules = Record<string, string>;

const MOUNTS = 'mount "kv" { type = "kv-v2" }\nmount "config" { type = "config" }';

async function startServer(t: TestContext) {
  const { audit, stdout } = await auditedCore({ declared: [STDOUT] });
  const server = await InProcessServer.start(audit);
  t.after(() => server[Symbol.asyncDispose]());
  const { root } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv-v2" })).expect(204);
  (await root.put("/v1/sys/mounts/config", { type: "config" })).expect(204);
  await root.put("/v1/config/apps/a", {});
  await root.put("/v1/auth/token/roles/ci", { allowed_policies: "deploy" });
  (await root.put("/v1/sys/namespaces/team", {})).expect(200);
  return async (rules: Rules, path: string, body?: object, home = "") => {
    await root.put(`/v1/${home}sys/policies/acl/app`, { policy: policyText(rules) });
    const created = await root.put(`/v1/${home}auth/token/create`, {
      policies: ["app"],
      no_default_policy: true,
    });
    const client = server.as(JSON.parse(created.expect(200).text).auth.client_token);
    stdout.text = "";
    const { status } = await (body ? client.put(`/v1/${path}`, body) : client.get(`/v1/${path}`));
    return { isServed: status < 300, log: stdout.text };
  };
}

async function replay(rules: Rules, log: string, files = {}): Promise<string> {
  const report = await policyReport({
    "app.hcl": policyText(rules),
    "a.test.hcl": MOUNTS,
    "audit.log": log,
    ...files,
  });
  return findingsOf(report)
    .map((one) => one.split(" ")[0])
    .join();
}

const CREATE = "auth/token/create";
const LOOKUP = "sys/internal/ui/mounts/kv/a";
const SUDO = { "*": "create read update sudo" };
const PLAIN = { "*": "create read update" };

/** The findings are those of changing from `SUDO` to the narrow rules, and back. */
const CASES: readonly [path: string, body: object | undefined, narrow: Rules, findings: string[]][] = [
  [CREATE, { policies: ["deploy"] }, PLAIN, ["now_denied", "undecidable"]],
  [CREATE, { no_parent: true }, PLAIN, ["now_denied", "undecidable"]],
  [CREATE, { period: "1h" }, PLAIN, ["undecidable", "undecidable"]],
  [CREATE, { id: "chosen" }, PLAIN, ["undecidable", "undecidable"]],
  [`team/${CREATE}`, { policies: ["app"] }, PLAIN, ["now_denied", "undecidable"]],
  [
    CREATE,
    { policies: ["app"], period: "0s", explicit_max_ttl: "0s", no_default_policy: true },
    PLAIN,
    ["", ""],
  ],
  [`${CREATE}-orphan`, {}, PLAIN, ["", ""]],
  [`${CREATE}/ci`, { policies: ["deploy"] }, PLAIN, ["", ""]],
  ["config/access-keys/a/k", { policies: ["deploy"] }, PLAIN, ["undecidable", "undecidable"]],
  [LOOKUP, undefined, { other: "read" }, ["now_denied", "now_allowed"]],
  [LOOKUP, undefined, { "kv/data/b": "read" }, ["", ""]],
  [
    "sys/policies/acl/App",
    undefined,
    { ...PLAIN, "sys/policies/acl/app": "deny" },
    ["now_denied", "now_allowed"],
  ],
  [
    "sys/policies/acl/App",
    undefined,
    { ...PLAIN, "sys/policies/acl/app": "list" },
    ["now_denied", "undecidable"],
  ],
  [
    "sys/mounts/auth/token/tune",
    undefined,
    { ...PLAIN, "sys/auth/*": "deny" },
    ["now_denied", "undecidable"],
  ],
  ["sys/mounts/auth/token/tune", { description: "a" }, PLAIN, ["now_denied", "undecidable"]],
];

for (const [path, parameters, narrow, findings] of CASES)
  test(`${path} with ${JSON.stringify(parameters ?? narrow)}`, async (t) => {
    const send = await startServer(t);
    const [before, after] = [await send(SUDO, path, parameters), await send(narrow, path, parameters)];
    assert.deepEqual([before.isServed, after.isServed], [true, findings[0] === ""]);
    assert.deepEqual([await replay(SUDO, before.log), await replay(narrow, after.log)], ["", ""]);
    assert.deepEqual([await replay(narrow, before.log), await replay(SUDO, after.log)], findings);
    const operation = parameters ? "update" : "read";
    const one = { policies: ["app"], operation, path, parameters, expect: after.isServed ? "allow" : "deny" };
    const files = {
      "app.hcl": policyText(narrow),
      "team/app.hcl": "",
      "mounts.test.hcl": MOUNTS,
      "a.test.json": JSON.stringify({ test: { one } }),
    };
    assert.equal((await policyReport(files)).tests[0]?.actual, one.expect);
  });

test("a lookup of a mount that does not exist is not a finding", async (t) => {
  const { isServed, log } = await (await startServer(t))(SUDO, "sys/internal/ui/mounts/typo/a");
  assert.deepEqual([isServed, await replay(SUDO, log)], [false, ""]);
});

test("a request without its response is undecidable if the handler would reject it", async (t) => {
  const { log } = await (await startServer(t))(SUDO, CREATE, { no_parent: true });
  const [request = ""] = log.split("\n");
  assert.deepEqual([await replay(SUDO, request), await replay(PLAIN, request)], ["", "undecidable"]);
});

for (const path of ["kv/data/a", LOOKUP])
  for (const [home, finding] of [
    ["team/", ""],
    ["", "now_allowed"],
  ])
    test(`a denial of ${path} is judged in the token's namespace "${home}"`, async (t) => {
      const { log } = await (await startServer(t))({ other: "read" }, path, undefined, home);
      assert.equal(await replay(PLAIN, log, { "team/app.hcl": "" }), finding);
    });
