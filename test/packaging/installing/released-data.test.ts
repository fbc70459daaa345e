// Data that earlier releases stored still opens, and the newest one's routes and fields still exist.
import assert from "node:assert/strict";
import { existsSync, globSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { missingClocks } from "#test/cluster/faked-clocks.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import {
  clockAt,
  POSTGRESQL_DUMP,
  postgresqlNode,
  RECORDED_NODE,
  RECORDINGS,
  type RecordedRequest,
  type RecordedResponse,
  responseTo,
  restoreRecording,
  unpack,
  untilServing,
} from "#test/installing/recording.ts";
import { type Api, differences, removedFrom } from "#test/installing/release-promises.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { Recorder } from "../../../scripts/release/recording/recorder.ts";
import { writeSampleData } from "../../../scripts/release/recording/sample-data.ts";

/** How long after its recording a node starts. */
const OUTAGE_MS = 3_600_000;

/** Stored defaults that were unsafe. Each has an upgrade step. */
const INTENDED = new Set(['GET pki/roles/web.answer.data.not_before_bound: was "permit", is "duration"']);

/** Each has an upgrade step. */
const REMOVED_ROUTES = ["/pki/certs/ending", "/broker/proxy/uses", "/broker/proxy/uses/{}"];

const skip = missingClocks();
const releases = globSync("*/answers.json", { cwd: RECORDINGS }).map(dirname);
assert.ok(releases.length > 0, `${RECORDINGS} has no recordings`);

for (const release of releases) {
  const read = (name: string): Buffer => readFileSync(join(RECORDINGS, release, name));
  const { token, answers } = JSON.parse(read("answers.json").toString());

  test(`the data directory of release ${release} opens`, { skip }, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
    const env = clockAt(unpack(release, folder.path) + OUTAGE_MS, folder.path);
    await using server = await ServerProcess.start({ ...RECORDED_NODE, folder: folder.path, env });
    using root = clientOf(server).with({ token });

    assert.deepEqual(await replay(root, answers), []);
  });

  test(`a snapshot of release ${release} restores`, { skip }, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
    const env = clockAt(unpack(release, folder.path) + OUTAGE_MS, folder.path);
    await using server = await ServerProcess.start({ ...RECORDED_NODE, env });
    using anonymous = clientOf(server);
    await restoreRecording(anonymous, release);

    using root = anonymous.with({ token });
    assert.deepEqual(await replay(root, answers), []);
  });

  if (!existsSync(join(RECORDINGS, release, POSTGRESQL_DUMP))) continue;
  test(`the PostgreSQL storage of release ${release} opens`, {
    skip: skip || postgresqlMissing(),
  }, async (t) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
    const env = clockAt(unpack(release, folder.path) + OUTAGE_MS, folder.path);
    await using database = await Postgresql.start();
    await database.load("recorded", gunzipSync(read(POSTGRESQL_DUMP)));
    const node = await postgresqlNode(database.urlOf("recorded"), { folder: folder.path, env });
    t.after(() => node.end("SIGKILL"));
    await node.start();
    using root = node.as(token);

    assert.deepEqual(await replay(root, answers), []);
  });
}

test("the routes and fields of the newest release still exist", async () => {
  await using server = await ServerProcess.start(RECORDED_NODE);
  using anonymous = clientOf(server);
  const keys = await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  using root = anonymous.with({ token: keys.expect(200).json.root_token });
  await untilServing(root);
  await writeSampleData(new Recorder(root));

  const document = (await root.get("/v1/sys/internal/specs/openapi")).expect(200).json;
  const released = JSON.parse(readFileSync(join(RECORDINGS, "api.json"), "utf8")) as Api;
  for (const route of REMOVED_ROUTES) delete released[route];
  assert.deepEqual(removedFrom(released, document), []);
});

test("a response may gain fields, but not lose or change any", () => {
  assert.deepEqual(differences({ a: 1, b: [2], c: { d: null } }, { a: 1, b: [2, 3], c: {}, e: 4 }, "x"), [
    "x.b: was [2], is [2,3]",
    "x.c.d: was null, is undefined",
  ]);
});

test("a removed operation or field is reported", () => {
  const paths = { "/a/{name}": { get: { parameters: [{ name: "kept" }] } } };
  assert.deepEqual(removedFrom({ "/a/{}": { get: ["kept", "lost"], post: [] } }, { paths }), [
    "get /a/{}: lost",
    "post /a/{}",
  ]);
});

/** @returns how today's responses differ */
async function replay(
  client: HttpClient,
  exchanges: readonly (RecordedRequest & RecordedResponse)[],
): Promise<string[]> {
  await untilServing(client);
  const found: string[] = [];
  for (const { status, answer, ...request } of exchanges) {
    const now = await responseTo(client, request);
    found.push(...differences({ status, answer }, now, `${request.method} ${request.path}`));
  }
  return found.filter((difference) => !INTENDED.has(difference));
}
