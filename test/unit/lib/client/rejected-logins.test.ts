import assert from "node:assert/strict";
import { test } from "node:test";
import { LoginFailures } from "#core/lockout/login-failures.ts";
import { type Login, RejectedLogins } from "#lib/client/rejected-logins.ts";
import { ApiError } from "#lib/client/response.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";

const LOGIN = { path: "auth/approle/login", body: { secret_id: "outdated" } };

async function reject(reason = "invalid role or secret ID", status = 400): Promise<never> {
  throw new ApiError({
    method: "PUT",
    url: "",
    status,
    errors: [reason],
    warnings: [],
    rawBody: undefined,
    data: undefined,
  });
}

test("three clients that start minutes apart keep retrying for hours without a lockout", async () => {
  const clock = new TestClock();
  const failures = new LoginFailures(() => clock.monotonicMs());
  const rule = { threshold: 5, durationMs: 900_000, counterResetMs: 900_000 };
  const verdicts: string[] = [];
  const send = () => {
    verdicts.push(failures.failed({ mount: "approle", name: "role", rule }));
    return reject();
  };
  const clients: RejectedLogins[] = [];
  for (let minute = 0; minute < 180; minute++) {
    if ([0, 7, 13].includes(minute)) clients.push(new RejectedLogins(clock, "after-missing-mount"));
    for (const client of clients) await assert.rejects(client.attempt(LOGIN, send), /invalid role/);
    clock.advanceSeconds(60);
  }
  assert.ok(verdicts.length > 20);
  assert.deepEqual(new Set(verdicts), new Set(["counted"]));
});

test("failures that do not count toward a lockout delay no retry", async () => {
  const logins = new RejectedLogins();
  await assert.rejects(logins.attempt(LOGIN, () => reject("ldap operation failed")));
  await assert.rejects(logins.attempt(LOGIN, () => reject("permission denied", 403)));
  assert.equal(await logins.attempt(LOGIN, async () => "token"), "token");
});

for (const earlyRetry of ["always", "after-missing-mount"] as const) {
  test(`a rejection gets exactly one early retry: ${earlyRetry}`, async (t) => {
    const clock = new TestClock();
    const logins = new RejectedLogins(clock, earlyRetry);
    if (earlyRetry !== "always")
      await assert.rejects(logins.attempt(LOGIN, () => reject("permission denied", 403)));
    const send = t.mock.fn(() => reject());
    for (const sent of [1, 2, 2, 2]) {
      await assert.rejects(logins.attempt(LOGIN, send));
      assert.equal(send.mock.callCount(), sent);
      clock.advanceSeconds(15);
    }
  });
}

for (const { name, withoutSecret, attempts } of [
  {
    name: "a role that Vault does not know is retried",
    withoutSecret: "invalid role or secret ID",
    attempts: 7,
  },
  { name: "a role that may be locked out is not retried", withoutSecret: "missing secret_id", attempts: 1 },
]) {
  test(name, async () => {
    const logins = new RejectedLogins(new TestClock());
    const login = { ...LOGIN, body: { ...LOGIN.body, role_id: "role" } };
    let sent = 0;
    const send = (body: Login["body"]) => {
      if (!("secret_id" in body)) return reject(withoutSecret);
      sent++;
      return reject();
    };
    for (let count = 0; count < 7; count++) await assert.rejects(logins.attempt(login, send), /invalid role/);
    assert.equal(sent, attempts);
  });
}
