// TLS between clients, the agent and the server.
import assert from "node:assert/strict";
import { once } from "node:events";
import { copyFileSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { connect as connectTls } from "node:tls";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { type FakeRequest, FakeVault, testFile } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const CA = readFileSync(testFile("test-ca.pem"), "utf8");
const echo = ({ url, method, body }: FakeRequest) => ({ json: { data: { url, method, body } } });

/** Resolves when the server has received the agent's login. */
async function startAgent(vault: FakeVault, more: (folder: string) => string): Promise<AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "coffer-agent-")));
  writeFileSync(join(path, "token"), "own-token");
  const text = `vault { address = "${vault.address}" }
    auto_auth { method "token_file" { config { token_file_path = "${path}/token" } } }
    ${more(path)}`;
  const agent = new Agent(agentSettings(path, text), recordingLogger());
  void agent.run();
  stack.defer(() => agent.stop("SIGTERM"));
  await until("the login", () => vault.requests[0]);
  return stack.move();
}

test("a TLS listener forwards HTTP/2 requests", async () => {
  const port = await freePort();
  await using vault = await FakeVault.start(echo);
  await using _agent = await startAgent(
    vault,
    () => `listener "tcp" {
      address       = "127.0.0.1:${port}"
      tls_cert_file = "${testFile("test-server.pem")}"
      tls_key_file  = "${testFile("test-server.key")}"
    }`,
  );
  const session = connect(`https://127.0.0.1:${port}`, { ca: CA });
  const stream = session.request({ ":method": "PUT", ":path": "/v1/kv/a" });
  const response = await json(stream.end("{}")).finally(() => session.close());
  assert.deepEqual(response, { data: { url: "/v1/kv/a", method: "PUT", body: "{}" } });
});

test("the agent trusts the CA in BAO_CACERT_BYTES", async (t) => {
  process.env.BAO_CACERT_BYTES = CA;
  t.after(() => delete process.env.BAO_CACERT_BYTES);
  await using vault = await FakeVault.start(echo, { tls: {} });
  await using _agent = await startAgent(
    vault,
    (folder) => `template { destination = "${folder}/a" contents = "a" }`,
  );
});

for (const block of ['listener "tcp"', "broker"]) {
  test(`${block} keeps serving if a reload fails after its certificate was removed`, async () => {
    const port = await freePort();
    await using vault = await FakeVault.start(echo);
    await using stack = new AsyncDisposableStack();
    const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "coffer-agent-")));
    writeFileSync(join(path, "token"), "own-token");
    copyFileSync(testFile("test-server.pem"), join(path, "old.pem"));
    const settings = (certificate: string) =>
      agentSettings(
        path,
        `vault { address = "${vault.address}" }
         auto_auth { method "token_file" { config { token_file_path = "${path}/token" } } }
         ${block} {
           address       = "127.0.0.1:${port}"
           tls_cert_file = "${path}/${certificate}"
           tls_key_file  = "${testFile("test-server.key")}"
         }`,
      );
    const agent = new Agent(settings("old.pem"), recordingLogger());
    void agent.run();
    stack.defer(() => agent.stop("SIGTERM"));
    await until("the login", () => vault.requests[0]);
    rmSync(join(path, "old.pem"));
    await assert.rejects(agent.reload(settings("missing.pem")), /missing\.pem/);
    const socket = connectTls({ host: "127.0.0.1", port, ca: CA });
    await once(socket, "secureConnect").finally(() => socket.destroy());
  });
}
