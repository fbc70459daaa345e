/** Limits on a JSON document, checked while its bytes are scanned and before any value is created. */
export interface JsonLimits {
  /** Nested objects and arrays. */
  maxDepth: number;
  /** Bytes of one string or name, as written. */
  maxStringBytes: number;
  /** Strings in all, names included. */
  maxStrings: number;
  /** Members of one object. */
  maxObjectEntries: number;
  /** Elements of one array. */
  maxArrayElements: number;
  /** Values of any kind, containers included, and names. */
  maxTokens: number;
  /** Estimated memory of the parsed document. */
  maxMemoryBytes: number;
}

/** Vault's and OpenBao's defaults where they have one. */
export const DEFAULT_JSON_LIMITS: JsonLimits = {
  maxDepth: 500,
  maxStringBytes: 1024 * 1024,
  maxStrings: 100_000,
  maxObjectEntries: 10_000,
  maxArrayElements: 10_000,
  maxTokens: 500_000,
  maxMemoryBytes: 34_078_720,
};

/** `shape`: a disallowed structure, such as too deep. `size`: a count or length exceeds its limit. */
export type JsonErrorKind = "syntax" | "duplicate" | "shape" | "size";

/** The message names the rule or the limit, never a value. */
export class JsonError extends Error {
  readonly kind: JsonErrorKind;

  constructor(kind: JsonErrorKind, message: string) {
    super(message);
    this.name = "JsonError";
    this.kind = kind;
  }
}
