// Asks a plugin to clean up after interrupted requests, as Vault does every minute.
import { utf8 } from "#lib/base/bytes.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { PluginRequest, PluginResult } from "./plugin-port.ts";

/** The protocol's error types for an unsupported operation or path. */
const UNSUPPORTED = new Set([5, 6]);

/** @param isImmediate plugins otherwise ignore what is newer than ten minutes */
export function rollbackRequest(isImmediate: boolean): PluginRequest {
  const data = utf8(isImmediate ? '{"immediate":true}' : "{}");
  return { id: randomUuid(), operation: "rollback", path: "", data };
}

/** @throws Error with the plugin's message. Not every plugin has something to clean up */
export function requireRolledBack({ fault }: Pick<PluginResult, "fault">): void {
  if (fault && !UNSUPPORTED.has(fault.type)) throw new Error(fault.message);
}
