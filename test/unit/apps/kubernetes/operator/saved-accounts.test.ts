// What the next operator process needs is saved again when that failed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SavedSession, SavedSessions } from "#apps/kubernetes/operator/access/saved-sessions.ts";
import { ServerSession } from "#apps/kubernetes/operator/access/server-sessions.ts";
import { tokenIn } from "#lib/client/login-session.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("accounts that could not be saved are saved with the next sync", async () => {
  await using vault = await FakeVault.start(new FakeSecrets().handle);
  const saved: (SavedSession | undefined)[] = [];
  let isAway = true;
  const sessions: Pick<SavedSessions, "load" | "save"> = {
    load: async () => undefined,
    save: async (_key, session) => {
      if (!isAway) saved.push(session);
      return !isAway;
    },
  };
  const path = "auth/userpass/login/app";
  const access = {
    address: vault.address,
    namespace: undefined,
    headers: [],
    tls: {},
    timeoutMs: undefined,
    key: "k",
    logIn: async (client: VaultClient) => tokenIn(await client.post(path, {}), path),
  };
  using session = new ServerSession(access, sessions as SavedSessions, recordingLogger());
  const cache = await session.cacheFor("uid", 0.5);
  await cache.read({ method: "GET", path: "db/creds/app", query: [], data: undefined });
  await session.save();
  isAway = false;
  await session.save();
  await session.save();
  assert.equal(saved.length, 1);
  assert.equal(saved[0]?.accounts.uid?.[0]?.envelope.leaseId, "db/creds/app/1");
});
