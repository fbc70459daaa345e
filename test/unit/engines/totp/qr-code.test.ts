import assert from "node:assert/strict";
import { test } from "node:test";
import { inflateSync } from "node:zlib";
import decodeQr from "qr/decode.js";
import { withTotp } from "./totp-stage.ts";

const generate = { generate: true, issuer: "Big Shop", account_name: "me@example.org" };

test("the QR code of a new key holds its URL", async () => {
  const core = await withTotp();
  for (const qr_size of [undefined, 63, 401]) {
    const { data } = await core.post("totp/keys/k", { ...generate, ...(qr_size && { qr_size }) });
    assert.match(
      data.url,
      /^otpauth:\/\/totp\/Big%20Shop:me@example\.org\?algorithm=SHA1&digits=6&issuer=Big%20Shop&/,
    );
    const picture = pixelsOf(Buffer.from(data.barcode, "base64"));
    assert.equal(picture.width, qr_size ?? 200);
    assert.equal(decodeQr(picture), data.url);
  }
});

test("without a size there is no QR code, and a key that is not exported is not shown", async () => {
  const core = await withTotp();
  const { data } = await core.post("totp/keys/k", { ...generate, qr_size: 0 });
  assert.deepEqual(Object.keys(data), ["url"]);
  const { status } = await core.post("totp/keys/k", { ...generate, exported: false });
  assert.equal(status, 204);
});

/** Reads a PNG of one bit per pixel in one IDAT chunk. */
function pixelsOf(png: Buffer): { width: number; height: number; data: Uint8Array } {
  const width = png.readUInt32BE(16);
  const height = png.readUInt32BE(20);
  const start = png.indexOf("IDAT") + 4;
  const rows = inflateSync(png.subarray(start, start + png.readUInt32BE(start - 8)));
  const rowBytes = 1 + Math.ceil(width / 8);
  const data = new Uint8Array(width * height * 4).fill(255);
  for (let y = 0; y < height; y++) {
    for (let x = 0; x < width; x++) {
      const isWhite = ((rows[y * rowBytes + 1 + (x >> 3)] ?? 0) & (0x80 >> (x & 7))) !== 0;
      if (!isWhite) data.fill(0, (y * width + x) * 4, (y * width + x) * 4 + 3);
    }
  }
  return { width, height, data };
}
