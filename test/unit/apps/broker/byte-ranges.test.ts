import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { type Api, BrokerLab } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";

const FILLER = Array.from({ length: 1000 }, (_, at) => `line ${at}\n`).join("");
const STORED = Buffer.from(FILLER + SECRET + FILLER);
const REDACTED = FILLER + PLACEHOLDER + FILLER;
const SIZE = STORED.length;

/** Like a lenient file server, it accepts any unit, and a range in the query. */
function serving(stored: Buffer, extra = {}, maxBytes = Infinity): Api {
  return ({ headers, url }, outgoing) => {
    const [, from, to] = /(\d*)-(\d*)$/.exec(String(headers["x-ms-range"] ?? headers.range ?? url)) ?? [];
    if (from === undefined) return void outgoing.writeHead(200, extra).end(stored);
    const first = from === "" ? Math.max(0, stored.length - Number(to)) : Number(from);
    const part = stored.subarray(first, from && to ? Number(to) + 1 : undefined).subarray(0, maxBytes);
    const range = `bytes ${first}-${first + part.length - 1}/${stored.length}`;
    outgoing.writeHead(206, { ...extra, "content-range": range, "content-length": part.length }).end(part);
  };
}

const get = (lab: BrokerLab, headers: Record<string, string>, more = {}) =>
  lab.request({ headers: { authorization: `Bearer ${PLACEHOLDER}`, ...headers }, ...more });

for (const [name, method] of [
  ["range", "GET"],
  ["range", "POST"],
  ["x-ms-range", "GET"],
] as const)
  test(`joined ranges contain the placeholder: ${method} with ${name}`, async () => {
    await using lab = await BrokerLab.start({ api: serving(STORED) });
    const at = FILLER.length + 10;
    let joined = "";
    for (const range of [`0-${at}`, `${at + 1}-${at + 1}`, `${at + 2}-`])
      joined += (await get(lab, { [name]: `bytes=${range}` }, { method })).text;
    assert.equal(joined, REDACTED);
  });

test("a range has the requested bytes and headers, and no checksum of other bytes", async () => {
  await using lab = await BrokerLab.start({
    api: serving(STORED, { "x-amz-checksum-crc32": "x", etag: "e" }),
  });
  const inSecret = FILLER.length + 5;
  for (const [range, first, last] of [
    ["0-0", 0, 0],
    ["5000-5009", 5000, 5009],
    [`${SIZE - 3}-9223372036854775807`, SIZE - 3, SIZE - 1],
    [`-${inSecret}`, SIZE - inSecret, SIZE - 1],
    [`-${2 * SIZE}`, 0, SIZE - 1],
  ] as const) {
    const { status, text, headers } = await get(lab, { range: `bytes=${range}` });
    assert.deepEqual(
      [status, text, headers["content-range"], headers["x-amz-checksum-crc32"], headers.etag],
      [206, REDACTED.slice(first, last + 1), `bytes ${first}-${last}/${SIZE}`, undefined, "e"],
    );
  }
});

test("resuming a complete download returns 416", async () => {
  await using lab = await BrokerLab.start({ api: serving(STORED) });
  const { status, headers } = await get(lab, { range: `bytes=${SIZE}-` });
  assert.deepEqual([status, headers["content-range"]], [416, `bytes */${SIZE}`]);
});

test("a range after the end returns the host's error", async () => {
  await using lab = await BrokerLab.start({
    api: (incoming, outgoing) =>
      incoming.headers.range === `bytes=${SIZE}-`
        ? void outgoing.writeHead(416).end(`InvalidRange ${SECRET}`)
        : serving(STORED)(incoming, outgoing),
  });
  const { status, text } = await get(lab, { range: `bytes=${SIZE}-` });
  assert.deepEqual([status, text], [416, `InvalidRange ${PLACEHOLDER}`]);
});

test("a range after the end returns no bytes if the object grows meanwhile", async () => {
  const end = FILLER.length + 5;
  const versions = [STORED.subarray(0, end), STORED];
  await using lab = await BrokerLab.start({
    api: (incoming, outgoing) => serving(versions.shift() ?? STORED)(incoming, outgoing),
  });
  const { status, text } = await get(lab, { range: `bytes=${end}-` });
  assert.deepEqual([status, text], [416, ""]);
});

test("a host that shortens a range does not split the credential", async () => {
  await using lab = await BrokerLab.start({ api: serving(STORED, {}, FILLER.length + 10) });
  const { text, headers } = await get(lab, { range: "bytes=0-" });
  assert.ok(text !== "" && FILLER.startsWith(text));
  assert.equal(headers["content-range"], `bytes 0-${text.length - 1}/${SIZE}`);
});

test("several ranges, or a range with a WebSocket upgrade, return the whole body", async () => {
  await using lab = await BrokerLab.start({ api: serving(STORED) });
  for (const headers of [
    { range: "bytes=0-1,5-9" },
    { range: "bytes=5-9", connection: "Upgrade", upgrade: "websocket" },
  ])
    assert.equal((await get(lab, headers)).text, REDACTED);
});

test("a byte range that the proxy did not widen is rejected", async () => {
  await using lab = await BrokerLab.start({ api: serving(STORED) });
  for (const response of [
    await get(lab, { range: "items=5-9" }),
    await get(lab, {}, { path: "/?range=5-9" }),
    await get(lab, { range: "bytes=5-9" }, { method: "PUT" }),
  ])
    assert.match(`${response.status} ${response.text}`, /^502 .*partial response/);
});

test("ranges of rows, and the range of a write, reach the host unchanged", async () => {
  await using lab = await BrokerLab.start({
    api: ({ headers }, outgoing) =>
      void outgoing.writeHead(206, { "content-range": "5-9/20" }).end(String(headers.range)),
  });
  assert.equal((await get(lab, { range: "5-9" })).text, "5-9");
  assert.equal((await get(lab, { range: "bytes=5-9" }, { method: "PUT" })).text, "bytes=5-9");
});

test("ranges of a compressed object arrive unchanged", async () => {
  const stored = gzipSync(FILLER);
  await using lab = await BrokerLab.start({ api: serving(stored, { "content-encoding": "gzip" }) });
  for (const first of [0, 40, stored.length - 40]) {
    const { bytes } = await get(lab, { range: `bytes=${first}-${first + 39}` });
    assert.deepEqual(bytes, stored.subarray(first, first + 40));
  }
});

test("no range of a compressed credential is passed on", async () => {
  await using lab = await BrokerLab.start({ api: serving(gzipSync(STORED), { "content-encoding": "gzip" }) });
  for (const range of ["0-20", "1-", "-30"])
    assert.equal((await get(lab, { range: `bytes=${range}` })).status, 502, range);
});

test("a range far into a compressed object names the limit", async () => {
  const headers = { "content-encoding": "gzip", "content-range": "bytes 199000000-199000000/300000000" };
  await using lab = await BrokerLab.start({
    api: (_, outgoing) => void outgoing.writeHead(206, headers).end("x"),
  });
  assert.match((await get(lab, { range: "bytes=200000000-" })).text, /within 128 MiB/);
});

async function withStaticKey(api: Api): Promise<BrokerLab> {
  const lab = await BrokerLab.start({ api, service: { place: "aws" } });
  lab.cluster.credentials.set("github", {
    accessKeyId: "AKIA1",
    secretAccessKey: SECRET,
    sessionToken: undefined,
  });
  return lab;
}

const SCOPE = `${PLACEHOLDER}/20270101/us-east-1/s3/aws4_request`;
const authorization = `AWS4-HMAC-SHA256 Credential=${SCOPE}, SignedHeaders=host;range, Signature=0`;

// An S3 client can label any object as compressed, with response-content-encoding.
for (const encoding of [undefined, "gzip", "snappy"])
  test(`joined ranges do not contain a stored static AWS key: ${encoding ?? "no encoding"}`, async () => {
    await using lab = await withStaticKey(serving(STORED, encoding ? { "content-encoding": encoding } : {}));
    const at = FILLER.length + 10;
    let joined = "";
    for (const range of [`0-${at}`, `${at + 1}-`])
      joined += (await get(lab, { authorization, range: `bytes=${range}` })).text;
    assert.equal(joined, FILLER + "*".repeat(SECRET.length) + FILLER);
  });

test("with a static AWS key, only a compressed range may arrive without its surrounding bytes", async () => {
  await using lab = await withStaticKey(({ url }, outgoing) => {
    const encoding = url?.endsWith(".gz") && { "content-encoding": "gzip" };
    outgoing.writeHead(206, { ...encoding, "content-range": "bytes 20-23/98" }).end("part");
  });
  const headers = { authorization, range: "bytes=20-23" };
  assert.equal((await get(lab, headers, { path: "/a.gz" })).text, "part");
  assert.equal((await get(lab, headers, { path: "/a" })).status, 502);
});
