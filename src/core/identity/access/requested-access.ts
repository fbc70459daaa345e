// Validates the access that a user requests. Approvers rely on these strings, so they must not mislead.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { Capability } from "#sdk/logical/operation.ts";
import type { RequestedAccess } from "./access-request.ts";

export const accessFields = {
  paths: textList("API paths, such as secret/data/shop. A trailing * matches everything below."),
  capabilities: textList("create, read, update, patch, delete, list, scan. Default: read."),
  reason: text("Reason, shown to approvers."),
  ttl: withDefault("8h", seconds("How long the access is needed.")),
};

/** Only policies can grant `sudo` and similar capabilities. */
const REQUESTABLE: readonly Capability[] = ["create", "read", "update", "patch", "delete", "list", "scan"];
const MAX_PATHS = 10;
const MAX_PATH_LENGTH = 512;
const MAX_REASON_LENGTH = 500;
const DEFAULT_TTL_SECONDS = 8 * 60 * 60;
const MAX_TTL_SECONDS = 30 * 24 * 60 * 60;
// Control characters and bidirectional overrides.
const MISLEADING = /[\p{Cc}\p{Bidi_Control}]/u;
const UNSEEN = /[\p{C}\p{Default_Ignorable_Code_Point}]/u;

/** @throws VaultError invalid_request */
export function readAccess({
  paths = [],
  capabilities = [],
  reason = "",
  ttl,
}: FieldValues<typeof accessFields>): RequestedAccess {
  if (paths.length === 0) throwInvalid("paths must be supplied");
  if (paths.length > MAX_PATHS) throwInvalid(`more than ${MAX_PATHS} paths`);
  const ttlSeconds = requireTtl(ttl || DEFAULT_TTL_SECONDS);
  requireText("reason", reason);
  const words = capabilities.length > 0 ? capabilities : ["read"];
  const unknown = words.find((word) => !REQUESTABLE.includes(word as Capability));
  if (unknown !== undefined) throwInvalid(`capabilities: expected some of ${REQUESTABLE.join(", ")}`);
  return {
    paths: [...new Set(paths.map(pathOf))],
    capabilities: REQUESTABLE.filter((word) => words.includes(word)),
    reason,
    ttlSeconds,
  };
}

export function requireTtl(ttlSeconds: number): number {
  if (ttlSeconds > 0 && ttlSeconds <= MAX_TTL_SECONDS) return ttlSeconds;
  return throwInvalid("ttl: expected a duration of up to 30 days");
}

export function requireText(what: string, given: string): void {
  if (given.length > MAX_REASON_LENGTH)
    throwInvalid(`${what} is longer than ${MAX_REASON_LENGTH} characters`);
  if (MISLEADING.test(given)) throwInvalid(`${what} contains a control character`);
}

/** The path as policies match it. Only a final wildcard is allowed, so that approvers can read it. */
function pathOf(given: string): string {
  const path = given.replace(/^\/+/, "");
  if (path.length > MAX_PATH_LENGTH) throwInvalid(`a path is longer than ${MAX_PATH_LENGTH} characters`);
  if (UNSEEN.test(path)) throwInvalid("a path contains an invisible character");
  const segments = path.replace(/\/?\*?$/, "").split("/");
  if (segments.some((one) => ["", ".", "..", "+"].includes(one)) || /\*.|\{\{/.test(path))
    throwInvalid("expected paths such as secret/data/shop or secret/data/shop/*");
  return path;
}
