import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { hashBcrypt, isBcryptPassword } from "#lib/crypto/bcrypt.ts";
import { bcryptCostOf } from "#lib/crypto/bcrypt-form.ts";

const isRight = (password: string, hash: string) => isBcryptPassword(utf8(password), hash);

// Made by crypt(3) of libxcrypt.
const vectors: [string, string][] = [
  ["", "$2b$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m"],
  ["U*U", "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"],
  ["password", "$2a$06$zVHmKQtGGQob.b/Nc7l9NOsGzClXhteKB5zu9miu1MFbIWu4B//ea"],
  ["x".repeat(72), "$2y$04$......................SZFhVdUK5wGKY4lx/QrgUMHG0XsWjbi"],
  ["ключ", "$2b$04$N9qo8uLOickgx2ZMRZoMyeWHPgl5tAVG.bE.ZSGTbgrmNO1gi/uHm"],
  ["correct horse battery staple", "$2a$08$R9h/cIPz0gi.URNNX3kh2Otm2EaLryQ1jDsQYSICkC1SydKFGkugG"],
];
for (const [password, hash] of vectors) {
  test(`${JSON.stringify(password).slice(0, 24)} has the hash ${hash.slice(0, 12)}…`, () => {
    assert.equal(isRight(password, hash), true);
    assert.equal(isRight(`${password}!`.slice(-72), hash), false);
    const last = hash.at(-1) === "." ? "C" : ".";
    assert.equal(isRight(password, `${hash.slice(0, -2)}${last}${hash.at(-1)}`), false);
  });
}

test("input that bcrypt would silently truncate is rejected: over 72 bytes, and zero bytes", () => {
  const [, hash = ""] = vectors.find(([password]) => password.length === 72) ?? [];
  assert.equal(isRight("x".repeat(72), hash), true);
  assert.equal(isRight("x".repeat(73), hash), false);
  const [, empty = ""] = vectors.find(([password]) => password === "") ?? [];
  assert.equal(isRight("\u0000", empty), false);
  assert.equal(isRight("\u0000more", empty), false);
});

const rejected = [
  "$2x$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW",
  "$2$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW",
  "$2b$03$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW",
  "$2b$15$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW",
  "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOe",
  "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOe+",
  "",
];
for (const text of rejected) {
  test(`${JSON.stringify(text.slice(0, 20))} is no hash to import`, () =>
    assert.equal(bcryptCostOf(text), undefined));
}

test("a new hash has a salt of its own, and none is made of a password that would be cut off", () => {
  const hashes = [hashBcrypt(utf8("pass"), 4), hashBcrypt(utf8("pass"), 4)];
  assert.notEqual(hashes[0], hashes[1]);
  for (const hash of hashes) assert.equal(isRight("pass", hash ?? ""), true);
  assert.equal(hashBcrypt(utf8("x".repeat(73)), 4), undefined);
});
