import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { test } from "node:test";
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from "node:zlib";
import { searchableBody } from "#apps/broker/content-encoding.ts";
import { ResponseCleaner } from "#apps/broker/credentials/response-cleaner.ts";
import { BrokerLab, type LabResponse } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";

const TEXT = "a stored line\n".repeat(5000);
/** About 3 MiB that do not compress. */
const NOISE = Buffer.concat(Array.from({ length: 50_000 }, (_, at) => hash("sha512", String(at), "buffer")));

async function download(encoding: string, stored: Buffer, sent = {}): Promise<LabResponse> {
  const headers = {
    "content-encoding": encoding,
    "content-length": stored.length,
  };
  await using lab = await BrokerLab.start({
    api: (_, outgoing) => void outgoing.writeHead(200, headers).end(stored),
  });
  return await lab.request({ headers: { authorization: `Bearer ${PLACEHOLDER}`, ...sent } });
}

for (const [name, encoding, compress] of [
  ["gzip", "gzip", gzipSync],
  ["gzip uploaded in chunks", "gzip, aws-chunked", gzipSync],
  ["deflate", "deflate", deflateSync],
  ["raw deflate", "deflate", deflateRawSync],
  ["Brotli", "br", brotliCompressSync],
  ["Zstandard", "zstd", zstdCompressSync],
  ["a character set", "UTF-8", (text: string) => Buffer.from(text)],
  ["no name", "", (text: string) => Buffer.from(text)],
] as const) {
  test(`an object stored with ${name} arrives unchanged`, async () => {
    const { bytes, headers } = await download(encoding, compress(TEXT));
    assert.deepEqual([bytes, headers["content-encoding"]], [compress(TEXT), encoding]);
  });

  test(`a credential in an object stored with ${name} is redacted`, async () => {
    assert.equal((await download(encoding, compress(TEXT + SECRET))).text, TEXT + PLACEHOLDER);
  });
}

test("an empty compressed object arrives", async () => {
  assert.equal((await download("gzip", Buffer.alloc(0))).status, 200);
});

test("a large compressed object arrives unchanged", async () => {
  const stored = gzipSync(NOISE);
  assert.ok((await download("gzip", stored)).bytes.equals(stored));
});

test("a credential late in a large compressed object aborts the download", async () => {
  await assert.rejects(
    download("gzip", gzipSync(Buffer.concat([NOISE, Buffer.from(SECRET)]))),
    /aborted|ECONNRESET|hang up/,
  );
});

test("a body that cannot be searched is not passed on", async () => {
  const damaged = gzipSync(SECRET).fill(0, gzipSync(SECRET).length - 8);
  for (const [encoding, stored] of [
    ["gzip", damaged],
    ["gzip, gzip", gzipSync(gzipSync(SECRET))],
    ["compress", Buffer.from(TEXT)],
  ] as const)
    assert.equal((await download(encoding, stored)).status, 502, encoding);
});

test("a credential in a second compressed frame is not passed on", async () => {
  for (const [encoding, compress] of [
    ["gzip", gzipSync],
    ["zstd", zstdCompressSync],
    ["deflate", deflateSync],
  ] as const) {
    const hidden = compress(SECRET.repeat(50));
    const { bytes } = await download(encoding, Buffer.concat([compress(TEXT), hidden]));
    assert.ok(!bytes.includes(hidden.subarray(0, 12)) && !bytes.includes(SECRET), encoding);
  }
});

const UPGRADE = { connection: "Upgrade", upgrade: "websocket" };

test("the response to a rejected WebSocket upgrade is searched like any other", async () => {
  const { text, headers } = await download("gzip", gzipSync(SECRET), UPGRADE);
  assert.deepEqual([text, headers["content-encoding"]], [PLACEHOLDER, undefined]);
  assert.equal((await download("compress", Buffer.from(TEXT), UPGRADE)).status, 502);
});

test("the response to a rejected WebSocket upgrade is limited, also after decompression", async () => {
  for (const [encoding, stored] of [
    ["", NOISE],
    ["gzip", gzipSync(SECRET + TEXT.repeat(50))],
  ] as const) {
    const { status, text } = await download(encoding, stored, UPGRADE);
    assert.equal(status, 502);
    assert.match(text, /exceeds 1 MiB/);
  }
});

test("gRPC asks for uncompressed messages, and compressed ones are not passed on", async () => {
  await using lab = await BrokerLab.start({
    api({ headers, url = "" }, outgoing) {
      const [, name = "", value = ""] = url.split("/");
      outgoing.writeHead(200, { [name]: value }).end(String(headers["grpc-accept-encoding"]));
    },
  });
  const headers = {
    authorization: `Bearer ${PLACEHOLDER}`,
    "content-type": "application/grpc",
    "grpc-accept-encoding": "gzip",
  };
  const call = (path: string) => lab.request({ method: "POST", path, headers, body: "x" });
  assert.equal((await call("/grpc-encoding/identity")).text, "identity");
  for (const path of ["/grpc-encoding/gzip", "/connect-content-encoding/gzip"])
    assert.match(String((await call(path)).headers["grpc-message"]), /^Coffer broker: .*cannot redact/);
});

test("an object with an unknown encoding arrives if only a signature was sent", async () => {
  await using lab = await BrokerLab.start({
    api: (_, outgoing) => void outgoing.writeHead(200, { "content-encoding": "snappy" }).end("stored"),
    service: { place: "aws" },
  });
  const scope = `${PLACEHOLDER}/20270101/us-east-1/s3/aws4_request`;
  const headers = { authorization: `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host, Signature=0` };
  const key = { accessKeyId: "AKIA1", secretAccessKey: SECRET, sessionToken: undefined };
  lab.cluster.credentials.set("github", key);
  assert.equal((await lab.request({ headers })).text, "stored");
  lab.cluster.credentials.set("github", { ...key, sessionToken: "session" });
  assert.equal((await lab.request({ headers })).status, 502);
});

test("a response that expands beyond the limit is rejected", async () => {
  // A Zstandard frame of run-length blocks, 128 KiB each.
  const { status, text } = await download(
    "zstd",
    Buffer.from(`28b52ffd0038${"02001000".repeat(250_000)}`, "hex"),
  );
  assert.equal(status, 502);
  assert.match(text, /limit of 64 MiB plus 1100 times/);
});

test("the search stops when the request is canceled", async () => {
  const stored = gzipSync(TEXT);
  const headers = { "content-encoding": "gzip", "content-length": String(stored.length) };
  const response = { status: 200, headers, body: Readable.from([stored]) };
  const leaving = new AbortController();
  const cleaner = new ResponseCleaner([]);
  let searched = 0;
  cleaner.finder = () => () => {
    searched++;
    leaving.abort();
    return false;
  };
  await assert.rejects(searchableBody(response as never, cleaner, leaving.signal));
  assert.equal(searched, 1);
});
