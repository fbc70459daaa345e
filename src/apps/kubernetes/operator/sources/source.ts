// What a source returns for a resource: the content of its Secret, and when to sync again.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { parseDurationMs } from "#lib/base/duration.ts";
import { isJsonObject, type Json, type JsonObject, parseJson, stringifyJson } from "#lib/client/json-text.ts";
import type { ServerCall } from "../access/resource-logins.ts";
import type { ServerAccess } from "../access/server-access.ts";
import type { References } from "../cluster/kinds.ts";
import type { ClusterClient, KubernetesObject } from "../cluster/objects.ts";
import type { SecretSelection } from "../cluster/source-secrets.ts";
import { Rejection } from "../rejection.ts";
import type { Outcome } from "../target/resource-status.ts";
import type { SecretData, Target } from "../target/target.ts";

export interface ResourceCall {
  readonly owner: KubernetesObject;
  readonly cluster: ClusterClient;
  readonly references: References;
  /** Another client has changed or deleted the resource's Secret. */
  readonly isSecretChanged: boolean;
  /** Syncs on events for this path, even if it does not exist yet. A trailing slash watches for new names. */
  readonly follow: (path: string) => void;
  /** Changes of these Secrets in its namespace start another sync, too. */
  readonly followSecrets: (selection: SecretSelection) => void;
  readonly open: (access: ServerAccess) => Promise<ServerCall>;
  /**
   * Resolves how to reach the server. During deletion it reuses the last result, since a store or Secret may
   * already be gone, as in a deleted namespace. @param name of what is resolved
   */
  readonly lastly: <T>(name: string, find: () => Promise<T>) => Promise<T>;
}

/** For resources with one login. */
export interface SourceCall extends ResourceCall, ServerCall {}

export interface SourceResponse {
  /** `undefined`: the Secret stays as it is. */
  readonly data: SecretData | undefined;
  /** The secret was deleted on the server, and the Secret has to be deleted, too. */
  readonly isGone?: true;
  /** `undefined`: only after a change. */
  readonly resyncAfterMs: number | undefined;
  /** Further fields of the resource's status. */
  readonly status?: Readonly<Record<string, unknown>>;
  /** Called once the Secret has the new content: revokes the credentials that it replaced. */
  readonly endReplaced?: (() => Promise<void>) | undefined;
  /** Overrides what the resource describes. */
  readonly target?: Partial<Target>;
  /** Of resources that write no Secret. */
  readonly outcome?: Outcome;
}

/** The value for a Secret: text as it is, anything else as JSON. */
export function bytesOf(value: Json): Uint8Array {
  return utf8(typeof value === "string" ? value : stringifyJson(value));
}

/** @returns `undefined` if it is not a JSON object */
export function jsonObjectIn(bytes: Uint8Array): JsonObject | undefined {
  try {
    const value = parseJson(utf8Text(bytes));
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export function dataOf(fields: JsonObject): Map<string, Uint8Array> {
  return new Map(Object.entries(fields).map(([name, value]) => [name, bytesOf(value)]));
}

/** @param text such as 30s, 1m or 24h; absent or empty: `defaultMs`. @throws Rejection */
export function intervalMs<T>(text: string | undefined, field: string, defaultMs: T): number | T {
  if (!text) return defaultMs;
  const ms = parseDurationMs(text);
  if (typeof ms === "number") return ms;
  throw new Rejection("InvalidSpec", `${field} is "${text}": write a duration such as 30s or 24h`);
}
