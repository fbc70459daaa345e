import assert from "node:assert/strict";
import { test } from "node:test";
import type { PeerCertificate } from "node:tls";
import { checkServerIdentity } from "#lib/client/tls-settings.ts";

test("a star stands for one label, also before a single one", () => {
  const isFor = (host: string, subjectaltname: string) =>
    checkServerIdentity(host, { subject: {}, subjectaltname } as PeerCertificate) === undefined;
  assert.ok(isFor("vault-0.vault-internal", "DNS:vault-internal, DNS:*.vault-internal"));
  assert.ok(isFor("Vault-0.Vault-Internal.", "DNS:*.vault-internal"));
  assert.ok(isFor("vault-0.vault.svc", "DNS:*.vault.svc"));
  assert.ok(!isFor("vault-internal", "DNS:*.vault-internal"));
  assert.ok(!isFor("a.vault-0.vault-internal", "DNS:*.vault-internal"));
  assert.ok(!isFor("a.other", "DNS:*.vault-internal"));
  assert.ok(!isFor("vault-0.vault-internal", 'DNS:"a, DNS:*.vault-internal"'));
  assert.ok(!isFor("127.0.0.1", "DNS:*.1"));
});
