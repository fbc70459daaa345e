// `policy test` against the verdicts and audit logs of a running Coffer and a running Vault.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { policiesRejectedAtWrite } from "#core/policies/policy-changes.ts";
import { ComparedServer } from "#test/compare/compared-server.ts";
import { EXAMPLE_METADATA, POLICY_DIFFERENCES, SHARED_VERDICTS } from "#test/compare/policy-differences.ts";
import { drop, get, list, patch, post, type Step } from "#test/compare/step.ts";
import { FreshServer, vaultProgram } from "#test/compare/vault-program.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { findingsOf, policyReport } from "#test/policies/policy-directory.ts";
import type { DrawnRule } from "#test/policy-oracle/policy-case.ts";
import { asHcl } from "#test/policy-oracle/write-policy.ts";
import { seededRandom } from "#test/seeded-random.ts";

const COFFER = join(import.meta.dirname, "../../bin/coffer");
const VAULT = vaultProgram();
const skip = VAULT === undefined && "Vault is not installed: set VAULT_PROGRAM";
const MOUNTS = ["kv", "kv-v2", "pki", "transit", "auth/approle", "auth/github", "auth/radius"];
const typeOf = (mount: string): string => mount.replace("auth/", "");

class AuditedServer extends ComparedServer {
  readonly policies: Record<string, string> = { "default.hcl": DEFAULT_POLICY_TEXT };
  readonly #directory = mkdtempSync(join(tmpdir(), "coffer-audit-"));

  static async start(t: TestContext, program: string): Promise<AuditedServer> {
    const fresh = await FreshServer.start(program);
    const server = new AuditedServer(fresh.address);
    t.after(() => fresh[Symbol.asyncDispose]());
    t.after(() => rmSync(server.#directory, { recursive: true }));
    const keep = { root: "root_token", key: "keys.0" };
    await server.succeed(
      post("sys/init", { secret_shares: 1, secret_threshold: 1 }, { as: "nobody", keep }),
      post("sys/unseal", { key: "{key}" }, { as: "nobody" }),
      get("sys/mounts", { until: 200 }),
      post("sys/audit/file", { type: "file", options: { file_path: join(server.#directory, "audit.log") } }),
      ...MOUNTS.map((path) =>
        post(`sys/${path.startsWith("auth/") ? "" : "mounts/"}${path}`, { type: typeOf(path) }),
      ),
      get("kv-v2/config", { until: 200 }),
      post("auth/token/roles/entity", { allowed_entity_aliases: "*" }),
      post(
        "auth/token/create/entity",
        { policies: ["default"], entity_alias: "a" },
        { keep: { entity: "auth.entity_id" } },
      ),
      post("identity/entity/id/{entity}", { name: "a", metadata: EXAMPLE_METADATA }),
    );
    return server;
  }

  get files(): Record<string, string> {
    return { ...this.policies, "audit.log": readFileSync(join(this.#directory, "audit.log"), "utf8") };
  }

  async succeed(...steps: Step[]): Promise<void> {
    for (const step of steps) {
      const { status, text } = await this.ask(step);
      assert.ok(status >= 200 && status < 300, `${step.path}: ${status} ${text}`);
    }
  }

  /** Creates the token `name`. @returns the names of its policies */
  async client(name: string, texts: readonly string[], hasEntity = false): Promise<string[]> {
    const policies = texts.map((_, at) => `${name}-${at}`);
    for (const [at, policy] of texts.entries()) {
      this.policies[`${policies[at]}.hcl`] = policy;
      await this.succeed(post(`sys/policies/acl/${policies[at]}`, { policy }));
    }
    const body = { policies, display_name: name, ...(hasEntity && { entity_alias: "a" }) };
    await this.succeed(post("auth/token/create/entity", body, { keep: { [name]: "auth.client_token" } }));
    return policies;
  }
}

const TARGETS = [
  ...["kv/a", "kv/a/b", "kv/b/a", "kv-v2/data/a", "kv-v2/metadata/b", "kv-v2/detailed-metadata/b"],
  ...["auth/approle/role/a", "auth/approle/role/A", "pki/roles/a", "pki/root", "pki/cert/ca"],
  ...["sys/audit", "sys/policies/acl/a", "auth/token/accessors", "auth/token/roles/a"],
];
const METHODS = { read: "GET", list: "LIST", update: "POST", delete: "DELETE", patch: "PATCH" };

type Below = (limit: number) => number;
const pick = <T>(below: Below, items: readonly T[]): T => items[below(items.length)] as T;

function drawRule(below: Below, target: string): DrawnRule {
  const segments = target
    .split("/")
    .map((one) => pick(below, [one, one, "+", one.length === 1 ? "{{identity.entity.name}}" : one]));
  const capabilities = [...Object.keys(METHODS), "create", "sudo"].filter(() => below(3) > 0);
  const constraints = [
    { allowed: { token_ttl: ["1h"] } },
    { denied: { token_ttl: [60] } },
    { required: ["token_ttl"] },
    { minWrapSeconds: 30 },
  ];
  return {
    path: (below(2) ? segments : [...segments.slice(0, below(segments.length + 1)), "*"]).join("/"),
    capabilities: below(8) && capabilities.length > 0 ? capabilities : ["deny"],
    ...constraints[below(12)],
  };
}

/** One that the server accepts. */
function drawPolicy(below: Below, targets: readonly string[]): string {
  const text = asHcl(targets.map((target) => drawRule(below, target)));
  return policiesRejectedAtWrite([["drawn", text]]).length === 0 ? text : drawPolicy(below, targets);
}

/** Sends a random request. @returns the attributes of a test that expects the server's verdict */
async function drawTest(server: AuditedServer, below: Below, path: string, as: string): Promise<object> {
  const [operation, method] = pick(below, Object.entries(METHODS));
  const hasBody = operation === "update" || operation === "patch";
  const parameters = hasBody
    ? pick(below, [{ data: {} }, { token_ttl: "60m" }, { token_ttl: 60 }])
    : undefined;
  const wrap_ttl = pick(below, ["0", "0", "10", "60"]);
  const headers = {
    ...(wrap_ttl !== "0" && { "X-Vault-Wrap-TTL": wrap_ttl }),
    ...(operation === "patch" && patch(path).headers),
  };
  const isNew =
    operation === "update" && (await server.ask(get(path.replace("/data/", "/metadata/")))).status === 404;
  const { status } = await server.ask({ method, path, as, headers, body: parameters });
  assert.ok(status >= 200 && status < 500, `${method} ${path}: ${status}`);
  return {
    operation: isNew ? "create" : operation,
    path,
    parameters,
    wrap_ttl,
    expect: status === 403 ? "deny" : "allow",
  };
}

test("verdicts match a running Coffer's on random policies and requests", async (t) => {
  const server = await AuditedServer.start(t, COFFER);
  const { below } = seededRandom(1);
  const tests: Record<string, object> = {};
  for (let round = 0; round < 100; round++) {
    const targets = [0, 1, 2].map(() => pick(below, TARGETS));
    const texts = [0, 1].map(() => drawPolicy(below, targets));
    const identity = below(2) ? { "entity.name": "a" } : undefined;
    const policies = await server.client(`c${round}`, texts, identity !== undefined);
    for (let at = 0; at < 20; at++)
      tests[`${round}-${at}`] = {
        policies,
        identity,
        ...(await drawTest(server, below, pick(below, targets), `c${round}`)),
      };
  }
  const mount = Object.fromEntries(MOUNTS.map((path) => [path, { type: typeOf(path) }]));
  const report = await policyReport({
    ...server.policies,
    "all.test.hcl": JSON.stringify({ mount, test: tests }),
  });
  const wrong = report.tests.filter(({ expected, actual, reason }) => {
    // A path that the server does not serve fails its test, and the verdict shows only in the kind of failure.
    const isUnserved = /KV v2 mount|lacks this/.test(reason);
    return (
      expected !==
      (isUnserved ? actual.replace("unsupported", "allow").replace("undecidable", "deny") : actual)
    );
  });
  assert.deepEqual([report.errors, wrong.map((one) => ({ ...one, ...tests[one.name] }))], [[], []]);
  for (const verdict of ["allow", "deny"])
    assert.ok(report.tests.filter(({ actual }) => actual === verdict).length > 300, verdict);
  const replayed = await policyReport(server.files);
  assert.deepEqual(
    findingsOf(replayed).filter((one) => !one.startsWith("undecidable")),
    [],
  );
  assert.ok(Number(replayed.replay?.findings.undecidable.requests) < 200);
});

const APP = {
  "kv-v2/*": "create read update patch delete list",
  "transit/*": "create read update",
  "none/*": "read",
};
const WORKLOAD: readonly Step[] = [
  ...[
    post("kv-v2/data/a", { data: { a: "1" } }),
    patch("kv-v2/data/a", { data: {} }),
    list("kv-v2/metadata"),
  ],
  get("kv-v2/data/a?version=1", {
    headers: { "X-Vault-Wrap-TTL": "60" },
    keep: { wrapped: "wrap_info.token" },
  }),
  post("sys/wrapping/lookup", { token: "{wrapped}" }, { as: "nobody" }),
  ...[post("sys/wrapping/unwrap", {}, { as: "wrapped" }), post("sys/wrapping/unwrap", {}, { as: "wrapped" })],
  ...[
    drop("kv-v2/data/a"),
    get("kv/removed"),
    get("kv/added"),
    post("kv/new", { a: "1" }),
    get("kv/a?help=1"),
  ],
  ...[
    post("transit/keys/a"),
    post("transit/encrypt/b", { plaintext: "YQ==" }),
    get("transit/none"),
    get("none/a"),
  ],
  ...[
    get("sys/internal/ui/mounts/kv-v2/a"),
    get("sys/internal/ui/mounts/pki"),
    get("sys/internal/ui/mounts"),
  ],
  ...[
    get("auth/token/lookup-self"),
    post("auth/token/renew-self"),
    post("sys/capabilities-self", { paths: ["a"] }),
  ],
  ...[post("cubbyhole/a", { a: "1" }), get("sys/audit"), get("sys/internal/ui/resultant-acl")],
  ...[get("pki/ca/pem", { as: "nobody" }), get("kv/a", { as: "nobody" }), get("kv/a", { as: "expired" })],
  ...[post("auth/approle/login", { role_id: "wrong" }, { as: "nobody" }), post("auth/token/revoke-self")],
];

for (const [name, program] of [
  ["Coffer", COFFER],
  ["Vault", VAULT ?? ""],
] as const)
  test(`${name}'s log shows only a removed rule and an added rule`, {
    skip: name === "Vault" && skip,
  }, async (t) => {
    const server = await AuditedServer.start(t, program);
    const policies = await server.client("app", [policyText({ ...APP, "kv/removed": "read" })]);
    await server.succeed(
      post("auth/approle/role/web", { role_id: "web", token_policies: policies }),
      post("auth/approle/role/web/custom-secret-id", { secret_id: "web" }),
      post(
        "auth/approle/login",
        { role_id: "web", secret_id: "web" },
        { as: "nobody", keep: { app: "auth.client_token" } },
      ),
    );
    for (const step of WORKLOAD) await server.ask({ as: "app", ...step });
    assert.deepEqual(findingsOf(await policyReport(server.files)), []);
    const changed = await policyReport({
      ...server.files,
      "app-0.hcl": policyText({ ...APP, "kv/added": "read" }),
    });
    assert.deepEqual(findingsOf(changed), ["now_allowed read kv/added", "now_denied read kv/removed"]);
  });

test("Vault's log shows the documented differences and an unsupported engine", { skip }, async (t) => {
  const server = await AuditedServer.start(t, VAULT ?? "");
  await server.succeed(post("sys/mounts/terraform", { type: "terraform" }));
  await server.ask(list("terraform/role"));
  const examples = [...SHARED_VERDICTS, ...POLICY_DIFFERENCES.flatMap((one) => one.examples)];
  for (const [at, { policy, request }] of examples.entries()) {
    await server.client(`e${at}`, [policy], true);
    await server.ask({ ...request, as: `e${at}` });
  }
  const report = await policyReport(server.files);
  assert.deepEqual(
    findingsOf(report).filter((one) => one.startsWith("unsupported")),
    ["unsupported list terraform/role/"],
  );
  const lists = Object.entries(report.replay?.findings ?? {});
  const wrong = examples.filter((example, at) => {
    const kind = lists.find(([, { groups }]) => groups.some(({ client }) => client === `token-e${at}`))?.[0];
    if (kind === "undecidable") return !/_parameters|\{\{identity|pki\/roles/.test(example.policy);
    // Vault's default policy, which these clients have, allows this path too.
    if (example.request.path === "sys/control-group/request") return kind !== undefined;
    const change = example.isAllowed ? "now_allowed" : "now_denied";
    return kind !== (SHARED_VERDICTS.includes(example) ? undefined : change);
  });
  assert.deepEqual(wrong, []);
});
