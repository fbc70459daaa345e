// A login storm against three nodes with TLS and an audit device, at a multiple of the rate that they can serve.
//
// `npm run bench -- overload [--quick] [--json FILE] [--factor 5] [--seconds 20] [--connections 2000] [--standby]
// [--directory D]`
//
// `--standby` sends all requests to a standby instead of the leader. Exits with 1 if a target is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { loginStorm } from "./overload/login-storm.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport } from "./report/report.ts";

const options = readOptions({
  quick: false,
  json: "",
  factor: 5,
  seconds: undefined,
  connections: undefined,
  standby: false,
  directory: tmpdir(),
});
const { quick: isQuick, json, factor, standby } = options;
const plan = {
  factor,
  stormMs: (options.seconds ?? (isQuick ? 0.5 : 20)) * 1000,
  calmMs: isQuick ? 200 : 5000,
  warmupResponses: isQuick ? 32 : 25_000,
  connections: options.connections ?? (isQuick ? 32 : 2000),
  node: standby ? 1 : 0,
};
const folder = mkdtempSync(join(options.directory, "coffer-bench-overload-"));
const report = newReport("overload", plan);

try {
  await using cluster = await VaultCluster.start({
    program: THIS_CHECKOUT,
    folder,
    nodes: 3,
    isDeployed: true,
  });
  finishReport({ ...report, ...(await loginStorm(cluster, plan)) }, { json, isQuick });
} finally {
  rmSync(folder, { recursive: true, force: true });
}
