// The fields of a secret that an engine reads at another path, for its caller.
import { encodeJson } from "#lib/base/json/json-text.ts";
import { parseKeepingNumbers } from "#lib/base/json/raw-json.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";

export type SecretFields = Readonly<Record<string, unknown>>;

/** @returns undefined when there is no secret */
export function fieldsIn(
  others: Pick<SubRequests, "mountOf">,
  path: string,
  response: Response | undefined,
): SecretFields | undefined {
  const content = response?.rawData ?? response?.data;
  if (!content) return undefined;
  const whole = parseKeepingNumbers("bytes" in content ? (content.bytes as Uint8Array) : encodeJson(content));
  const fields = isVersioned(others, path) ? (whole as { data?: unknown }).data : whole;
  return typeof fields === "object" && fields !== null ? (fields as SecretFields) : undefined;
}

/** Whether the path is in a KV v2 mount. */
export function isVersioned(others: Pick<SubRequests, "mountOf">, path: string): boolean {
  const mount = others.mountOf(path);
  return isKvType(mount?.type) && mount?.options.version === "2";
}
