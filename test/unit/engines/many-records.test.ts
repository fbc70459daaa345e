// A mount can have any number of records. Requests that read all of them must yield in between.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { StateCache } from "#core/state/state-cache.ts";
import { Transaction } from "#core/state/transaction.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { approleCore, newSecretId, ROLE } from "../auth/approle/approle-core.ts";
import { login, saveRole, withCert } from "../auth/cert/cert-stage.ts";
import { identityCore } from "../core/identity/stage/identity-core.ts";
import { done, withRole } from "./pki/pki-stage.ts";
import { withSsh } from "./ssh/ssh-stage.ts";

const RECORDS = 40;

/** Each read takes 20 ms of simulated time. */
async function requireTurns(t: TestContext, request: () => Promise<{ status: number }>): Promise<void> {
  let [nowMs, all, inTurn, most] = [performance.now(), 0, 0, 0];
  t.mock.method(performance, "now", () => nowMs);
  const slow = (read: (...given: never[]) => unknown) =>
    function (this: unknown, ...given: never[]) {
      nowMs += 20;
      all++;
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      most = Math.max(most, ++inTurn);
      return read.apply(this, given);
    };
  t.mock.method(Transaction.prototype, "read", slow(Transaction.prototype.read));
  t.mock.method(Transaction.prototype, "peek", slow(Transaction.prototype.peek));
  t.mock.method(StateCache.prototype, "read", slow(StateCache.prototype.read));
  assert.equal((await request()).status, 200);
  assert.ok(all >= RECORDS && most < RECORDS / 2, `${most} of ${all} reads ran in one turn`);
}

for (const path of ["pki/certs/detailed", "pki/certs/expiring"])
  test(`${path} yields between certificates`, async (t) => {
    const core = await withRole({ ttl: "1h" });
    for (let at = 0; at < RECORDS; at++)
      await done(core.post("pki/issue/web", { common_name: "www.example.org" }));
    await requireTurns(t, () => core.list(path));
  });

const LONG = "a".repeat(900_000);

function requireOmitted({ data, warnings }: TestResponse): void {
  assert.ok(data.keys.length >= RECORDS && Object.keys(data.key_info).length < RECORDS);
  assert.match(String(warnings), /key_info is incomplete.*16 MiB/);
}

test("a list of tokens omits large details above a limit", async () => {
  const core = await identityCore({});
  for (let at = 0; at < RECORDS; at++) await core.post("auth/token/create", { display_name: LONG });
  requireOmitted(
    await core.request({ method: "LIST", path: "auth/token/accessors", body: { detailed: true } }),
  );
});

test("a list of SSH roles omits large details above a limit", async () => {
  const core = await withSsh();
  const role = { key_type: "ca", allow_user_certificates: true, issuer_ref: LONG };
  for (let at = 0; at < RECORDS; at++) await core.post(`ssh/roles/r${at}`, role);
  requireOmitted(await core.list("ssh/roles"));
});

test("other records get a truncated display name, and the token keeps its own", async () => {
  const core = await withRole({ ttl: "1h" });
  const token = (await core.post("auth/token/create", { display_name: LONG })).auth.client_token;
  await done(core.post("pki/issue/web", { common_name: "www.example.org" }, token));
  const rows = Object.values<{ role: string; requested_by: string }>(
    (await core.list("pki/certs/expiring")).data.key_info,
  );
  assert.deepEqual(
    rows.filter(({ role }) => role === "web").map((row) => row.requested_by),
    [`${`token-${LONG}`.slice(0, 1024)}…`],
  );
  assert.equal((await core.post("auth/token/lookup", { token })).data.display_name, `token-${LONG}`);
});

test("the unauthenticated list of identity token keys yields between keys", async (t) => {
  const core = await identityCore({});
  for (let at = 0; at < RECORDS; at++) await core.post(`identity/oidc/key/k${at}`, { algorithm: "EdDSA" });
  await requireTurns(t, () => core.get("identity/oidc/.well-known/keys"));
});

test("an OIDC provider's key set yields between keys", async (t) => {
  const core = await identityCore({});
  for (let at = 0; at < RECORDS; at++) {
    await core.post(`identity/oidc/key/k${at}`, { algorithm: "EdDSA", allowed_client_ids: ["*"] });
    await core.post(`identity/oidc/client/c${at}`, { key: `k${at}` });
  }
  await requireTurns(t, () => core.get("identity/oidc/provider/default/.well-known/keys"));
});

test("a list of entities yields between them", async (t) => {
  const core = await identityCore({});
  for (let at = 0; at < RECORDS; at++) await core.post("identity/entity", { name: `e${at}` });
  await requireTurns(t, () => core.list("identity/entity/id"));
});

for (const path of ["identity/oidc/client", "identity/oidc/provider/default/.well-known/keys"])
  test(`${path} yields between clients`, async (t) => {
    const core = await identityCore({});
    for (let at = 0; at < RECORDS; at++) await core.post(`identity/oidc/client/c${at}`, {});
    await requireTurns(t, () => (path.endsWith("keys") ? core.get(path) : core.list(path)));
  });

test("a list of secret IDs yields between them", async (t) => {
  const core = await approleCore();
  for (let at = 0; at < RECORDS; at++) await newSecretId(core);
  await requireTurns(t, () => core.list(`${ROLE}/secret-id`));
});

test("a certificate login yields between roles", async (t) => {
  const [core, root] = [await withCert(), await TestAuthority.root()];
  for (let at = 0; at < RECORDS; at++) await saveRole(core, `r${at}`, { certificate: root.own.pem });
  const client = await root.issue({});
  await requireTurns(t, () => login(core, [client]));
});

test("an SSH lookup yields between roles", async (t) => {
  const core = await withSsh();
  const role = { key_type: "otp", default_user: "ann", cidr_list: "10.0.0.0/8" };
  for (let at = 0; at < RECORDS; at++) await core.post(`ssh/roles/r${at}`, role);
  await requireTurns(t, () => core.post("ssh/lookup", { ip: "10.0.0.1" }));
});
