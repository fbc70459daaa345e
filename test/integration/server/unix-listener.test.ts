// The API on a Unix socket, beside a port.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { removeStaleSocket } from "#lib/http/unix-socket.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-socket-"));
after(() => rmSync(folder, { recursive: true }));
const socketPath = join(folder, "api.sock");

async function ask(
  path: string,
  token = "",
): Promise<{ status: number | undefined; body: ReturnType<typeof JSON.parse> }> {
  return new Promise((resolve, reject) => {
    const headers = { "X-Vault-Token": token };
    const sent = request({ socketPath, path, headers }, async (response) => {
      resolve({ status: response.statusCode, body: await json(response) });
    });
    sent.once("error", reject);
    sent.end();
  });
}

test("the server listens on a socket with the given permissions, also after a kill", async () => {
  const config = `listener "unix" { address = "${socketPath}" socket_mode = "0660" redact_version = true }`;
  await using server = await UnsealedServer.start({ tls: false, requestThreads: 2, config });
  assert.equal(statSync(socketPath).mode & 0o777, 0o660);
  assert.equal((await ask("/v1/sys/mounts")).status, 403);
  const { status, body } = await ask("/v1/sys/mounts", server.rootToken);
  assert.equal(status, 200);
  assert.ok(body.data["sys/"]);
  assert.equal((await ask("/v1/sys/health")).body.version, "");
  const bound = { policies: ["root"], ttl: "1h" };
  const made = (await server.root.put("/v1/auth/token/create", bound)).expect(200).json.auth;
  assert.equal((await ask("/v1/auth/token/lookup-self", made.client_token)).status, 200);
  await assert.rejects(removeStaleSocket(socketPath), /address already in use/);
  await server.restart("SIGKILL");
  assert.equal((await ask("/v1/sys/mounts", server.rootToken)).status, 200);
  await server.process.end("SIGTERM");
  assert.ok(!existsSync(socketPath));
});

test("a file that is no socket stays", async () => {
  const file = join(folder, "notes");
  writeFileSync(file, "mine");
  await assert.rejects(removeStaleSocket(file), /notes: the file exists and is not a socket/);
  assert.ok(existsSync(file));
  await removeStaleSocket(join(folder, "absent"));
});
