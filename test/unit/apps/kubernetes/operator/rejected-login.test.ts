import assert from "node:assert/strict";
import { test } from "node:test";
import type { SavedSessions } from "#apps/kubernetes/operator/access/saved-sessions.ts";
import { loginAt } from "#apps/kubernetes/operator/access/server-access.ts";
import { ServerSessions } from "#apps/kubernetes/operator/access/server-sessions.ts";
import { FakeTransitPeer } from "#test/fakes/fake-transit-peer.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("sessions that share an outdated secret ID send it once, and use a new one at once", async () => {
  await using server = await FakeTransitPeer.start();
  server.accounts.set("role", { secret: "new", token: { ttl: 60, renewable: true } });
  const saved: Partial<SavedSessions> = { load: async () => undefined, [Symbol.dispose]: () => {} };
  using sessions = new ServerSessions(saved as SavedSessions, recordingLogger());
  let secretId = "outdated";
  const logIn = loginAt("approle/login", { role_id: "role" }, { secret_id: async () => secretId });
  const access = {
    address: server.address,
    namespace: undefined,
    headers: [],
    tls: {},
    timeoutMs: undefined,
    logIn,
  };
  const logins = [..."abcdef"].map(
    (key) => sessions.join({ ...access, key }, { uid: key, onChanged() {} }).login,
  );
  for (let round = 0; round < 2; round++)
    await Promise.all(logins.map((login) => assert.rejects(login.client(), /invalid credentials/)));
  assert.equal(server.logins, 1);
  secretId = "new";
  await Promise.all(logins.map((login) => login.client()));
});
