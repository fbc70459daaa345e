// Database plugins from the plugin catalog: external programs, which also choose the names of new accounts.
import type { JsonObject } from "#lib/base/json/raw-json.ts";

export interface DatabaseCall {
  readonly plugin: string;
  /** "": the pinned version, or the plugin without a version. */
  readonly version: string;
  /** All settings of the connection, including the password. */
  readonly config: JsonObject;
  /** `open` logs in unless there is a connection with these settings; `verify` always logs in. */
  readonly method: "open" | "verify" | "create" | "update" | "drop";
  /** A message of the plugin protocol, with names in camel case. */
  readonly message: JsonObject;
  readonly timeoutMs: number;
}

export interface DatabasePrograms {
  isRegistered(plugin: string, version: string): boolean;
  /** @throws RejectedCallError with the database's message, EgressError if there is no response */
  call(asked: DatabaseCall): Promise<JsonObject>;
}
