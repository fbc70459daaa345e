// Data that earlier releases stored still opens, and the newest one's routes and fields still exist.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, globSync, mkdirSync, mkdtempDisposableSync, readFileSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { FakedClocks, missingClocks } from "#test/cluster/faked-clocks.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import {
  RECORDED_NODE,
  RECORDINGS,
  type RecordedRequest,
  type RecordedResponse,
  responseTo,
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
    const keys = await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
    using operator = anonymous.with({ token: keys.expect(200).json.root_token });
    await untilServing(operator);
    (await operator.put("/v1/sys/storage/raft/snapshot-force", read("snapshot.gz"))).expect(200, 204);

    using root = anonymous.with({ token });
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

/** Extracts the data directory into `folder`. @returns when it was last written */
function unpack(release: string, folder: string): number {
  const data = join(folder, "data");
  mkdirSync(data);
  execFileSync("tar", ["-xzf", join(RECORDINGS, release, "data.tar.gz"), "-C", data]);
  chmodSync(data, 0o700);
  const files = globSync("**/*", { cwd: data }).map((name) => statSync(join(data, name)));
  return Math.max(...files.filter((file) => file.isFile()).map(({ mtimeMs }) => mtimeMs));
}

/** The environment of a node whose clock shows that time, so that recorded tokens never expire. */
function clockAt(wallMs: number, folder: string): Record<string, string> {
  return new FakedClocks(folder).environment("one", Math.round((wallMs - Date.now()) / 1000));
}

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
