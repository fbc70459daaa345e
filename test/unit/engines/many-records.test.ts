// A mount can have any number of records. Requests that read all of them must yield in between.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { StateCache } from "#core/state/state-cache.ts";
import { Transaction } from "#core/state/transaction.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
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
  const stores: readonly { read(...given: never[]): unknown }[] = [
    Transaction.prototype,
    StateCache.prototype,
  ];
  for (const store of stores) {
    const { read } = store;
    t.mock.method(store, "read", function (this: unknown, ...given: never[]) {
      nowMs += 20;
      all++;
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      most = Math.max(most, ++inTurn);
      return read.apply(this, given);
    });
  }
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

test("lists of tokens and certificates omit large details above a limit", async () => {
  const core = await withRole({ ttl: "1h" });
  const create = () => core.post("auth/token/create", { display_name: "a".repeat(900_000) });
  for (let at = 0; at < RECORDS; at++) {
    const token = (await create()).auth.client_token;
    await done(core.post("pki/issue/web", { common_name: "www.example.org" }, token));
  }
  for (const { data, warnings } of [
    await core.request({ method: "LIST", path: "auth/token/accessors", body: { detailed: true } }),
    await core.list("pki/certs/expiring"),
  ]) {
    assert.ok(data.keys.length >= RECORDS && Object.keys(data.key_info).length < RECORDS);
    assert.match(String(warnings), /key_info is incomplete.*16 MiB/);
  }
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
