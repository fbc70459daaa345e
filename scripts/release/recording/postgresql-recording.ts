// Records how a release stores its recorded data in PostgreSQL.
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Postgresql } from "#test/databases/postgresql.ts";
import {
  clockAt,
  POSTGRESQL_DUMP,
  postgresqlNode,
  RECORDINGS,
  restoreRecording,
  unpack,
  untilServing,
} from "#test/installing/recording.ts";

/** @param launcher the release's program, if it is not this checkout's */
export async function recordPostgresql(release: string, launcher?: string): Promise<void> {
  const { token } = JSON.parse(readFileSync(join(RECORDINGS, release, "answers.json"), "utf8"));
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-record-"));
  const env = clockAt(unpack(release, folder.path), folder.path);
  await using database = await Postgresql.start();
  const node = await postgresqlNode(database.urlOf("postgres"), { folder: folder.path, env, launcher });
  try {
    await node.start();
    await restoreRecording(node.client, release);
    using root = node.as(token);
    await untilServing(root);
    // So that the log has an ordinary entry after the restored state.
    (await root.put("/v1/cubbyhole/after-restore", { stored: "yes" })).expect(204);
  } finally {
    await node.end("SIGTERM");
  }
  writeFileSync(join(RECORDINGS, release, POSTGRESQL_DUMP), gzipSync(database.dump("postgres")));
}
