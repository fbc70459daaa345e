// `npm run test:traces`: replays etcd's traces from COFFER_TEST_DATA, and prints how many match.

import { leave } from "#test/command/leave.ts";
import { externalData } from "#test/external-data.ts";
import { describeSuite, runSuite } from "./run-suite.ts";

const { folder, skip } = externalData("raft-traces");
if (skip) leave(2, skip);
const result = runSuite(folder);
for (const failure of result.failures) console.error(`✗ ${failure}\n`);
console.log(describeSuite(result));
process.exitCode = result.failures.length === 0 && result.traces.total > 0 ? 0 : 1;
