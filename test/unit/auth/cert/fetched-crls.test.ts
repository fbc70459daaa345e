import assert from "node:assert/strict";
import { test } from "node:test";
import { readFetchedCrls } from "#auth/cert/fetched-crls.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { bitString, integer, sequence, writeDer } from "#lib/crypto/x509/write-der.ts";

const TIME = writeDer(0x17, utf8("260101000000Z"));
const LARGE = 200_000;

function crlOf(count: number): string {
  const entry = sequence(integer(7), TIME);
  const entries = sequence(Buffer.alloc(entry.length * count, entry));
  const body = sequence(sequence(), sequence(), TIME, entries);
  return pemOf("X509 CRL", sequence(body, sequence(), bitString(Uint8Array.of(1))));
}

test("reads every CRL of a large PEM file", async () => {
  const file = `Issuer: A\n${crlOf(LARGE)}\n${crlOf(2)}\n`.replaceAll("\n", "\r\n");
  const lists = await readFetchedCrls(utf8(file));
  assert.deepEqual(
    lists.map((list) => [...list.serials()].length),
    [LARGE, 2],
  );
});

test("reads no CRL of a truncated large PEM file", async () =>
  assert.deepEqual(await readFetchedCrls(utf8(`${crlOf(2)}\n${crlOf(LARGE).slice(0, -40)}`)), []));

test("names the limit for a large file in UTF-16", () =>
  assert.rejects(readFetchedCrls(Buffer.from(`\ufeff${crlOf(LARGE)}`, "utf16le")), /larger than 4 MiB/));

function derFileOf(counts: readonly number[], trailer: string): Uint8Array {
  return Buffer.concat([...pemBlocks(counts.map(crlOf).join("\n")).map(({ der }) => der), utf8(trailer)]);
}

test("reads concatenated DER CRLs", async () =>
  assert.equal((await readFetchedCrls(derFileOf([20, 2], "\r\n"))).length, 2));

test("reads no DER CRL that other data follows", async () =>
  assert.deepEqual(await readFetchedCrls(derFileOf([8], crlOf(2))), []));

test("does not copy a large PEM CRL", async () => {
  const file = utf8(crlOf(LARGE));
  const [list] = await readFetchedCrls(file);
  assert.ok(list?.signature.body.buffer === file.buffer);
});

test("reads a block with the label CRL in a large PEM file", async () => {
  const file = `${crlOf(LARGE)}\n${crlOf(2).replaceAll("X509 CRL", "CRL")}`;
  assert.equal((await readFetchedCrls(utf8(file))).length, 2);
});

test("rejects a DER CRL that follows a PEM one", () =>
  assert.rejects(
    readFetchedCrls(Buffer.concat([utf8(crlOf(2)), derFileOf([8], "")])),
    /mixes PEM and binary/,
  ));
