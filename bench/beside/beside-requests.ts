// The operations that are compared with other servers.
import type { HttpClient } from "#test/http-client/http-client.ts";
import { KV_ROWS, type KvRow, requestOf as kvRequestOf } from "../kv/kv-requests.ts";
import type { RequestParts } from "../load/request-parts.ts";

export const BESIDE_ROWS = [...KV_ROWS, "transit encrypt", "token create"] as const;
export type BesideRow = KvRow | "transit encrypt" | "token create";

export const USUAL_ROWS: readonly BesideRow[] = ["kv2 read", "transit encrypt", "kv2 write"];

const PLAINTEXT = Buffer.from("4111 1111 1111 1111; A. Lovelace").toString("base64");

export function requestOf(row: BesideRow, token: string): RequestParts {
  switch (row) {
    case "transit encrypt":
      return {
        method: "POST",
        path: "/v1/transit/encrypt/bench",
        body: JSON.stringify({ plaintext: PLAINTEXT }),
        token,
      };
    case "token create":
      return {
        method: "POST",
        path: "/v1/auth/token/create",
        body: JSON.stringify({ ttl: "10m" }),
        token,
      };
    default:
      return kvRequestOf(row, token);
  }
}

export async function prepareTransit(root: HttpClient): Promise<void> {
  (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(200, 204);
  (await root.put("/v1/transit/keys/bench", { type: "aes256-gcm96" })).expect(200, 204);
}
