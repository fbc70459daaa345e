// Each login replaces the agent's dynamic credentials, so it must not happen without need.

import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { FakeTransitPeer } from "#test/fakes/fake-transit-peer.ts";
import { type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const DENIED = { status: 403, json: { errors: ["permission denied"] } };
const USERPASS = '"userpass" { config { username = "app" password_file_path = "FILE" } }';

interface Scenario {
  readonly method: string;
  /** Replaces the server's responses for these URLs. */
  readonly override: readonly [RegExp, FakeResponse];
  /** The agent runs until the server got this many requests for the path. */
  readonly stopAfter: readonly [number, string];
}

/** Runs an agent whose template reads dynamic credentials. @returns the server's state */
async function run({ method, override: [urls, response], stopAfter: [count, path] }: Scenario) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-agent-"));
  const secrets = new FakeSecrets();
  await using vault = await FakeVault.start((request, raw) => {
    const usual = secrets.handle(request, raw);
    return urls.test(request.url) ? response : usual;
  });
  const file = join(folder.path, "credential");
  secrets.token = "held";
  writeFileSync(file, secrets.token);
  const text = `vault { address = "${vault.address}" }
    auto_auth { method ${method.replace("FILE", file)} }
    template { destination = "${folder.path}/a" contents = "{{ (secret \\"db/creds/app\\").LeaseID }}" }`;
  const agent = new Agent(agentSettings(folder.path, text), recordingLogger());
  const ended = agent.run();
  try {
    await until(path, () => vault.requests.filter(({ url }) => url.includes(path))[count - 1]);
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
  return secrets;
}

test("a denied template does not replace a token that lacks the default policy", async () => {
  const { logins } = await run({
    method: USERPASS,
    override: [/lookup-self|^.v1.db/, DENIED],
    stopAfter: [4, "/v1/db/"],
  });
  assert.equal(logins, 1);
});

test("tokens that are unusable at once are replaced at most once per second", async () => {
  const startMs = performance.now();
  await run({ method: USERPASS, override: [/^(?!.*login)/, DENIED], stopAfter: [4, "/login"] });
  assert.ok(performance.now() - startMs >= 1900);
});

test("rereading an unchanged token file keeps the leases", async () => {
  const { accounts } = await run({
    method: '"token_file" { config { token_file_path = "FILE" } }',
    override: [/lookup-self/, { json: { data: { ttl: 1 } } }],
    stopAfter: [3, "lookup-self"],
  });
  assert.equal(accounts, 1);
});

test("a token that is accepted again subscribes to events again", async () => {
  await run({
    method: '"token_file" { config { token_file_path = "FILE" } }',
    override: [/lookup-self/, { json: { data: { ttl: 1 } } }],
    stopAfter: [2, "subscribe/kv"],
  });
});

test("a rejected password is sent once, and a corrected one does not wait for the backoff", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-agent-"));
  await using server = await FakeTransitPeer.start();
  server.accounts.set("app", { secret: "new", token: { ttl: 3600, renewable: true } });
  const file = join(folder.path, "credential");
  writeFileSync(file, "outdated");
  const method = USERPASS.replace("FILE", file).replace("{", '{ min_backoff = "4m"');
  const text = `vault { address = "${server.address}" }
    auto_auth {
      method ${method}
      sink "file" { config { path = "${folder.path}/token" } }
    }`;
  const agent = new Agent(agentSettings(folder.path, text), recordingLogger());
  const ended = agent.run();
  try {
    await until("the rejection", () => server.logins === 1);
    writeFileSync(file, "new");
    await until("the second login", () => server.tokens.has("token-of-login-2"));
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});
