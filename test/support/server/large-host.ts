// Preloaded into a server (`NODE_OPTIONS=--import=FILE`), which then plans for 16 cores and the chart's
// 1 GiB. With COFFER_TEST_BUSY_FILE, its threads look saturated while that file exists, and otherwise idle.
import { existsSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";

const HOUR_MS = 3_600_000;

os.availableParallelism = () => 16;
process.constrainedMemory = () => 2 ** 30;
syncBuiltinESMExports();

const busyFile = process.env.COFFER_TEST_BUSY_FILE;
if (busyFile !== undefined) {
  const loop = { active: 0, idle: 0, utilization: 0 };
  performance.eventLoopUtilization = () => {
    if (existsSync(busyFile)) loop.active += HOUR_MS;
    else loop.idle++;
    return { ...loop };
  };
}
