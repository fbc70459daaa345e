// Audit devices of the configuration, from a node's first breath on.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const NEVER_AUDITED = ["sys/health", "sys/seal-status", "sys/leader", "sys/init"];

test("a new cluster audits its first request; keys of the seal are in no log, not even one of raw values", async () => {
  await using server = await ServerProcess.start({
    requestThreads: 2,
    config: 'audit "file" "raw" {\n options {\n file_path = "raw.log"\n log_raw = "true"\n }\n}',
  });
  using anybody = clientOf(server);
  const made = await anybody.put("/v1/sys/init", { secret_shares: 2, secret_threshold: 2 });
  const { keys, keys_base64: shares, root_token: token } = made.expect(200).json;
  using root = anybody.with({ token });
  for (const key of shares) (await anybody.put("/v1/sys/unseal", { key })).expect(200);
  (await root.get("/v1/sys/mounts")).expect(200);

  // A key share arrives late, and the keys are replaced.
  (await anybody.put("/v1/sys/unseal", { key: shares[0] })).expect(200);
  const started = await root.put("/v1/sys/rekey/init", { secret_shares: 2, secret_threshold: 2 });
  const { nonce } = started.expect(200).json;
  let exchanged = started;
  for (const key of shares) exchanged = await root.put("/v1/sys/rekey/update", { key, nonce });
  const { keys: newKeys, keys_base64: newShares } = exchanged.expect(200).json;
  for (const path of NEVER_AUDITED) (await anybody.get(`/v1/${path}`)).expect(200);

  const log = readFileSync(join(server.folder, "raw.log"), "utf8");
  assert.match(log, /"path":"sys\/mounts"/);
  assert.match(log, /"path":"sys\/rekey\/update"/, "that keys were exchanged is written down");
  for (const path of [...NEVER_AUDITED, "sys/unseal"]) {
    assert.doesNotMatch(log, new RegExp(`"path":"${path}"`), `${path} is a probe`);
  }
  for (const key of [...keys, ...shares, ...newKeys, ...newShares]) assert.ok(!log.includes(key));
});

test("an audit block can name /dev/stderr, and a file that cannot be opened is logged at startup", async () => {
  await using server = await ServerProcess.start({
    config: `audit "file" "stream" { options { file_path = "/dev/stderr" } }
      audit "file" "broken" { options { file_path = "." } }`,
  });
  using client = clientOf(server);
  const made = await client.put("/v1/sys/init", { secret_shares: 1, secret_threshold: 1 });
  const { keys, root_token: token } = made.expect(200).json;
  (await client.put("/v1/sys/unseal", { key: keys[0] })).expect(200);
  using root = client.with({ token });
  (await root.get("/v1/sys/mounts")).expect(200);
  await until("the entry", () => server.output.includes('"path":"sys/mounts"'));
  assert.match(server.output, /"broken\/": cannot open \.: it is not a regular file/);
  assert.doesNotMatch(server.output, /"stream\/": cannot open/);
});
