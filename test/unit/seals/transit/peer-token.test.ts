import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { dueStep, lifeOf, logIn, nextLook, type PeerToken } from "#seals/transit/peer-token.ts";

const DAY_MS = 86_400_000;

test("a token is checked at half its lifetime, between a second and a day from now", () => {
  const waits = [
    undefined,
    lifeOf(60, true, 5),
    lifeOf(1, true, 5),
    lifeOf(0, true, 5),
    lifeOf(10 ** 6, true, 5),
  ];
  assert.deepEqual(
    waits.map((life) => nextLook(life, 5) - 5),
    [30_000, 30_000, 1000, DAY_MS, DAY_MS],
  );
});

test("a due token is renewed if that helps, and otherwise replaced or reported", () => {
  for (const [life, mayRenew, ofLogin, configured] of [
    [undefined, true, "replace", "look up"],
    [lifeOf(0, true, 0), true, "nothing", "nothing"],
    [lifeOf(30, true, 0), true, "renew", "renew"],
    [lifeOf(29, true, 0), true, "replace", "renew"],
    [lifeOf(60, false, 0), true, "replace", "warn"],
    [lifeOf(60, true, 0), false, "replace", "look up"],
  ] as const) {
    const stepOf = (isFromLogin: boolean) =>
      dueStep({ life, isFromLogin, firstGrantMs: 60_000 } as PeerToken, mayRenew);
    assert.deepEqual([stepOf(true), stepOf(false)], [ofLogin, configured]);
  }
});

test("a login without a token in its response fails, and no login is sent where none is configured", async () => {
  const roleId = { kind: "value", secret: Secret.ofText("role") };
  const login = { method: "approle", mountPath: "approle", roleId } as Parameters<typeof logIn>[0];
  for (const response of [undefined, { auth: { clientToken: "" } }]) {
    const loggingIn = logIn(login, async (sent) => {
      assert.deepEqual(sent, { path: "auth/approle/login", body: { role_id: "role" } });
      return response as never;
    });
    await assert.rejects(loggingIn, /returned no token/);
  }
  assert.equal((await logIn({ method: "none" }, () => assert.fail("sent"))).secret.reveal().length, 0);
});
