import assert from "node:assert/strict";
import { test } from "node:test";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { PasswordMaker } from "#sdk/framework/passwords/password-maker.ts";
import {
  DEFAULT_PASSWORD_POLICY,
  type PasswordPolicy,
  parsePasswordPolicy,
} from "#sdk/framework/passwords/password-policy.ts";

const rule = (charset: string, minimum: number) => ({ characters: [...charset], minimum });
const passwords = (policy: PasswordPolicy, count: number) => {
  const maker = new PasswordMaker(policy);
  return Array.from({ length: count }, () => maker.make(secureRandom));
};

test("every password that the rules allow is equally likely, also where rules share characters", () => {
  const policy = { length: 4, rules: [rule("ab", 1), rule("bc", 2), rule("d", 0)] };
  const allowed = new Map<string, number>();
  for (const a of "abcd")
    for (const b of "abcd")
      for (const c of "abcd")
        for (const d of "abcd") {
          const text = a + b + c + d;
          if (/[ab]/.test(text) && /[bc].*[bc]/.test(text)) allowed.set(text, 0);
        }
  const draws = 40 * allowed.size;
  for (const password of passwords(policy, draws)) {
    const seen = allowed.get(password);
    assert.notEqual(seen, undefined, `${password} breaks a rule`);
    allowed.set(password, (seen ?? 0) + 1);
  }
  // Pearson's test. Its value has this mean and deviation; ten deviations never happen by chance.
  const freedom = allowed.size - 1;
  const distance = [...allowed.values()].reduce((sum, seen) => sum + (seen - 40) ** 2 / 40, 0);
  assert.ok(distance < freedom + 10 * Math.sqrt(2 * freedom), `${distance} at ${freedom}`);
});

test("rare characters are no hurdle", () => {
  const letters = "abcdefghijklmnopqrstuvwxyz";
  const [password = ""] = passwords({ length: 100, rules: [rule(letters, 1), rule("7", 99)] }, 1);
  assert.match(password, /^7*[a-z]7*$/);
  assert.equal(password.length, 100);
});

test("passwords without a policy have 20 characters that need no escape", () => {
  for (const password of passwords(DEFAULT_PASSWORD_POLICY, 200)) {
    assert.match(password, /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)(?=.*-)[a-zA-Z\d-]{20}$/);
  }
});

test("a stored policy of an earlier release may have keys without a meaning", () => {
  const text = 'length = 9 rule "charset" { charset = "ab" min_chars = 3 }';
  assert.match(new PasswordMaker(parsePasswordPolicy(text)).make(secureRandom), /^[ab]{9}$/);
});

test("a policy can demand each of 100 characters", () => {
  const characters = Array.from({ length: 100 }, (_, at) => String.fromCharCode(0x4e00 + at));
  const [password = ""] = passwords({ length: 100, rules: characters.map((one) => rule(one, 1)) }, 1);
  assert.deepEqual([...password].sort(), characters);
});

test("rules that overlap in thousands of ways are rejected", () => {
  const characters = Array.from({ length: 8192 }, (_, at) => String.fromCharCode(0x4e00 + at));
  const rules = Array.from({ length: 13 }, (_, bit) =>
    rule(characters.filter((_, at) => at & (1 << bit)).join(""), 1),
  );
  assert.throws(() => new PasswordMaker({ length: 100, rules }), /too many rules with the same characters/);
});
