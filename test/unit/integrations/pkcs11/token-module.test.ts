// The process that holds a PKCS#11 module: what hangs or crashes there costs one call, and a wrong PIN is sent once.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { TokenModule, type TokenModuleOptions } from "#integrations/pkcs11/token-module.ts";
import { TokenError, type TokenFailure } from "#integrations/pkcs11/token-work.ts";
import { utf8 } from "#lib/base/bytes.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-stand-in-"));
const open: TokenModule[] = [];
after(() => {
  for (const module of open) module.close();
  rmSync(folder, { recursive: true, force: true });
});

interface StandIn {
  readonly module: TokenModule;
  find(label: string, pin?: string): Promise<unknown>;
  notes(file: "logins" | "starts"): string[];
  reportFailedLogin(): void;
}

function standIn(options: Partial<TokenModuleOptions> = {}): StandIn {
  const notes = mkdtempSync(join(folder, "notes-"));
  const program = new URL("../../../support/pkcs11/stand-in-process.ts", import.meta.url);
  const module = new TokenModule(notes, { program, environment: process.env, ...options });
  open.push(module);
  return {
    module,
    find: (label, pin = "right") => {
      const access = { token: { label: "stand-in" }, pin: utf8(pin) };
      return module.ask({ access, operation: "find", argument: { label } });
    },
    reportFailedLogin: () => writeFileSync(join(notes, "count-low"), ""),
    notes: (file) => readFileSync(join(notes, file), "utf8").trim().split("\n"),
  };
}

const failsAs = (failure: TokenFailure, message: RegExp) => (error: unknown) => {
  assert.ok(error instanceof TokenError);
  assert.equal(error.failure, failure);
  assert.match(error.message, message);
  return true;
};

test("a module that hangs is killed at the deadline, with those who wait behind it, and begins again", async () => {
  const { find, notes } = standIn({ responseMs: 100 });
  assert.deepEqual(await find("any"), []);
  const waiting = [find("hangs"), find("any")];
  for (const one of waiting) await assert.rejects(one, failsAs("away", /did not respond within 0.1 s/));
  assert.deepEqual(await find("any"), []);
  assert.equal(notes("starts").length, 2);
});

test("a module that crashes costs one call", async () => {
  const { find } = standIn();
  await assert.rejects(find("dies"), failsAs("away", /exited with SIGSEGV/));
  assert.deepEqual(await find("any"), []);
});

test("a token that is gone is looked for in a new session, then in a new process", async () => {
  const { find, notes } = standIn();
  await assert.rejects(find("lost"), failsAs("away", /CKR_DEVICE_REMOVED/));
  assert.deepEqual(notes("logins"), ["right", "right"]);
  assert.deepEqual(await find("any"), []);
  assert.equal(notes("starts").length, 2);
});

test("a wrong PIN is sent once, whatever is tried again, in a new process too", async () => {
  const { find, module, notes } = standIn();
  const rejected = failsAs(
    "PIN refused",
    /the token stand-in rejected the PIN: Coffer does not send it again until the node receives SIGHUP/,
  );
  for (let attempt = 0; attempt < 3; attempt++) await assert.rejects(find("any", "wrong"), rejected);
  module.close();
  await assert.rejects(find("any", "wrong"), rejected);
  assert.deepEqual(notes("logins"), ["wrong"]);
  assert.deepEqual(await find("any"), []);
  // A caller with a wrong PIN cannot use another caller's session.
  await assert.rejects(find("any", "guess"), rejected);
  assert.deepEqual(await find("any"), []);
  assert.deepEqual(notes("logins"), ["wrong", "right", "guess", "right"]);
});

test("a module gets the vendor's variables, but neither the server's nor its malloc", async () => {
  const LD_PRELOAD = "/usr/lib/libjemalloc.so.2";
  const { find, notes } = standIn({
    environment: { ...process.env, VENDOR_CONF: "/etc/vendor", VAULT_TOKEN: "s.root", LD_PRELOAD },
  });
  await find("any");
  const environment = readFileSync(`/proc/${notes("starts")[0]}/environ`, "utf8");
  assert.match(environment, /VENDOR_CONF=/);
  assert.doesNotMatch(environment, /VAULT_TOKEN|LD_PRELOAD/);
});

test("an idle module's process exits, and restarts", async () => {
  const { find, notes } = standIn({ idleMs: 1 });
  await find("any");
  const [pid = ""] = notes("starts");
  while (isAlive(Number(pid))) await new Promise((resolve) => setTimeout(resolve, 5));
  await find("any");
  assert.equal(notes("starts").length, 2);
});

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

test("concurrent requests send a wrong PIN only once", async () => {
  const { find, notes } = standIn();
  await Promise.allSettled([1, 2, 3].map(() => find("any", "wrong")));
  assert.deepEqual(notes("logins"), ["wrong"]);
});

test("an operator's retry sends a rejected PIN exactly once more", async () => {
  const { find, module, notes } = standIn();
  const tryThrice = () => Promise.allSettled([1, 2, 3].map(() => find("any", "wrong")));
  await tryThrice();
  module.retryRejectedPins();
  await tryThrice();
  module.close();
  await tryThrice();
  assert.deepEqual(notes("logins"), ["wrong", "wrong"]);
});

test("a request from before the operator's retry does not cancel it", async () => {
  const { find, module, notes } = standIn();
  const earlier = find("any", "wrong");
  module.retryRejectedPins();
  await assert.rejects(earlier);
  await assert.rejects(find("any", "wrong"));
  assert.deepEqual(notes("logins"), ["wrong", "wrong"]);
});

test("a new process does not retry a rejected PIN while the token reports a failed login", async () => {
  const { find, module, notes, reportFailedLogin } = standIn();
  await assert.rejects(find("any", "wrong"));
  reportFailedLogin();
  module.close();
  module.retryRejectedPins();
  await assert.rejects(find("any", "wrong"));
  assert.deepEqual(notes("logins"), ["wrong"]);
});
