// An agent behind a proxy that replays leases and tokens with their original duration of an hour.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const TERMS = { lease_duration: 3600, renewable: true };
/** The renewal is then a second away. */
const ALMOST_DUE = 1201;

/** @param ttls the seconds that the cached token and lease have left */
async function agentBehindCache(t: TestContext, ttls: { token: number; lease: number }) {
  const vault = await FakeVault.start(({ url, headers }) => {
    if (url.endsWith("/lookup-self")) return { json: { data: { ttl: ttls.token, accessor: "its" } } };
    if (url.endsWith("/leases/lookup")) return { json: { data: { ttl: ttls.lease } } };
    const isHit = headers["x-coffer-bypass-cache"] === undefined && !url.includes("/renew");
    const [name, cache] = isHit ? ["cached", "HIT"] : ["new", "MISS"];
    const reply = (json: object) => ({ headers: { "X-Cache": cache }, json });
    if (url.includes("/auth/")) return reply({ auth: { client_token: name, accessor: "its", ...TERMS } });
    if (url === "/v1/db/app" || url.endsWith("/renew")) return reply({ lease_id: name, ...TERMS, data: {} });
    return { status: 404, json: { errors: [] } };
  });
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  writeFileSync(join(folder, "role"), "role");
  const settings = agentSettings(
    folder,
    `vault { address = "${vault.address}" }
     auto_auth {
       method "approle" { config { role_id_file_path = "${folder}/role" } }
       sink "file" { config { path = "${folder}/sink" } }
     }
     template { destination = "${folder}/out" contents = "{{ (secret \\"db/app\\").LeaseID }}" }`,
  );
  const agent = new Agent(settings, recordingLogger());
  const exited = agent.run();
  t.after(async () => {
    await agent.stop("SIGTERM");
    await exited;
    await vault[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });
  return {
    firstTextOf: (name: string) => until(name, () => readFileSync(join(folder, name), "utf8")),
    sends: (path: string) => until(path, () => vault.requests.some(({ url }) => url === `/v1/${path}`)),
  };
}

test("a cached lease that is about to expire is never rendered", async (t) => {
  const { firstTextOf } = await agentBehindCache(t, { token: 3600, lease: 5 });
  assert.equal(await firstTextOf("out"), "new");
});

test("a cached token that is about to expire never reaches the sink", async (t) => {
  const { firstTextOf } = await agentBehindCache(t, { token: 5, lease: 3600 });
  assert.equal(await firstTextOf("sink"), "new");
});

test("a cached lease is renewed by its remaining time", async (t) => {
  const { firstTextOf, sends } = await agentBehindCache(t, { token: 3600, lease: ALMOST_DUE });
  assert.equal(await firstTextOf("out"), "cached");
  await sends("sys/leases/renew");
});

test("a cached token is renewed by its remaining time", async (t) => {
  const { firstTextOf, sends } = await agentBehindCache(t, { token: ALMOST_DUE, lease: 3600 });
  assert.equal(await firstTextOf("sink"), "cached");
  await sends("auth/token/renew-self");
});
