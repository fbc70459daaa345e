// The fields of a secret that an engine reads at another path, for its caller.

import { encodeJson } from "#lib/base/json/json-text.ts";
import { parseKeepingNumbers } from "#lib/base/json/raw-json.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { OtherPaths } from "#sdk/logical/other-paths.ts";
import type { Reply } from "#sdk/logical/reply.ts";

export type SecretFields = Readonly<Record<string, unknown>>;

/** @returns undefined when there is no secret */
export function fieldsIn(
  others: Pick<OtherPaths, "mountOf">,
  path: string,
  reply: Reply | undefined,
): SecretFields | undefined {
  const content = reply?.rawData ?? reply?.data;
  if (!content) return undefined;
  const whole = parseKeepingNumbers("bytes" in content ? (content.bytes as Uint8Array) : encodeJson(content));
  const fields = isVersioned(others, path) ? (whole as { data?: unknown }).data : whole;
  return typeof fields === "object" && fields !== null ? (fields as SecretFields) : undefined;
}

/** Whether kv version 2 holds the path. */
export function isVersioned(others: Pick<OtherPaths, "mountOf">, path: string): boolean {
  const mount = others.mountOf(path);
  return isKvType(mount?.type) && mount?.options.version === "2";
}
