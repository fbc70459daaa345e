// Leases that a file or the `exec` process still holds after a reload.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "#test/until.ts";
import {
  agentWith,
  certificate,
  exec,
  file,
  leaseOf,
  MISSING,
  NEW_LOGIN,
  NEW_METHOD,
  OLD_FILE,
  PROXY,
  variable,
} from "./leasing-agent.ts";

const [A, B] = [variable("DB", leaseOf("a")), variable("DB", leaseOf("b"))];

for (const [name, before, after, connection] of [
  [
    "a process whose restart waits for another variable",
    A + exec("always"),
    B + variable("X", MISSING) + exec("always"),
  ],
  ["a process that is never restarted", A + exec("never"), B + exec("never")],
  ["a process that outlives its login", A + exec("never"), A + exec("never"), NEW_LOGIN],
  ["a file whose path is spelled differently", OLD_FILE, file("./out", MISSING)],
  ["a file that is now reached through a link", OLD_FILE, file("link/out", MISSING)],
  ["a file that outlives its login", OLD_FILE, file("out", MISSING), NEW_LOGIN],
] as const) {
  test(`${name} keeps its lease`, async (t) => {
    const { reload, renewals } = await agentWith(t, before);
    await reload(after, connection);
    await renewals("lease-1");
  });
}

test("the token of a replaced login is renewed while its lease is held", async (t) => {
  const { reload, renewals } = await agentWith(t, A + exec("never"));
  await reload(A + exec("never"), NEW_LOGIN);
  await renewals("token-1");
});

test("a process keeps the lease of the previous token when the login succeeds after a fallback", async (t) => {
  const { server, folder, renewals } = await agentWith(t, A + exec("never"), "previous");
  writeFileSync(join(folder, "role"), "role");
  await until("the new lease", () => server.leases === 2);
  assert.ok((await renewals("previous")).includes("lease-1"));
});

test("a restarted process releases the replaced login and its lease", async (t) => {
  const { reload, holds, renewals } = await agentWith(t, A + exec("always"));
  await reload(A + exec("always"), NEW_LOGIN);
  await holds("lease-2");
  assert.deepEqual(new Set(await renewals("token-2")), new Set(["token-2", "lease-2"]));
});

test("a file that no template writes anymore releases its lease", async (t) => {
  const { reload, renewals } = await agentWith(t, OLD_FILE);
  await reload(file("other", MISSING));
  assert.ok(!(await renewals("token-1")).includes("lease-1"));
});

test("a held lease that cannot be renewed is not replaced", async (t) => {
  const { reload, server, renewals } = await agentWith(t, OLD_FILE);
  await reload(file("out", MISSING));
  server.rejected = "lease-1";
  await renewals("token-1");
  assert.equal(server.leases, 1);
});

test("a replaced login does not log in again", async (t) => {
  const { reload, server, renewals } = await agentWith(t, OLD_FILE);
  await reload(file("out", MISSING), NEW_LOGIN);
  server.rejected = "token-1";
  await renewals("token-2");
  assert.equal(server.logins, 2);
});

test("a file whose new output is rejected after a reload keeps its lease", async (t) => {
  const { reload, renewals } = await agentWith(t, OLD_FILE + file("a.json", `\\"${leaseOf("a")}\\"`));
  await reload(file("a.json", "<no value>"));
  await renewals("lease-1");
});

test("a process that got the token from a lookup keeps it after a new login", async (t) => {
  const blocks = `${variable("DB", `lease-{{ (secret \\"auth/token/lookup-self\\").Data.ttl }}`)}${exec("never")}`;
  const { reload, renewals } = await agentWith(t, blocks);
  await reload(blocks, "", NEW_METHOD);
  await renewals("token-1");
});

test("a cached lease and its token are renewed after a new login, until the lease is evicted", async (t) => {
  const { reload, proxied, holds, server, renewals } = await agentWith(t, OLD_FILE + PROXY);
  assert.equal(await proxied(), "lease-2");
  await reload(OLD_FILE + PROXY, "", NEW_METHOD);
  await holds("lease-3");
  assert.ok((await renewals("token-1")).includes("lease-2"));
  server.rejected = "lease-2";
  await renewals("token-2");
  assert.ok(!(await renewals("token-2")).includes("token-1"));
});

test("a cached lease keeps the previous token when the login succeeds after a fallback", async (t) => {
  const { proxied, folder, holds, renewals } = await agentWith(t, OLD_FILE + PROXY, "previous");
  assert.equal(await proxied(), "lease-2");
  writeFileSync(join(folder, "role"), "role");
  await holds("lease-3");
  assert.ok((await renewals("previous")).includes("lease-2"));
});

test("a file with a new lease keeps the previous token's lease that cannot be read again", async (t) => {
  const both = `${leaseOf("a")}{{ if (secret \\"db/b\\").LeaseID }}{{ end }}`;
  const { server, folder, holds, renewals } = await agentWith(t, file("out", both), "previous");
  server.denied = "/v1/db/b";
  writeFileSync(join(folder, "role"), "role");
  await holds("lease-3");
  assert.ok((await renewals("previous")).includes("lease-2"));
});

test("a failed lookup of the previous token does not stop its renewal", async (t) => {
  const { server, folder, renewals } = await agentWith(t, A + exec("never"), "previous");
  server.busyLookups = 1;
  writeFileSync(join(folder, "role"), "role");
  await until("the new lease", () => server.leases === 2);
  await renewals("previous");
});

for (const [setting, connection, method] of [
  ["max_backoff", "", 'max_backoff = "1m"'],
  ["exit_on_err", "", "exit_on_err = true"],
  ["num_retries", "retry { num_retries = 3 }", ""],
] as const) {
  test(`a reload that changes only ${setting} does not log in again`, async (t) => {
    const { reload, server, renewals } = await agentWith(t, A + exec("never"));
    await reload(A + exec("never"), connection, method);
    await renewals("token-1");
    assert.equal(server.logins, 1);
  });
}

test("a reload that changes only num_retries keeps the cache", async (t) => {
  const { reload, proxied } = await agentWith(t, OLD_FILE + PROXY);
  const before = await proxied();
  await reload(OLD_FILE + PROXY, "retry { num_retries = 3 }");
  assert.equal(await proxied(), before);
});

test("a process keeps the token of its leased certificate after a new login", async (t) => {
  const blocks = variable("DB", certificate(3600)) + exec("never");
  const { reload, renewals } = await agentWith(t, blocks);
  await reload(blocks, NEW_LOGIN);
  await renewals("token-1");
});

test("a process keeps the token of its leased certificate when the login succeeds after a fallback", async (t) => {
  const blocks = variable("DB", certificate(3600)) + exec("never");
  const { server, folder, renewals } = await agentWith(t, blocks, "previous");
  writeFileSync(join(folder, "role"), "role");
  await until("the new lease", () => server.leases === 2);
  await renewals("previous");
});

test("a held lease that is due for replacement keeps its token until it expires", async (t) => {
  const early = "template_config { lease_renewal_threshold = 0.1 }";
  const blocks = variable("DB", certificate(6)) + exec("never") + early;
  const { reload, renewals } = await agentWith(t, blocks);
  await reload(blocks, NEW_LOGIN);
  await renewals("token-1");
});

test("a held lease that cannot be extended releases its token when it expires", async (t) => {
  const blocks = variable("DB", certificate(1)) + exec("never");
  const { reload, renewals } = await agentWith(t, blocks);
  await reload(blocks, NEW_LOGIN);
  await renewals("token-2");
  assert.ok(!(await renewals("token-2")).includes("token-1"));
});
