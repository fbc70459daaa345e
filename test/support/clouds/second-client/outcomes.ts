// Prints, as JSON, the outcomes of the scenarios with one server program. It needs an empty network namespace.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { FreshServer } from "#test/compare/vault-program.ts";
import { enterOwnNetwork } from "#test/own-network.ts";
import { until } from "#test/until.ts";
import { MockClouds } from "./mock-clouds.ts";
import { SCENARIOS, type Stage, setUp } from "./scenarios.ts";

const [folder = assert.fail("expected a directory"), program = assert.fail("expected a program")] =
  process.argv.slice(2);
enterOwnNetwork();
const mocks = await MockClouds.start();
writeFileSync(join(folder, "ca.pem"), mocks.caPem);
const env = {
  HOME: folder,
  HTTPS_PROXY: mocks.address,
  SSL_CERT_FILE: join(folder, "ca.pem"),
  AWS_EC2_METADATA_DISABLED: "true",
  GCE_METADATA_HOST: new URL(mocks.address).host,
  AZURE_POD_IDENTITY_AUTHORITY_HOST: mocks.address,
};

function clientOf({ address }: FreshServer, root = ""): Pick<Stage, "ask" | "must"> {
  const ask: Stage["ask"] = async (method, path, body, token = root) => {
    const request = {
      method,
      headers: { "X-Vault-Token": token },
      ...(body && { body: JSON.stringify(body) }),
    };
    const response = await fetch(`${address}/v1/${path}`, request);
    return { isOk: response.ok, json: await response.json().catch(() => ({})) };
  };
  const must: Stage["must"] = async (method, path, body) => {
    const { isOk, json } = await ask(method, path, body);
    assert.ok(isOk, `${path}: ${json.errors}`);
    return json;
  };
  return { ask, must };
}

async function whenActive(server: FreshServer, root: string): Promise<Pick<Stage, "ask" | "must">> {
  const client = clientOf(server, root);
  await until("a leader", async () => (await client.ask("GET", "sys/mounts")).isOk || undefined, 60_000);
  return client;
}

async function unsealsWith(config: string): Promise<boolean> {
  const appService = { IDENTITY_ENDPOINT: `${mocks.address}/msi/token`, IDENTITY_HEADER: "header" };
  await using server = await FreshServer.start(program, { config, env: { ...env, ...appService } });
  const { isOk, json } = await clientOf(server).ask("PUT", "sys/init", {
    recovery_shares: 1,
    recovery_threshold: 1,
  });
  if (isOk) await whenActive(server, json.root_token);
  return isOk;
}

const outcomes: Record<string, object> = {};
{
  await using server = await FreshServer.start(program, { env });
  const { must } = clientOf(server);
  const { keys, root_token } = await must("PUT", "sys/init", { secret_shares: 1, secret_threshold: 1 });
  await must("PUT", "sys/unseal", { key: keys[0] });
  const stage = { mocks, unsealsWith, ...(await whenActive(server, root_token)) };
  await setUp(stage);
  for (const { name, run } of SCENARIOS)
    outcomes[name] = await run(stage).catch((error: Error) => ({ error: error.message }));
}
process.stdout.write(JSON.stringify(outcomes), () => process.exit(0));
