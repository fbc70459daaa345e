// An engine's path that takes a binary body, answers HEAD and has colons in a name, as PKI's OCSP, ACME and serial numbers need.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { aFront } from "#test/http/front.ts";

const OCSP = "application/ocsp-request";
const serialFields = { serial: text("Serial number.") };
const queryFields = { request: text("The request in DER, base64.") };
const derResponse = (body: Uint8Array) => ({ raw: { contentType: "application/ocsp-response", body } });

const certificates = defineEngine<null>({
  type: "certificates",
  kind: "secret",
  open: () => null,
  paths: [
    definePath<null>()(serialFields, {
      pattern: "cert/:serial",
      colons: ["serial"],
      supportsHead: true,
      access: "none",
      summary: "A certificate.",
      operations: {
        read: reads<null, typeof serialFields>((_engine, { fields }) => ({
          data: { serial: fields.serial },
        })),
      },
    }),
    definePath<null>()({
      pattern: "nonce",
      supportsHead: true,
      access: "none",
      summary: "Without a body either way, but with another status.",
      operations: {
        read: reads((_engine, { request }) => ({
          status: request.isHead ? 200 : 204,
          raw: { contentType: "text/plain", body: new Uint8Array() },
        })),
      },
    }),
    definePath<null>()(queryFields, {
      pattern: "ocsp",
      rawBody: { contentType: OCSP, field: "request" },
      access: "none",
      summary: "Whether a certificate is revoked.",
      operations: {
        update: reads<null, typeof queryFields>((_engine, { fields }) =>
          derResponse(Buffer.from(fields.request ?? "", "base64")),
        ),
      },
    }),
    definePath<null>()(queryFields, {
      pattern: "ocsp/:request*",
      restIsBase64: true,
      access: "none",
      summary: "The same, asked by GET.",
      operations: {
        read: reads<null, typeof queryFields>((_engine, { fields }) =>
          derResponse(Buffer.from(fields.request ?? "", "base64")),
        ),
      },
    }),
  ],
});

async function aServer() {
  const mounts = [{ path: "pki/", type: "certificates" }];
  const core: TestCore = await aCore({ engines: [certificates], mounts });
  const { router, pipeline } = core.thread;
  const findRoute = ({ path }: { path: string }) => router.find("root", path);
  const paths = new DeclaredPaths({ system: [], rawBodies: [OCSP], findRoute });
  const front = await aFront({ app: { paths }, handle: (request) => pipeline.handle(request) });
  const call = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${front.port}/v1/${path}`, init);
  return { call, [Symbol.asyncDispose]: () => front[Symbol.asyncDispose]() };
}

test("base64 at the end of a path may have slashes side by side, escaped or not; all other paths may not", async () => {
  await using server = await aServer();
  for (const spelling of ["ab//%2BQ==", "ab%2F%2F%2BQ%3D%3D"]) {
    const response = await server.call(`pki/ocsp/${spelling}`);
    assert.equal(response.status, 200, spelling);
    assert.equal(Buffer.from(await response.arrayBuffer()).toString("base64"), "ab//+Q==", spelling);
  }
  for (const path of ["pki/cert/a%2F%2Fb", "pki%2F%2Focsp/abcd", "pki/ocsp/ab/..%2F%2Fcert/17"]) {
    assert.equal((await server.call(path)).status, 400, path);
  }
});

test("a serial number with colons is one name, and HEAD answers as GET does, without the body", async () => {
  await using server = await aServer();
  const found = await server.call("pki/cert/17:a4:0f");
  assert.deepEqual(((await found.json()) as { data: unknown }).data, { serial: "17:a4:0f" });
  const head = await server.call("pki/cert/17:a4:0f", { method: "HEAD" });
  assert.deepEqual([head.status, await head.text()], [200, ""]);
  assert.equal((await server.call("pki/ocsp", { method: "HEAD" })).status, 405);
});

test("a path may answer HEAD with another status", async () => {
  await using server = await aServer();
  const statusOf = async (method: string) => (await server.call("pki/nonce", { method })).status;
  assert.deepEqual([await statusOf("HEAD"), await statusOf("GET")], [200, 204]);
});

test("a binary body reaches the handler whole, and so does its answer", async () => {
  await using server = await aServer();
  const der = new Uint8Array([0x30, 0x03, 0x00, 0xff, 0x80]);
  const response = await server.call("pki/ocsp", {
    method: "POST",
    headers: { "Content-Type": OCSP },
    body: der,
  });
  assert.equal(response.headers.get("content-type"), "application/ocsp-response");
  assert.deepEqual(await response.bytes(), der);
  const json = await server.call("pki/ocsp", {
    method: "POST",
    headers: { "Content-Type": "text/plain" },
    body: der,
  });
  assert.equal(json.status, 400, "a body of any other type is JSON");
});
