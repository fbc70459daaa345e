// Tokens give a seal access to its peer: they are renewed, replaced and read again, on a clock that the test moves.
import assert from "node:assert/strict";
import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import { PeerSession } from "#seals/transit/peer-session.ts";
import type { PeerLogin } from "#seals/transit/transit-login.ts";
import type { TransitSettings } from "#seals/transit/transit-settings.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";
import { FakeTransitPeer } from "#test/fakes/fake-transit-peer.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-peer-session-"));
after(() => rmSync(folder, { recursive: true }));

const value = (text: string): SecretLocation => ({ kind: "value", secret: Secret.ofText(text) });
const file = (name: string, text: string): SecretLocation & { path: string } => {
  const path = join(folder, name);
  // Renamed over the old file, as template renderers do.
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
  return { kind: "file", path };
};

class Stage implements AsyncDisposable {
  readonly clock = new TestClock();
  readonly logger = new RecordingLogger();
  readonly peer: FakeTransitPeer;
  readonly session: PeerSession;
  readonly settings: TransitSettings;

  private constructor(peer: FakeTransitPeer, login: PeerLogin, renewsToken: boolean) {
    this.peer = peer;
    this.settings = {
      address: peer.address,
      namespace: undefined,
      mountPath: "transit",
      keyName: "autounseal",
      login,
      renewsToken,
      tls: {},
    };
    this.session = new PeerSession(this.settings, {
      clock: this.clock,
      pause: this.clock.pause,
      logger: this.logger,
    });
  }

  static async open(login: PeerLogin, renewsToken = true): Promise<Stage> {
    return new Stage(await FakeTransitPeer.start(), login, renewsToken);
  }

  encrypt(): Promise<Uint8Array> {
    return this.session.send("transit/encrypt/autounseal", utf8('{"plaintext":"AAAA"}'));
  }

  /** Second by second, until `isDone`. None passes while the session waits for its peer, however long that takes on this machine. */
  async passUntil(isDone: () => boolean, seconds = 200): Promise<void> {
    const giveUpAt = Date.now() + 60_000;
    for (let passed = 0; !isDone();) {
      if (this.clock.isAwaited && passed++ < seconds) this.clock.advanceSeconds(1);
      for (let turn = 0; turn < 5; turn++) await setImmediate();
      assert.ok(Date.now() < giveUpAt, "it never came to pass");
    }
  }

  pass(seconds: number): Promise<void> {
    const untilMs = this.clock.monotonicMs() + seconds * 1000;
    return this.passUntil(() => this.clock.monotonicMs() >= untilMs);
  }

  said(pattern: RegExp): boolean {
    return this.logger.lines.some(({ message }) => pattern.test(message));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.session.close();
    await this.peer[Symbol.asyncDispose]();
  }
}

test("a token's life is looked up and it is renewed at half of it", async () => {
  await using stage = await Stage.open({ method: "token", token: value("periodic-token") });
  stage.peer.tokens.set("periodic-token", { ttl: 100, renewable: true });
  await stage.encrypt();
  assert.equal(stage.session.tokenTtlSeconds, undefined);
  await stage.passUntil(() => stage.session.tokenTtlSeconds !== undefined);
  assert.equal(stage.session.tokenTtlSeconds, 100);
  stage.clock.advanceSeconds(49);
  assert.equal(stage.peer.renewals, 0);
  await stage.passUntil(() => stage.peer.renewals === 1);
  await stage.passUntil(() => (stage.session.tokenTtlSeconds ?? 0) > 90);
});

test("a token that cannot look itself up is renewed", async () => {
  await using stage = await Stage.open({ method: "token", token: value("narrow-token") });
  stage.peer.tokens.set("narrow-token", { ttl: 100, renewable: true, isLookupDenied: true });
  await stage.encrypt();
  await stage.passUntil(() => stage.peer.renewals === 2 || stage.said(/replace it/));
  assert.equal(stage.peer.renewals, 2);
});

test("renewing is left to others where that is configured", async () => {
  await using stage = await Stage.open({ method: "token", token: value("periodic-token") }, false);
  stage.peer.tokens.set("periodic-token", { ttl: 10, renewable: true });
  await stage.encrypt();
  await stage.passUntil(() => stage.session.tokenTtlSeconds !== undefined);
  await stage.pass(50);
  assert.equal(stage.peer.renewals, 0);
});

test("an expiring token that cannot be renewed causes a warning with its remaining TTL", async () => {
  await using stage = await Stage.open({ method: "token", token: value("ending-token") });
  stage.peer.tokens.set("ending-token", { ttl: 60, renewable: false });
  await stage.encrypt();
  await stage.passUntil(() => stage.said(/is not renewable/));
  assert.equal(
    stage.logger.lines.find(({ message }) => /is not renewable/.test(message))?.fields.ttl_seconds,
    60,
  );
});

test("a token file that changes is read again, without a call that fails in between", async () => {
  await using stage = await Stage.open({ method: "token", token: file("token", "first-token\n") });
  stage.peer.tokens.set("first-token", { ttl: 0, renewable: false });
  stage.peer.tokens.set("second-token", { ttl: 0, renewable: false });
  await stage.encrypt();
  file("token", "  second-token  \r\n");
  await stage.passUntil(() => stage.said(/reloading them/));
  stage.peer.tokens.delete("first-token");
  await stage.encrypt();
});

test("a token file that is out of reach for a while is read again when it is there again", async () => {
  const place = file("away", "first-token");
  await using stage = await Stage.open({ method: "token", token: place });
  stage.peer.tokens.set("second-token", { ttl: 0, renewable: false });
  rmSync(place.path);
  // Like a directory that may not be entered, but for root as well.
  symlinkSync(place.path, place.path);
  await stage.passUntil(() => stage.said(/reloading them/));
  file("away", "second-token");
  await stage.encrypt();
});

test("a token that the peer rejects is read from its file once more before the call fails", async () => {
  await using stage = await Stage.open({ method: "token", token: file("replaced", "old-token") });
  stage.peer.tokens.set("old-token", { ttl: 0, renewable: false });
  await stage.encrypt();
  stage.peer.tokens.clear();
  await assert.rejects(stage.encrypt(), /permission denied/);
  stage.peer.tokens.set("new-token", { ttl: 0, renewable: false });
  file("replaced", "new-token");
  await stage.encrypt();
});

test("a reload takes another token", async () => {
  await using stage = await Stage.open({ method: "token", token: value("wrong-token") });
  await assert.rejects(stage.encrypt(), /permission denied/);
  stage.peer.tokens.set("right-token", { ttl: 0, renewable: false });
  stage.session.reload({ ...stage.settings, login: { method: "token", token: value("right-token") } });
  await stage.encrypt();
});

const appRole = (secretId: SecretLocation): PeerLogin => ({
  method: "approle",
  mountPath: "roles/nodes",
  roleId: value("unsealer"),
  secretId,
});

for (const [step, login] of [
  ["request", { method: "token", token: value("canary-of-the-token-for-the-peer") }],
  ["login", appRole(value("s3cret"))],
] as const) {
  test(`a call succeeds although a reload interrupts its ${step}`, async () => {
    await using stage = await Stage.open(login);
    stage.peer.accounts.set("unsealer", { secret: "s3cret", token: { ttl: 100, renewable: true } });
    stage.peer.fault = "silence";
    const call = stage.encrypt();
    await stage.passUntil(() => stage.peer.requests.length === 1, 0);
    stage.peer.fault = undefined;
    stage.session.reload({ ...stage.settings });
    assert.match(Buffer.from(await call).toString(), /vault:v1:/);
  });
}

test("a call succeeds although the token file changes before the response", async () => {
  await using stage = await Stage.open({ method: "token", token: file("rotated", "first-token") });
  stage.peer.tokens.set("second-token", { ttl: 0, renewable: false });
  stage.peer.fault = "silence";
  const call = stage.encrypt();
  await stage.passUntil(() => stage.peer.requests.length === 1, 0);
  stage.peer.fault = undefined;
  file("rotated", "second-token");
  stage.clock.advanceSeconds(1);
  assert.match(Buffer.from(await call).toString(), /vault:v1:/);
});

test("repeated reloads do not keep a call to a silent peer waiting forever", async () => {
  await using stage = await Stage.open({ method: "token", token: value("any-token") });
  stage.peer.fault = "silence";
  const failed = assert.rejects(stage.encrypt(), /reloaded 10 times/);
  for (let sent = 1; sent <= 10; sent++) {
    await stage.passUntil(() => stage.peer.requests.length === sent, 0);
    stage.session.reload({ ...stage.settings });
  }
  await failed;
});

test("a token lookup that a reload interrupts causes no warning", async () => {
  await using stage = await Stage.open({ method: "token", token: value("periodic-token") });
  stage.peer.tokens.set("periodic-token", { ttl: 100, renewable: true });
  await stage.encrypt();
  stage.peer.fault = "silence";
  await stage.passUntil(() => stage.peer.requests.length === 2);
  stage.session.reload({ ...stage.settings });
  await stage.pass(1);
  assert.equal(stage.said(/could not be renewed/), false);
});

test("an AppRole login sends role and secret id to its mount, once for many callers", async () => {
  await using stage = await Stage.open(appRole(file("secret-id", "s3cret\n")));
  stage.peer.accounts.set("unsealer", { secret: "s3cret", token: { ttl: 100, renewable: true } });
  await Promise.all([stage.encrypt(), stage.encrypt(), stage.encrypt()]);
  assert.equal(stage.peer.logins, 1);
  assert.equal(stage.session.tokenTtlSeconds, 100);
  const [login] = stage.peer.requests.filter(({ url }) => url.includes("login"));
  assert.equal(login?.url, "/v1/auth/roles/nodes/login");
  assert.deepEqual(JSON.parse(login?.body ?? ""), { role_id: "unsealer", secret_id: "s3cret" });
});

test("a userpass login names the user in the path and sends the password alone", async () => {
  const login = {
    method: "userpass",
    mountPath: "userpass",
    username: "node1",
    password: value("pässword"),
  } as const;
  await using stage = await Stage.open(login);
  stage.peer.accounts.set("node1", { secret: "pässword", token: { ttl: 100, renewable: true } });
  await stage.encrypt();
  const [sent] = stage.peer.requests.filter(({ url }) => url.includes("login"));
  assert.equal(sent?.url, "/v1/auth/userpass/login/node1");
  assert.deepEqual(JSON.parse(sent?.body ?? ""), { password: "pässword" });
});

test("a login's token is renewed until renewing gives less than half, then it is replaced by another login", async () => {
  await using stage = await Stage.open(appRole(value("s3cret")));
  stage.peer.accounts.set("unsealer", { secret: "s3cret", token: { ttl: 100, renewable: true } });
  await stage.encrypt();
  await stage.passUntil(() => stage.peer.renewals === 2);
  assert.equal(stage.peer.logins, 1);
  stage.peer.renewedTtl = 30;
  await stage.passUntil(() => stage.peer.logins === 2);
  await stage.encrypt();
  await stage.passUntil(() => (stage.session.tokenTtlSeconds ?? 0) > 90);
});

test("a token in its last second is not mistaken for one that never expires", async () => {
  await using stage = await Stage.open(appRole(value("s3cret")));
  stage.peer.accounts.set("unsealer", { secret: "s3cret", token: { ttl: 100, renewable: true } });
  stage.peer.renewedTtl = 0;
  await stage.encrypt();
  await stage.passUntil(() => stage.peer.logins === 2 || stage.session.tokenTtlSeconds === undefined);
  assert.equal(stage.peer.logins, 2);
});

test("a login's token that the peer has forgotten is replaced within the call", async () => {
  await using stage = await Stage.open(appRole(value("s3cret")));
  stage.peer.accounts.set("unsealer", { secret: "s3cret", token: { ttl: 100, renewable: true } });
  await stage.encrypt();
  stage.peer.tokens.clear();
  await stage.encrypt();
  assert.equal(stage.peer.logins, 2);
});

test("a secret id that is replaced in its file is used by the next login", async () => {
  await using stage = await Stage.open(appRole(file("rotated-secret-id", "outdated")));
  stage.peer.accounts.set("unsealer", { secret: "current", token: { ttl: 100, renewable: true } });
  await assert.rejects(stage.encrypt(), /invalid credentials/);
  file("rotated-secret-id", "current");
  await stage.encrypt();
});

test("a missing, empty or endless credential file is named", async () => {
  const [empty] = [file("empty", " \n")];
  for (const [path, reason] of [
    [join(folder, "nowhere"), /cannot read the token file .*nowhere \(ENOENT\)/],
    [empty.path, /token file .*empty is empty/],
    ["/dev/zero", /is longer than 16384 bytes/],
  ] as const) {
    await using stage = await Stage.open({ method: "token", token: { kind: "file", path } });
    await assert.rejects(stage.encrypt(), reason);
  }
});

test("renewals that fail are tried again, warned of, and show nothing secret", async () => {
  await using stage = await Stage.open({ method: "token", token: value("canary-of-a-token-that-ends") });
  stage.peer.tokens.set("canary-of-a-token-that-ends", { ttl: 40, renewable: true });
  await stage.encrypt();
  await stage.passUntil(() => stage.session.tokenTtlSeconds !== undefined);
  stage.peer.fault = "error 500";
  await stage.passUntil(() => stage.said(/could not be renewed/));
  stage.peer.fault = undefined;
  await stage.passUntil(() => stage.peer.renewals > 0);
  assert.ok(!JSON.stringify(stage.logger.lines).includes("canary"));
});

test("a long peer outage does not flood the log, and a token that expired meanwhile is reported", async () => {
  await using stage = await Stage.open({ method: "token", token: value("away") });
  stage.peer.tokens.set("away", { ttl: 40, renewable: true });
  await stage.encrypt();
  await stage.passUntil(() => stage.session.tokenTtlSeconds !== undefined);
  stage.peer.fault = "error 500";
  const count = () => stage.logger.lines.filter(({ message }) => /could not be renewed/.test(message)).length;
  await stage.passUntil(() => count() > 0);
  await stage.pass(100);
  assert.equal(count(), 1);
  stage.peer.tokens.clear();
  stage.peer.fault = undefined;
  await stage.passUntil(() => stage.said(/denied the token: replace it/));
});
