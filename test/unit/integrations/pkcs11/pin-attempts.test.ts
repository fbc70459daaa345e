import assert from "node:assert/strict";
import { test } from "node:test";
import { PinAttempts } from "#integrations/pkcs11/pin-attempts.ts";
import { LibraryError, TokenError } from "#integrations/pkcs11/token-work.ts";
import { utf8 } from "#lib/base/bytes.ts";

function aToken() {
  const clock = { ms: 0 };
  const sent: string[] = [];
  const attempts = new PinAttempts(() => clock.ms);
  const logIn = (pin: string): Promise<string> =>
    attempts
      .run({ token: { label: "coffer" }, pin: utf8(pin) }, async () => {
        sent.push(pin);
        if (pin === "hangs") throw new LibraryError("timed out");
        if (pin !== "right") throw new TokenError("PIN refused", "wrong PIN");
        return "ok";
      })
      .catch((error: Error) => error.message);
  return { attempts, clock, sent, logIn, guess: () => Promise.all(["1", "2", "3", "4", "5"].map(logIn)) };
}

test("only three wrong PINs an hour reach the token, even concurrently", async () => {
  const { clock, sent, logIn, guess } = aToken();
  assert.match((await guess())[4] ?? "", /at most 3 wrong PINs are tried in 60 minutes/);
  assert.deepEqual(sent, ["1", "2", "3"]);
  clock.ms = 3_600_000;
  assert.equal(await logIn("right"), "ok");
});

test("guesses do not block a PIN that is in use", async () => {
  const { logIn, guess } = aToken();
  await logIn("right");
  await guess();
  assert.equal(await logIn("right"), "ok");
});

test("an operator's new round allows a new PIN after three old ones", async () => {
  const { attempts, logIn, guess } = aToken();
  await guess();
  attempts.enterRound(1);
  assert.equal(await logIn("right"), "ok");
});

test("a timeout fails the calls that wait behind it, but no later one", async () => {
  const { logIn } = aToken();
  const waiting = await Promise.all(["hangs", "right"].map(logIn));
  assert.deepEqual([...waiting, await logIn("right")], ["timed out", "timed out", "ok"]);
});
