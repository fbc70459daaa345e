// How an engine reaches its plugin. Plugins are managed by one thread of the leader, requests come from all
// threads.
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Request, RequestSchema, Response } from "#proto/plugin-backend_pb.js";
import type { DatabaseCall } from "#sdk/logical/database-programs.ts";
import type { SpecialPaths } from "#sdk/logical/special-paths.ts";

export type PluginRequest = Exclude<MessageInitShape<typeof RequestSchema>, Request>;
export type PluginResponse = Response;

export interface PluginFault {
  readonly type: number;
  readonly message: string;
  /** An HTTP status, for one of the types. */
  readonly code: number;
}

export interface PluginResult {
  /** The client's request waited for the plugin to start. Authorize it again, then resend it. */
  readonly isUnsent?: true;
  readonly response: PluginResponse | undefined;
  readonly fault: PluginFault | undefined;
  /** Keys of the plugin's storage to delete together with the commit of the response (wal-entries.ts). */
  readonly walKeys: readonly string[];
}

export interface MountId {
  readonly namespace: string;
  readonly accessor: string;
}

export interface PluginCall {
  readonly mount: MountId;
  readonly request: PluginRequest;
  readonly timeoutMs: number;
  /**
   * For a client's request. It is sent only to a running plugin that requires the same access for its path.
   */
  readonly authorizedBy?: SpecialPaths | undefined;
}

export interface PluginPort {
  /** Sends the request once. @throws EgressError for no response, VaultError if the plugin fails to start */
  handle(asking: PluginCall): Promise<PluginResult>;
  /** Whether the object that a request writes exists. @throws as `handle` */
  exists(asking: PluginCall): Promise<boolean>;
  /** Waits until the mount's plugin runs, and replaces it after a reload. @throws as `handle` */
  start(mount: MountId): Promise<void>;
  /** For the database engine. @throws as `DatabasePrograms.call` */
  callDatabase(asked: DatabaseCall): Promise<JsonObject>;
}

/** Prefixes in the mount's storage: the plugin's data, and the server's records for it. */
export const PLUGIN_DATA = "p/";
export const PLUGIN_ROTATIONS = "rotations/";

/** The unit of the plugin protocol. */
export function nanoseconds(seconds: number): bigint {
  return BigInt(Math.round(seconds * 1e9));
}

export function secondsOf(nanoseconds = 0n): number {
  return Math.round(Number(nanoseconds) / 1e9);
}

export function timestampOf(ms: number): { seconds: bigint; nanos: number } {
  return { seconds: BigInt(Math.floor(ms / 1000)), nanos: Math.floor(ms % 1000) * 1e6 };
}

/** Whether the response contains a secret with a lease. kv returns a lease duration without a lease. */
export function isLeased(response: PluginResponse | undefined): boolean {
  const internal = response?.secret?.internalData;
  return internal !== undefined && internal !== "" && internal !== "null";
}
