// Handles POST /agent/v1/cache-clear: removes the selected responses from the cache. Their leases and tokens
// stay valid.
import { withoutSlashes } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonObjectOf } from "./bodies.ts";
import type { CachedResponses } from "./cached-responses.ts";

/** Names for `value` in error messages, by `type`. */
const VALUES: Readonly<Record<string, string>> = {
  request_path: "request path",
  lease: "lease",
  token: "token",
  token_accessor: "token accessor",
};

export function handleClearRequest(cached: CachedResponses, body: Uint8Array | undefined): void {
  const asked = jsonObjectOf(body);
  if (asked === undefined) throw rejected("the body must be a JSON object with type and value");
  const { type, value = "", namespace = "" } = asked;
  if (type === "all") {
    cached.forgetWhere(() => true);
    return;
  }
  const name = typeof type === "string" && Object.hasOwn(VALUES, type) ? VALUES[type] : undefined;
  if (name === undefined)
    throw rejected(`invalid type provided: it must be one of ${[...Object.keys(VALUES), "all"].join(", ")}`);
  if (typeof value !== "string" || value === "") throw rejected(`${name} not provided: value is missing`);
  if (type === "lease" || type === "token") cached.revoke({ kind: type, value });
  else if (type === "token_accessor") cached.revoke({ kind: "accessor", value });
  else {
    const path = value.replace(/^\/?(v1\/)?/, "");
    const wanted = withoutSlashes(String(namespace));
    cached.forgetWhere(({ request }) => request.namespace === wanted && request.path.startsWith(path));
  }
}

const rejected = (reason: string): VaultError =>
  new VaultError("invalid_request", `failed to clear cache: ${reason}`);
