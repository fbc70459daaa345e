import assert from "node:assert/strict";
import { test } from "node:test";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { done, withRole } from "./pki-stage.ts";

/** A core whose role gives leases. */
async function withLeases(): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const mounts = [
    { path: "sys/", type: "system" },
    { path: "pki/", type: "pki", config: { maxTtlSeconds: 400_000_000 } },
  ];
  const policies = { issue: { "pki/issue/web": ["update"] } } as const;
  const core = await withRole({ generate_lease: true }, { engines: [system, pkiEngine], mounts, policies });
  paths.push(...leasePaths([core.thread.effectServices.leases, core.thread.tokens.leases]));
  return core;
}

const issue = (core: TestCore) => core.post("pki/issue/web", { common_name: "a.example.org", ttl: "240h" });
const revoke = (core: TestCore, leaseId: string) =>
  done(core.anotherThread().post("sys/leases/revoke", { lease_id: leaseId, sync: true }));

test("a certificate with a lease is revoked when the lease is", async () => {
  const core = await withLeases();
  const { body } = await issue(core);
  assert.deepEqual([body.lease_duration, body.renewable], [864_000, false]);
  assert.match(body.lease_id, /^pki\/issue\/web\//);
  assert.equal((await core.list("pki/certs/revoked")).status, 404);
  await revoke(core, body.lease_id);
  assert.deepEqual((await core.list("pki/certs/revoked")).data.keys, [body.data.serial_number]);
});

test("a lease revokes its certificate also when its issuer is gone", async () => {
  const core = await withLeases();
  const { body } = await issue(core);
  await done(core.delete("pki/root"));
  // The lease paths are those of this thread, which learns of changes at its next request.
  assert.equal((await core.get("pki/ca")).status, 204);
  await revoke(core, body.lease_id);
  assert.deepEqual((await core.list("pki/certs/revoked")).data.keys, [body.data.serial_number]);
});

test("a lease that expires just before its certificate does not revoke it", async () => {
  const core = await withLeases();
  const not_after = new Date(core.clock.wallMs() + 60_000).toISOString().replace(/\.\d+/, "");
  core.clock.advanceMs(100);
  const { body } = await core.post("pki/issue/web", { common_name: "a.example.org", not_after });
  core.clock.advanceSeconds(body.lease_duration);
  await revoke(core, body.lease_id);
  assert.ok(core.clock.wallMs() < body.data.expiration * 1000);
  assert.equal((await core.list("pki/certs/revoked")).status, 404);
});

test("a lease that a batch token cuts short revokes its certificate", async () => {
  const core = await withLeases();
  const { auth } = await core.post("auth/token/create", { type: "batch", ttl: "1h", policies: ["issue"] });
  const wanted = { common_name: "a.example.org", ttl: "240h" };
  const { body } = await core.post("pki/issue/web", wanted, auth.client_token);
  core.clock.advanceSeconds(body.lease_duration);
  await revoke(core, body.lease_id);
  assert.deepEqual((await core.list("pki/certs/revoked")).data.keys, [body.data.serial_number]);
});
