// The CORS settings as stored: encrypted, and the same on every node.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

/** The record exists only while CORS is enabled. */
export interface CorsRecord {
  /** As browsers send them. */
  origins: readonly string[];
  /** Headers that pages may send in addition to the default ones. */
  headers: readonly string[];
}

export const corsRecord = jsonRecord<CorsRecord>("cors", 1);
export const CORS_KEY = clusterKey("core", "cors");

const DEFAULT_HEADERS = [
  "Content-Type",
  "X-Requested-With",
  "X-Vault-AWS-IAM-Server-ID",
  "X-Vault-MFA",
  "X-Vault-No-Request-Forwarding",
  "X-Vault-Wrap-Format",
  "X-Vault-Wrap-TTL",
  "X-Vault-Policy-Override",
  "Authorization",
  "X-Vault-Token",
];

/** A client that writes back what it read also names the default headers, so duplicates are dropped. */
export function allowedHeaders({ headers }: CorsRecord): string[] {
  const defaults = new Set(DEFAULT_HEADERS.map((name) => name.toLowerCase()));
  return [...DEFAULT_HEADERS, ...headers.filter((name) => !defaults.has(name.toLowerCase()))];
}

export interface CorsRules {
  readonly origins: readonly string[];
  readonly headers: readonly string[];
}

/** The list of headers is only computed for preflight requests. */
export function corsRulesOf(cors: CorsRecord): CorsRules {
  return {
    origins: cors.origins,
    get headers() {
      return allowedHeaders(cors);
    },
  };
}
