// Ways from a client's certificate to a trusted one, as RFC 5280 §6 judges them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { trustedChains } from "#lib/crypto/x509/trusted-chain.ts";
import { BasicConstraintsExtension, type Issued, issue, newKeys } from "#test/certificates/test-authority.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";

interface Ca {
  readonly name: string;
  readonly keys: Issued["keys"];
  readonly der: Uint8Array;
}

/** @param most how many CAs may follow */
async function makeCa(name: string, most: number, above?: Ca): Promise<Ca> {
  const keys = await newKeys();
  const extensions = [new BasicConstraintsExtension(true, most, true)];
  const { der } = await issue({ subject: name, keys, extensions }, above);
  return { name, keys, der };
}

const read = (der: Uint8Array) => readCertificate(der) ?? assert.fail("the certificate cannot be read");

async function isTrusted(root: Ca, below: readonly Ca[]): Promise<boolean> {
  const { der } = await issue({}, below.at(-1) ?? root);
  const intermediates = below.map((ca) => read(ca.der));
  const chains = trustedChains({
    client: read(der),
    trusted: [read(root.der)],
    intermediates,
    nowMs: START_MS,
  });
  return !(await chains.next()).done;
}

test("a CA that has issued itself a new certificate does not use up the length of the path", async () => {
  const root = await makeCa("CN=root", 2);
  const first = await makeCa("CN=a", 1, root);
  const renewed = await makeCa("CN=a", 1, first);
  const last = await makeCa("CN=b", 0, renewed);
  assert.equal(await isTrusted(root, [first, renewed, last]), true);
  const other = await makeCa("CN=c", 1, first);
  assert.equal(await isTrusted(root, [first, other, await makeCa("CN=b", 0, other)]), false);
});

test("the key of a CA that no trusted CA has signed is never used", async (t) => {
  const root = await makeCa("CN=root", 1);
  const forged = await makeCa("CN=a", 0, await makeCa("CN=root", 1));
  const client = read((await issue({}, forged)).der);
  const verify = t.mock.method(client.native, "verify");
  const search = { client, trusted: [read(root.der)], intermediates: [read(forged.der)], nowMs: START_MS };
  assert.deepEqual([(await Array.fromAsync(trustedChains(search))).length, verify.mock.callCount()], [0, 0]);
});

test("pauses before each signature check", async (t) => {
  const [first, second] = [await makeCa("CN=root", 1), await makeCa("CN=root", 1)];
  const client = read((await issue({}, second)).der);
  const pause = t.mock.fn((): undefined => undefined);
  const trusted = [read(first.der), read(second.der)];
  await Array.fromAsync(trustedChains({ client, trusted, intermediates: [], nowMs: START_MS, pause }));
  assert.equal(pause.mock.callCount(), 2);
});
