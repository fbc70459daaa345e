// A static seal keeps its key in memory, so only its file tells whether the node would unseal again.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { TURN_MS } from "#apps/server/fallback/restart-turn.ts";
import { healthOf, untilHealthy } from "#test/conditions/trial.ts";
import { HealthyWorld } from "#test/conditions/world.ts";
import { until } from "#test/until.ts";

test("a key file that is deleted or replaced is reported until it is restored", async () => {
  await using world = new HealthyWorld();
  const file = join(world.folder, "seal.key");
  const write = (digits: string): void => writeFileSync(file, digits.repeat(32), { mode: 0o600 });
  write("12");
  const hcl = `seal "static" {\n current_key_id = "k"\n current_key = "file://${file}"\n}\n`;
  const { cluster } = await world.start({ nodes: 1, seal: { hcl } });
  const reported = (cause: RegExp) => async () => {
    const { conditions } = await healthOf(cluster.node(0), cluster.rootToken);
    assert.match(conditions.find(({ name }) => name === "seal-unusable")?.cause ?? "", cause);
    return true;
  };
  rmSync(file);
  await until("the missing file", reported(/ENOENT/), 2 * TURN_MS, 1000);
  write("34");
  await until("the other key", reported(/does not open the data/), 2 * TURN_MS, 1000);
  write("12");
  await untilHealthy(cluster, 2 * TURN_MS);
});
