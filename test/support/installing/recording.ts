// The node and the requests of a release's recording (test/packaging/installing/testdata/README.md).
import { join } from "node:path";
import type { HttpClient } from "#test/http-client/http-client.ts";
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
