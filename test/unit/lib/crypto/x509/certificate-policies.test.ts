// Policies that CAs demand of the certificates below them, judged by OpenSSL as well.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { trustedChains } from "#lib/crypto/x509/trusted-chain.ts";
import { integer, objectId, sequence } from "#lib/crypto/x509/write-der.ts";
import { BasicConstraintsExtension, Extension, issue, newKeys } from "#test/certificates/test-authority.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { seededRandom } from "#test/seeded-random.ts";

const CHAINS = 40;
const [ANY, RED, BLUE] = ["2.5.29.32.0", "1.3.6.1.4.1.99999.1", "1.3.6.1.4.1.99999.2"];

const policies = (...oids: readonly string[]) =>
  new Extension("2.5.29.32", false, der(sequence(...oids.map((oid) => sequence(objectId(oid))))));
const mapping = (from: string, to: string) =>
  new Extension("2.5.29.33", true, der(sequence(sequence(objectId(from), objectId(to)))));
const requireExplicit = (after: number) =>
  new Extension("2.5.29.36", true, der(sequence(integer(after, 0x80))));
const inhibitMapping = (after: number) =>
  new Extension("2.5.29.36", true, der(sequence(integer(after, 0x81))));
const inhibitAny = (after: number) => new Extension("2.5.29.54", true, der(integer(after)));

function der(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}

const folder = mkdtempSync(join(tmpdir(), "coffer-policies-"));
const keys = await newKeys();

/** @param levels extensions of the CAs below the root, and of the client */
async function judge(levels: readonly (readonly Extension[])[]): Promise<{ own: boolean; openssl: boolean }> {
  let above: { name: string; keys: typeof keys } | undefined;
  const chain: Awaited<ReturnType<typeof issue>>[] = [];
  for (const [at, extensions] of [[], ...levels].entries()) {
    const name = `CN=level ${at}`;
    const isCa = at < levels.length;
    const constraint = isCa ? [new BasicConstraintsExtension(true, undefined, true)] : [];
    chain.push(await issue({ subject: name, keys, extensions: [...constraint, ...extensions] }, above));
    above = { name, keys };
  }
  const read = (one: { der: Uint8Array } | undefined) =>
    (one && readCertificate(one.der)) ?? assert.fail("the certificate cannot be read");
  const [root, ...below] = chain;
  const client = below.at(-1);
  const intermediates = below.slice(0, -1);
  const search = {
    client: read(client),
    trusted: [read(root)],
    intermediates: intermediates.map(read),
    nowMs: START_MS,
  };
  const files = {
    root: root?.pem,
    between: intermediates.map(({ pem }) => pem).join("\n"),
    client: client?.pem,
  };
  for (const [name, pem = ""] of Object.entries(files)) writeFileSync(join(folder, name), pem);
  const between = intermediates.length > 0 ? ["-untrusted", "between"] : [];
  const options = [
    "-attime",
    String(START_MS / 1000),
    "-policy_check",
    "-policy",
    ANY,
    "-CAfile",
    "root",
    ...between,
  ];
  const { status } = spawnSync("openssl", ["verify", ...options, "client"], { cwd: folder });

  return { own: !(await trustedChains(search).next()).done, openssl: status === 0 };
}

test("a CA below which certificates must have a policy is understood", async () => {
  const demanding = [policies(RED), requireExplicit(0), inhibitAny(0)];
  assert.deepEqual(await judge([demanding, [policies(RED)]]), { own: true, openssl: true });
  assert.deepEqual(await judge([demanding, [policies(BLUE)]]), { own: false, openssl: false });
  assert.deepEqual(await judge([demanding, [policies(ANY)]]), { own: false, openssl: false });
  assert.deepEqual(await judge([demanding, []]), { own: false, openssl: false });
  assert.deepEqual(await judge([[policies(RED), mapping(RED, BLUE), requireExplicit(0)], [policies(BLUE)]]), {
    own: true,
    openssl: true,
  });
});

test("chains with any policies are judged as OpenSSL does", async () => {
  const random = seededRandom(5280);
  const one = <T>(...items: readonly T[]): T => items[random.below(items.length)] as T;
  let accepted = 0;
  for (let count = 0; count < CHAINS; count++) {
    const levels = Array.from({ length: 1 + random.below(3) }, () => [
      ...one([], [policies(RED)], [policies(RED, BLUE)], [policies(ANY)], [policies(ANY, BLUE)]),
      ...one([], [], [mapping(RED, BLUE)], [mapping(BLUE, RED)]),
      ...one([], [requireExplicit(0)], [requireExplicit(1)], [inhibitMapping(0)]),
      ...one([], [], [inhibitAny(0)], [inhibitAny(1)]),
    ]);
    const client = one([], [policies(RED)], [policies(BLUE)], [policies(ANY)]);
    const { own, openssl } = await judge([...levels, client]);
    assert.equal(own, openssl, `chain ${count}`);
    if (own) accepted++;
  }
  assert.ok(accepted > CHAINS / 10 && accepted < CHAINS, `${accepted} were accepted`);
});

test.after(() => rmSync(folder, { recursive: true }));
