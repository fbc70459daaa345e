// The node and the requests of a release's recording (test/packaging/installing/testdata/README.md).
import { execFileSync } from "node:child_process";
import { chmodSync, globSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ClusterNode, type ClusterNodeOptions } from "#test/cluster/cluster-node.ts";
import { FakedClocks } from "#test/cluster/faked-clocks.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

export const RECORDINGS =
  process.env.COFFER_RELEASED ?? join(import.meta.dirname, "../../packaging/installing/testdata");
export const RECORDED_NODE = {
  tls: false,
  storageKeys: 'node_id = "one"',
  config: `seal "static" {
    current_key_id = "k1"
    current_key    = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
  }`,
};

export const POSTGRESQL_DUMP = "postgresql.sql.gz";

export interface RecordedRequest {
  readonly method: string;
  /** Without `/v1/`. */
  readonly path: string;
  readonly body?: unknown;
}

export interface RecordedResponse {
  readonly status: number;
  readonly answer: unknown;
}

export async function responseTo(
  client: HttpClient,
  { method, path, body }: RecordedRequest,
): Promise<RecordedResponse> {
  const { pathname, search } = new URL(`http://localhost/v1/${path}`);
  const response = await client.send({ method, path: pathname + search, body });
  const isJson = response.headers["content-type"]?.includes("json") && response.bytes.length > 0;
  return { status: response.status, answer: isJson ? response.json : response.bytes };
}

export async function untilServing(client: HttpClient): Promise<void> {
  for (const path of ["sys/health", "auth/token/lookup-self"])
    await until(path, async () => (await client.get(`/v1/${path}`)).expect(200));
}

/** Extracts the data directory into `folder`. @returns when it was last written */
export function unpack(release: string, folder: string): number {
  const data = join(folder, "data");
  mkdirSync(data);
  execFileSync("tar", ["-xzf", join(RECORDINGS, release, "data.tar.gz"), "-C", data]);
  chmodSync(data, 0o700);
  const files = globSync("**/*", { cwd: data }).map((name) => statSync(join(data, name)));
  return Math.max(...files.filter((file) => file.isFile()).map(({ mtimeMs }) => mtimeMs));
}

/** The environment of a node whose clock shows that time, so that recorded tokens never expire. */
export function clockAt(wallMs: number, folder: string): Record<string, string> {
  return new FakedClocks(folder).environment("one", Math.round((wallMs - Date.now()) / 1000));
}

/** Initializes an empty node, and replaces its data with the release's snapshot. */
export async function restoreRecording(anonymous: HttpClient, release: string): Promise<void> {
  const keys = await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  using operator = anonymous.with({ token: keys.expect(200).json.root_token });
  await untilServing(operator);
  const snapshot = readFileSync(join(RECORDINGS, release, "snapshot.gz"));
  (await operator.put("/v1/sys/storage/raft/snapshot-force", snapshot)).expect(200, 204);
}

/** A node with the recordings' seal, which is not started yet. */
export async function postgresqlNode(
  url: string,
  options: Pick<ClusterNodeOptions, "folder" | "env" | "launcher">,
): Promise<ClusterNode> {
  const sharedStorage = `storage "postgresql" { connection_url = "${url}" }`;
  const { config } = RECORDED_NODE;
  return new ClusterNode({
    ...options,
    name: "one",
    port: await freePort(),
    config,
    storage: "",
    sharedStorage,
  });
}
