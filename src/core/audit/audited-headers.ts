// The request headers that audit entries include: only registered ones, each hashed or in plain text.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { StateCache } from "../state/state-cache.ts";

export interface HeaderRule {
  hmac: boolean;
}

/** By lower-case name. */
export type HeaderRules = ReadonlyMap<string, HeaderRule>;

interface StoredHeaders {
  headers: readonly [name: string, rule: HeaderRule][];
}

export const headersRecord = jsonRecord<StoredHeaders>("audited-headers", 1);
/** Cannot collide with device keys, which end in a slash. */
export const HEADERS_KEY = clusterKey("audit", "request-headers");

/** The default, as in Vault: headers that identify the client program, and related requests. */
const DEFAULTS: StoredHeaders = {
  headers: ["correlation-id", "user-agent", "x-correlation-id"].map((name) => [name, { hmac: false }]),
};

export function headersIn(stored: StoredHeaders | undefined): Map<string, HeaderRule> {
  return new Map((stored ?? DEFAULTS).headers);
}

/** This thread's view of the registered headers. */
export class AuditedHeaders {
  readonly #cache: StateCache;
  #stored: StoredHeaders | undefined;
  #rules: HeaderRules = headersIn(undefined);

  constructor(cache: StateCache) {
    this.#cache = cache;
  }

  get rules(): HeaderRules {
    const stored = this.#cache.read(headersRecord, HEADERS_KEY).value;
    if (stored !== this.#stored) {
      this.#stored = stored;
      this.#rules = headersIn(stored);
    }
    return this.#rules;
  }
}
