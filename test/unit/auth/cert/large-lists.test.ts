// Revocation lists as long as those of public CAs.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { listRecord } from "#auth/cert/revocation-lists.ts";
import { splitSerials } from "#auth/cert/revoked-serials.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { objectId, sequence, TAGS, writeDer } from "#lib/crypto/x509/write-der.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { login, saveRole } from "./cert-stage.ts";

const ENTRIES = 130_000;
const SERIAL_BYTES = 16;
const ENTRY_LIMIT = 1024 * 1024;

/** Of an issuer whom no role knows: such a list is trusted for its address, and its signature is not looked at. */
function listOf(serials: readonly Uint8Array[]): Uint8Array {
  const time = writeDer(TAGS.utcTime, utf8("260101000000Z"));
  const algorithm = sequence(objectId("1.2.840.10045.4.3.2"));
  const entries = serials.map((serial) => sequence(writeDer(TAGS.integer, serial), time));
  const body = sequence(algorithm, sequence(), time, sequence(Buffer.concat(entries)));
  return sequence(body, algorithm, writeDer(TAGS.bitString, Uint8Array.of(0)));
}

test("lists that earlier releases have stored are read", () => {
  const source = { url: "http://ca.example/crl", validUntilMs: 5, fetchedAtMs: 4 };
  const uploaded = listRecord.decode(utf8("cert-revocation-list/1\n10 ff"));
  const fetched = listRecord.decode(utf8(`cert-revocation-list/2\n${JSON.stringify(source)}\n10 ff`));
  assert.deepEqual(uploaded, { serials: new Set(["10", "ff"]) });
  assert.deepEqual(fetched, { serials: new Set(["10", "ff"]), source });
});

test("a list of 130,000 certificates is kept whole, and stored anew only where it has changed", async () => {
  const random = seededRandom(5280);
  const serials = Array.from({ length: ENTRIES }, () => Uint8Array.of(1, ...random.bytes(SERIAL_BYTES - 1)));
  const root = await TestAuthority.root();
  const [first = new Uint8Array(), last = new Uint8Array()] = [serials[0], random.bytes(3).fill(7)];
  const [gone, later, good] = [
    await root.issue({ serialNumber: first.toHex() }),
    await root.issue({ serialNumber: last.toHex() }),
    await root.issue(),
  ];
  let list = listOf(serials);
  const server = createServer((_incoming, outgoing) => outgoing.end(list)).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const mounts = [{ path: "auth/cert/", type: "cert" }];
  const core = await aCore({ engines: [certEngine], mounts, egress: () => connectOnlyTo([url]) });
  await saveRole(core, "web", { certificate: root.own.pem });
  const statuses = async () => {
    const responses = [await login(core, [gone]), await login(core, [later]), await login(core, [good])];
    return responses.map(({ status }) => status);
  };
  const parts = async () =>
    (await core.store.keys({ prefix: "", limit: 1000 })).filter((key) => key.includes("/revoked/own/"));

  const { status, errors } = await core.post("auth/cert/crls/own", { url });
  assert.equal(status, 204, errors.join());
  assert.deepEqual(await statuses(), [400, 200, 200]);
  const before = await parts();
  for (const key of before) assert.ok((core.store.getRaw(key)?.length ?? 0) < ENTRY_LIMIT / 8, key);

  list = listOf([...serials, last]);
  core.clock.advanceSeconds(3601);
  core.startLeaderTasks();
  await core.until(() => before.some((key) => !core.store.getRaw(key)), "the new list is stored");
  await core.stopLeaderTasks();
  assert.deepEqual(await statuses(), [400, 400, 200]);
  const after = await parts();
  assert.equal(after.length, before.length);
  assert.equal(after.filter((key) => !before.includes(key)).length, 1);

  assert.equal((await core.delete("auth/cert/crls/own")).status, 204);
  assert.deepEqual([await parts(), await statuses()], [[], [200, 200, 200]]);
  server.closeAllConnections();
  server.close();
});

function copiesOfLongSerial(count: number): ReturnType<typeof splitSerials> {
  return splitSerials([{ serials: () => Array<Uint8Array>(count).fill(new Uint8Array(128)) }]);
}

test("limits the padded size of all serial numbers", () =>
  assert.rejects(copiesOfLongSerial(700_000), /exceed 80 MiB/));

test("limits repeated serial numbers", () => assert.rejects(copiesOfLongSerial(10_000), /repeated serial/));

test("a full disk stores no part of a new list", async (t) => {
  const random = seededRandom(149);
  const list = listOf(
    Array.from({ length: 60_000 }, () => Uint8Array.of(1, ...random.bytes(SERIAL_BYTES - 1))),
  );
  const core = await aCore({ engines: [certEngine], mounts: [{ path: "auth/cert/", type: "cert" }] });
  const upload = async () => (await core.post("auth/cert/crls/new", { crl: list.toBase64() })).status;
  const parts = t.mock.method(core.thread.transactor, "run");
  const { space } = core.thread;
  core.thread.space = { level: "reserved", fullDisk: "the disk" };
  assert.deepEqual([await upload(), parts.mock.callCount()], [423, 0]);
  core.thread.space = space;
  assert.equal(await upload(), 204);
  assert.ok(parts.mock.callCount() > 0);
});
