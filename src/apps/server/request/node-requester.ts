// How a part of the server sends a request in the node's own name (requests-of-node.ts).
import type { Connection } from "#lib/base/connection.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Parameter } from "#sdk/logical/request.ts";

export interface RequestOfNode {
  readonly operation: "read" | "update";
  readonly path: string;
  readonly parameters: Readonly<Record<string, Parameter>>;
  /** The client on whose behalf the node sends it. Absent: none. */
  readonly connection?: Connection;
}

/** @returns the response's data. @throws VaultError */
export type NodeRequester = (asked: RequestOfNode) => Promise<JsonObject>;
