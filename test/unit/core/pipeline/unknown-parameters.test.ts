// Parameters that a path does not know: refused where they may bound what others may do, dropped with a warning elsewhere.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { mountPaths } from "#core/mounts/mount-paths.ts";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import { quotaPaths } from "#core/quotas/quota-paths.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const withUsers = () =>
  aCore({
    engines: [userpassEngine, transitEngine],
    mounts: [
      { path: "auth/userpass/", type: "userpass" },
      { path: "transit/", type: "transit" },
    ],
  });

test("a misspelt bound is refused by name, and nothing is written", async () => {
  const core = await withUsers();
  const misspelt = { password: "pw", token_bound_cidr: "10.0.0.0/8" };
  const { status, errors } = await core.post("auth/userpass/users/bob", misspelt);
  assert.equal(status, 400);
  assert.match(`${errors}`, /unknown parameter "token_bound_cidr": .* did you mean token_bound_cidrs\?/);
  assert.equal((await core.get("auth/userpass/users/bob")).status, 404);
  const token = await core.post("auth/token/create", { explicit_max_tll: "1h" });
  assert.match(`${token.errors}`, /did you mean explicit_max_ttl\?/);
});

test("a negative duration is refused in Vault's words, which clients look for", async () => {
  const core = await withUsers();
  const { errors } = await core.post("auth/userpass/users/bob", { password: "pw", token_ttl: "-1h" });
  assert.match(`${errors}`, /"token_ttl": cannot provide negative value$/);
});

test("so is a bound of another version", async () => {
  const core = await withUsers();
  for (const name of [
    "allowed_countries",
    "max_logins",
    "control_group",
    "source_cidr_list",
    "tls_cipher_suites",
  ]) {
    const { status, errors } = await core.post("auth/userpass/users/bob", { password: "pw", [name]: 1 });
    assert.deepEqual([status, /Coffer does not support it/.test(`${errors}`)], [400, true], name);
  }
});

test("what bounds nothing is dropped with a warning: clients send names of their own", async () => {
  const core = await withUsers();
  for (const name of ["colour", "x".repeat(100_000)]) {
    const { status, warnings } = await core.post("auth/userpass/users/bob", { password: "pw", [name]: "a" });
    assert.deepEqual(
      [status, warnings],
      [200, [`Endpoint ignored these unrecognized parameters: [${name}]`]],
    );
  }
  const many = Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`x${at}`, "a"]));
  assert.equal((await core.post("auth/userpass/users/bob", { password: "pw", ...many })).status, 400);
});

test("node-vault repeats the path of the mount each time: nobody is warned of that", async () => {
  const core = await withUsers();
  const user = { password: "pw", mount_point: "userpass" };
  assert.equal((await core.post("auth/userpass/users/bob", user)).status, 204);
});

test("a name that only lacks its prefix is taken for what it means, with a warning", async () => {
  const core = await withUsers();
  const sent = { password: "pw", period: "1h", strictly_bind_ip: true };
  const { status, warnings } = await core.post("auth/userpass/users/bob", sent);
  assert.deepEqual(
    [status, warnings],
    [
      200,
      [
        "period was interpreted as token_period",
        "strictly_bind_ip was interpreted as token_strictly_bind_ip",
      ],
    ],
  );
  const { data } = await core.get("auth/userpass/users/bob");
  assert.deepEqual([data.token_period, data.token_strictly_bind_ip], [3600, true]);
});

test("under both names it has one value, or is refused", async () => {
  const core = await withUsers();
  const write = (body: object) => core.post("auth/userpass/users/bob", { password: "pw", ...body });
  assert.equal((await write({ num_uses: 5, token_num_uses: "5" })).status, 200);
  const { status, errors } = await write({ num_uses: 5, token_num_uses: 0 });
  assert.deepEqual(
    [status, errors],
    [400, ["num_uses and token_num_uses are the same setting but have different values: omit num_uses"]],
  );
  assert.equal((await write({ num_uses: "", token_num_uses: 7 })).status, 204);
  assert.equal((await core.get("auth/userpass/users/bob")).data.token_num_uses, 7);
});

test("what asks for nothing is no bound, as clients send it that send every field", async () => {
  const core = await withUsers();
  const empty = { later_field: "", other: [], third: null, fourth: {} };
  assert.equal((await core.post("auth/userpass/users/bob", { password: "pw", ...empty })).status, 204);
});

test("elsewhere an unknown parameter is dropped with Vault's warning", async () => {
  const core = await withUsers();
  const { status, warnings } = await core.post("transit/encrypt/k", { plaintext: "AAAA", colour: "red" });
  assert.equal(status, 200);
  assert.deepEqual(warnings, ["Endpoint ignored these unrecognized parameters: [colour]"]);
});

const BOUND =
  /^(allowed_|denied_|disallowed_|bound_|permitted_|excluded_|max_ttl|token_(?!type|reviewer)|user_lockout|exportable)/;

test("every path that takes a bound is declared so", () => {
  // Only declarations are looked at, so the parts behind them are not used.
  const nothing = new Proxy(() => {}, { get: () => nothing, apply: () => nothing }) as never;
  const core = [
    ...identityEngine(nothing).paths,
    ...mountPaths(nothing),
    ...passwordPolicyPaths(),
    ...quotaPaths(nothing),
  ];
  const paths = [...core, ...ENGINES.flatMap((engine) => engine.paths)];
  const bounding = paths.filter(
    ({ fields, operations }) =>
      (operations.update || operations.patch) && Object.keys(fields).some((name) => BOUND.test(name)),
  );
  assert.ok(bounding.length > 30);
  assert.deepEqual(
    bounding.filter((path) => !path.takesBounds).map(({ pattern }) => pattern),
    [],
  );
});
