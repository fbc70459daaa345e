// Limits of requests to Vault's API, checked before anything is allocated for them.
import type { JsonLimits } from "#lib/base/json/json-limits.ts";

export const MAX_TOKEN_HEADER_BYTES = 8192;
export const MAX_QUERY_PARAMETERS = 1000;
/** No unauthenticated path needs a larger body. */
export const LARGE_BODY_BYTES = 1024 * 1024;

/** Per listener (`max_request_size` and related settings). */
export interface RequestLimits {
  maxBodyBytes: number;
  maxDurationSeconds: number;
  json: JsonLimits;
}
