// How a device writes values that may be secret, as finished JSON: salted hashes, or `log_raw` plain text.
import { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import type { AuditSubject } from "../../model/audit-log.ts";

export interface ValueText {
  ofText(value: string): string;
  /** @param value UTF-8 text, or any bytes at all */
  ofBytes(value: Uint8Array): string;
  /** @param digits a JSON number as it was written */
  ofNumber(digits: Uint8Array): string;
}

const HASH_MARK = "hmac-sha256:";

/** Hashes under the device's own salt, as `sys/audit-hash` computes them. */
export class HashedValues implements ValueText {
  readonly #key: HmacSha256Key;
  /** Hash of the empty string, the most frequent value. */
  readonly #empty: string;

  constructor(salt: Uint8Array) {
    this.#key = new HmacSha256Key(salt);
    this.#empty = HASH_MARK + this.#key.hex("");
  }

  ofText(value: string): string {
    return `"${this.hash(value)}"`;
  }

  ofBytes(value: Uint8Array): string {
    return `"${this.hash(value)}"`;
  }

  ofNumber(digits: Uint8Array): string {
    return this.ofBytes(digits);
  }

  hash(value: string | Uint8Array): string {
    return value.length === 0 ? this.#empty : HASH_MARK + this.#key.hex(value);
  }
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export const CLEAR_VALUES: ValueText = {
  ofText: (value) => JSON.stringify(value),
  ofBytes: (value) => JSON.stringify(decoder.decode(value)),
  ofNumber: (digits) => decoder.decode(digits),
};

/** How data is written: by the device's rule, except for keys that its mount exempts. */
export interface DataRules {
  values: ValueText;
  /** `audit_non_hmac_request_keys` or `…_response_keys` of the mount. */
  clearKeys: ReadonlySet<string>;
}

const NOTHING: ReadonlySet<string> = new Set();

/** Unseal keys and root tokens are always hashed, whatever the settings of device and mount. */
export function dataRules(
  { carriesKeys }: AuditSubject,
  { values, hashedValues }: { values: ValueText; hashedValues: ValueText },
  clearKeys: ReadonlySet<string>,
): DataRules {
  return carriesKeys ? { values: hashedValues, clearKeys: NOTHING } : { values, clearKeys };
}
