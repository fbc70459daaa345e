// `npm run release -- record`: records the data and the API of this commit, which every later version must
// still open and serve (test/packaging/installing/testdata/README.md).
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { leave } from "#test/command/leave.ts";
import { RECORDED_NODE, RECORDINGS, untilServing } from "#test/installing/recording.ts";
import { apiOf } from "#test/installing/release-promises.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { currentCommit } from "../build/current-commit.ts";
import { recordPostgresql } from "./recording/postgresql-recording.ts";
import { Recorder } from "./recording/recorder.ts";
import { writeSampleData } from "./recording/sample-data.ts";
import { ROOT_OWNS } from "./release.ts";

const commit =
  /^([\da-f]{7})[\da-f]*$/.exec(currentCommit())?.[1] ??
  leave(2, "a recording needs a checkout without uncommitted changes");
const folder = join(RECORDINGS, commit);
if (existsSync(folder)) leave(2, `${folder} already exists`);

await using server = await ServerProcess.start(RECORDED_NODE);
using anonymous = clientOf(server);
const keys = await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
const token: string = keys.expect(200).json.root_token;
using root = anonymous.with({ token });
await untilServing(root);
const recorder = new Recorder(root);
await writeSampleData(recorder);
// After a restart, LevelDB has tables as well as its log.
await server.end("SIGTERM");
await server.start();
await untilServing(root);
const answers = await recorder.exchanges();
const api = apiOf((await root.get("/v1/sys/internal/specs/openapi")).expect(200).json);
const snapshot = (await root.get("/v1/sys/storage/raft/snapshot")).expect(200).bytes;
await server.end("SIGTERM");

mkdirSync(folder, { recursive: true });
execFileSync("tar", ["-czf", join(folder, "data.tar.gz"), ...ROOT_OWNS, "-C", server.dataDirectory, "."]);
writeFileSync(join(folder, "snapshot.gz"), snapshot);
writeFileSync(join(RECORDINGS, "api.json"), `${JSON.stringify(api, null, 1)}\n`);
writeFileSync(join(folder, "answers.json"), `${JSON.stringify({ commit, token, answers }, null, 1)}\n`);
await recordPostgresql(commit);
console.log(`recorded ${answers.length} responses and ${Object.keys(api).length} paths in ${folder}`);
