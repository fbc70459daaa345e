// Logins with real password hashes: imported ones, and the work that a login takes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import { PasswordQueue, type PasswordScheme } from "#sdk/framework/password-queue.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { login } from "./userpass-stage.ts";

const noLockout = { threshold: 0, durationSeconds: 0, counterResetSeconds: 0, disabled: true };

function withQueue(scheme?: PasswordScheme, userLockout = noLockout): Promise<TestCore> {
  const slots = SharedSlots.forSlots(1);
  const passwords = new PasswordQueue({ slots, ...(scheme && { scheme }) });
  const engine: AnyEngine = {
    ...userpassEngine,
    open: (context) => userpassEngine.open({ ...context, passwords }),
  };
  const mounts = [{ path: "auth/userpass/", type: "userpass", config: { userLockout } }];
  return aCore({ engines: [engine], mounts });
}

function storedHash(core: TestCore): string {
  const [key = ""] = core.store.allKeys("logical/");
  const stored = core.store.get(key);
  assert.ok(stored);
  const record = new TextDecoder().decode(core.thread.barrier.decrypt(key, stored.value));
  return JSON.parse(record.slice(record.indexOf("\n"))).passwordHash;
}

// The password is "correct horse battery staple".
const BCRYPT = "$2a$08$R9h/cIPz0gi.URNNX3kh2Otm2EaLryQ1jDsQYSICkC1SydKFGkugG";

test("an imported bcrypt hash lets its password in, once, and is then made anew", async () => {
  const core = await withQueue();
  assert.equal((await core.post("auth/userpass/users/bob", { password_hash: BCRYPT })).status, 204);
  assert.equal(storedHash(core), BCRYPT);
  assert.equal((await login(core, "bob", "correct horse battery stable")).status, 400);
  assert.equal(storedHash(core), BCRYPT);
  assert.equal((await login(core, "bob", "correct horse battery staple")).status, 200);
  assert.match(storedHash(core), /^\$argon2id\$/);
  assert.equal((await login(core, "bob", "correct horse battery staple")).status, 200);
  assert.equal((await login(core, "bob", "correct horse battery stable")).status, 400);
});

// A hash, its password, and another password that crypt(3) would accept for it.
const cutShort: [string, string, string][] = [
  ["$2y$04$......................SZFhVdUK5wGKY4lx/QrgUMHG0XsWjbi", "x".repeat(72), `${"x".repeat(72)}y`],
  ["$2b$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m", "", "\u0000more"],
];
for (const [password_hash, short, long] of cutShort) {
  test(`bcrypt would cut ${JSON.stringify(long).slice(-12)} short, so it is no password for its hash`, async () => {
    const core = await withQueue();
    await core.post("auth/userpass/users/bob", { password_hash });
    assert.equal((await login(core, "bob", long)).status, 400);
    // An empty password is never accepted.
    assert.equal((await login(core, "bob", short)).status, short === "" ? 400 : 200);
    await core.post("auth/userpass/users/bob", { password: long });
    assert.equal((await login(core, "bob", long)).status, 200);
    assert.equal((await login(core, "bob", short)).status, 400);
  });
}

test("an imported hash may replace a password, and a password an imported hash", async () => {
  const core = await withQueue();
  await core.post("auth/userpass/users/bob", { password: "pw" });
  await core.post("auth/userpass/users/bob/password", { password_hash: BCRYPT });
  assert.equal((await login(core, "bob", "pw")).status, 400);
  await core.post("auth/userpass/users/bob", { password: "new" });
  assert.equal((await login(core, "bob", "new")).status, 200);
});

/** Counts its calls. The hash is the password itself. */
class CountingScheme implements PasswordScheme {
  hashes = 0;

  async hash(password: Uint8Array): Promise<string> {
    this.hashes++;
    return new TextDecoder().decode(password);
  }

  async isPassword(password: Uint8Array, stored: string): Promise<boolean> {
    return (await this.hash(password)) === stored;
  }

  isCurrent(): boolean {
    return true;
  }
}

test("every failed login costs one hash, whoever it is (CVE-2025-6011, CVE-2025-54999)", async () => {
  const scheme = new CountingScheme();
  const core = await withQueue(scheme);
  for (const name of ["ada", "bob"]) await core.post(`auth/userpass/users/${name}`, { password: "pw" });
  const costs = new Map<string, number>();
  for (let time = 0; time < 500; time++) {
    for (const name of ["ada", "nobody", "BOB", `unknown${time}`]) {
      const before = scheme.hashes;
      assert.equal((await login(core, name, `wrong${time}`)).status, 400);
      const cost = `${scheme.hashes - before}`;
      costs.set(cost, (costs.get(cost) ?? 0) + 1);
    }
  }
  assert.deepEqual([...costs], [["1", 2000]]);
});

test("of many guesses at once only those are looked at that come before the lock", async () => {
  const scheme = new CountingScheme();
  const core = await withQueue(scheme, { ...noLockout, disabled: false });
  await core.post("auth/userpass/users/bob", { password: "pw" });
  for (const name of ["bob", "nobody"]) {
    const before = scheme.hashes;
    const responses = await Promise.all(
      Array.from({ length: 12 }, (_, at) => login(core, name, at === 11 ? "pw" : "wrong")),
    );
    // The next check begins while the last failure is being counted.
    assert.ok(scheme.hashes - before <= 6, `${scheme.hashes - before}`);
    assert.equal(responses.filter(({ status }) => status === 403).length, 7);
  }
});

test("where hashes were imported, a refusal comes no sooner for any kind of user, or for none", async () => {
  const core = await withQueue();
  const cheap = "$2b$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m";
  await core.post("auth/userpass/users/cheap", { password_hash: cheap });
  await core.post("auth/userpass/users/dear", { password_hash: BCRYPT });
  await core.post("auth/userpass/users/own", { password: "pw" });
  const names = ["cheap", "dear", "own", "nobody"];
  const times = await Promise.all(
    names.map(async (name) => {
      const startedMs = performance.now();
      assert.equal((await login(core, name, "wrong")).status, 400);
      return performance.now() - startedMs;
    }),
  );
  assert.ok(Math.min(...times) >= 249, `${times}`);
});

test("a password that meets other writes is hashed once", async () => {
  const scheme = new CountingScheme();
  const core = await withQueue(scheme);
  core.consensus.rejectNext(3, { kind: "conflict", key: "any" });
  assert.equal((await core.post("auth/userpass/users/bob", { password: "pw" })).status, 204);
  assert.equal(scheme.hashes, 1);
  const passwords = Array.from({ length: 10 }, (_, at) => `pw${at}`);
  const changed = passwords.map((password) => core.post("auth/userpass/users/bob/password", { password }));
  for (const { status } of await Promise.all(changed)) assert.equal(status, 204);
  assert.equal(scheme.hashes, 11);
});

test("the password of a login that meets other writes is checked once", async () => {
  const scheme = new CountingScheme();
  const core = await withQueue(scheme);
  await core.post("auth/userpass/users/bob", { password: "pw" });
  core.consensus.rejectNext(3, { kind: "conflict", key: "any" });
  assert.equal((await login(core, "bob")).status, 200);
  // One for the new user, one for the login.
  assert.equal(scheme.hashes, 2);
});

test("200 concurrent logins all wait for their hashes", async () => {
  const core = await withQueue(new CountingScheme());
  await core.post("auth/userpass/users/bob", { password: "pw" });
  const responses = await Promise.all(Array.from({ length: 200 }, () => login(core, "bob")));
  assert.deepEqual(new Set(responses.map(({ status }) => status)), new Set([200]));
});

test("an imported user who has only logged in is not changed by the next import, but a changed one is", async () => {
  const core = await withQueue();
  const imported = { password_hash: BCRYPT, token_policies: ["reader"] };
  await core.post("auth/userpass/users/bob", imported);
  assert.equal((await login(core, "bob", "correct horse battery staple")).status, 200);
  const ofLogin = storedHash(core);
  assert.notEqual(ofLogin, BCRYPT);
  await core.post("auth/userpass/users/bob", imported);
  assert.equal(storedHash(core), ofLogin);
  await core.post("auth/userpass/users/bob/password", { password: "another one" });
  await core.post("auth/userpass/users/bob", imported);
  assert.equal(storedHash(core), BCRYPT);
});
