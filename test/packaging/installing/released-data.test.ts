// Data that earlier releases stored still opens, and their routes and fields still exist (testdata/README.md).
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, globSync, mkdirSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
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

const releases = globSync("*/answers.json", { cwd: RECORDINGS }).map(dirname);
assert.ok(releases.length > 0, `${RECORDINGS} has no recordings`);

for (const release of releases) {
  const read = (name: string): Buffer => readFileSync(join(RECORDINGS, release, name));
  const { token, answers } = JSON.parse(read("answers.json").toString());

  test(`the data directory and API of release ${release} still work`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
    const data = join(folder.path, "data");
    mkdirSync(data);
    execFileSync("tar", ["-xzf", join(RECORDINGS, release, "data.tar.gz"), "-C", data]);
    chmodSync(data, 0o700);
    await using server = await ServerProcess.start({ ...RECORDED_NODE, folder: folder.path });
    using root = clientOf(server).with({ token });

    assert.deepEqual(await replay(root, answers), []);
    const document = (await root.get("/v1/sys/internal/specs/openapi")).expect(200).json;
    assert.deepEqual(removedFrom(JSON.parse(read("api.json").toString()) as Api, document), []);
  });

  test(`a snapshot of release ${release} restores`, async () => {
    await using server = await ServerProcess.start(RECORDED_NODE);
    using anonymous = clientOf(server);
    const keys = await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
    using operator = anonymous.with({ token: keys.expect(200).json.root_token });
    await untilServing(operator);
    (await operator.put("/v1/sys/storage/raft/snapshot-force", read("snapshot.gz"))).expect(200, 204);

    using root = anonymous.with({ token });
    assert.deepEqual(await replay(root, answers), []);
  });
}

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
    // The tokens of the older recordings live for 32 days.
    const expiresAt = (answer as { data?: { expire_time?: string } } | undefined)?.data?.expire_time;
    if (now.status === 403 && expiresAt && Date.parse(expiresAt) <= Date.now()) continue;
    found.push(...differences({ status, answer }, now, `${request.method} ${request.path}`));
  }
  return found;
}
