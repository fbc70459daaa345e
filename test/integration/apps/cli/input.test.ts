// Text as users type and save it: the value that they mean arrives, and what cannot be known is said.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { type CommandOptions, type CommandRun, runCommand } from "#test/run-command.ts";

const folder = await mkdtemp(join(tmpdir(), "coffer-input-"));
let vault: FakeVault;
before(async () => {
  vault = await FakeVault.start(() => ({}));
});
after(async () => {
  await vault[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function run(words: readonly string[], options: CommandOptions = {}): Promise<CommandRun> {
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  return await runCommand(words, { ...options, environment });
}

/** The body that a command sent. */
async function sent(words: readonly string[], input?: string | Uint8Array): Promise<Record<string, unknown>> {
  const { code, stderr } = await run(words, input === undefined ? {} : { input });
  assert.deepEqual([code, stderr], [0, ""]);
  return JSON.parse(vault.requests.at(-1)?.body ?? "");
}

const utf16 = (text: string) => Buffer.from(text, "utf16le");

/** The same text as editors, PowerShell and other systems save it. */
function savings(text: string): Map<string, Uint8Array> {
  return new Map([
    ["UTF-8", Buffer.from(text)],
    ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${text}`)],
    ["UTF-16 with a byte order mark", utf16(`\ufeff${text}`)],
    ["UTF-16, big-endian", utf16(`\ufeff${text}`).swap16()],
  ]);
}

test("JSON data and values are read in every encoding that says what it is", async () => {
  for (const [encoding, bytes] of savings('{"user": "web"}')) {
    assert.deepEqual(await sent(["write", "a", "-"], bytes), { user: "web" }, encoding);
    const file = join(folder, "value");
    await writeFile(file, bytes);
    assert.deepEqual(await sent(["write", "a", `@${file}`]), { user: "web" }, encoding);
    assert.deepEqual(await sent(["write", "a", `x=@${file}`]), { x: '{"user": "web"}' }, encoding);
  }
});

test("a policy is stored as it was meant, whatever encoding and line ends its file has", async () => {
  const policy = '# for the web\npath "secret/*" {\n  capabilities = ["read"]\n}\n';
  for (const [encoding, bytes] of savings(policy))
    assert.deepEqual(await sent(["policy", "write", "web", "-"], bytes), { policy }, encoding);
  const oldMac = policy.replaceAll("\n", "\r");
  for (const text of [oldMac, policy.replaceAll("\n", "\r\n")])
    assert.deepEqual(await sent(["policy", "write", "web", "-"], text), { policy });
  for (const [encoding, bytes] of savings(oldMac)) {
    const file = join(folder, "policy.hcl");
    await writeFile(file, bytes);
    assert.equal((await run(["policy", "fmt", file])).code, 0, encoding);
    assert.equal(await readFile(file, "utf8"), policy, encoding);
  }
});

test("a typed password loses the line end that echo adds; other values keep every byte", async () => {
  for (const input of ["hunter2", "hunter2\n", "hunter2\r\n"])
    assert.deepEqual(await sent(["write", "a", "password=-"], input), { password: "hunter2" });
  const file = join(folder, "secret-id");
  await writeFile(file, "5f2c\n");
  assert.deepEqual(await sent(["write", "a", `secret_id=@${file}`]), { secret_id: "5f2c" });
  assert.deepEqual(await sent(["write", "a", "password=-"], " two\nlines\n"), { password: " two\nlines\n" });
  assert.deepEqual(await sent(["write", "a", "certificate=-"], "one\n"), { certificate: "one\n" });
});

test("a value is sent as it was typed; only \\@ stands for an @ that names no file", async () => {
  const data = { p: "\\-Xy7!", q: "\\-", r: "-x", s: "@x", t: "\\\\@" };
  assert.deepEqual(await sent(["write", "a", "p=\\-Xy7!", "q=\\-", "r=-x", "s=\\@x", "t=\\\\@"]), data);
});

test("an empty argument, as an unset variable leaves it, is passed over", async () => {
  assert.deepEqual(await sent(["kv", "put", "secret/a", "", "x=1", ""]), { x: "1" });
});

test("typographic quotes around a value are sent, and warned about without the value", async () => {
  const { code, stderr } = await run(["write", "a", "password=“hunter2”"]);
  assert.equal(code, 0);
  assert.match(stderr, /^WARNING! The value of password is in typographic quotes.*use " instead\.\n$/);
  assert.doesNotMatch(stderr, /hunter2/);
});
