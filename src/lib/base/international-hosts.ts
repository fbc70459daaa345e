// Node converts a non-ASCII host to Punycode in quadratic time, so check URLs before parsing them.
import { throwInvalid } from "./vault-error.ts";

const MAX_LENGTH = 512;
const MAX_TOTAL_LENGTH = 32_768;
/** The URL up to its path. The parser accepts backslashes, and skips tabs and line breaks. */
const ORIGIN = /^(?:[^:/]*:)?[/\\\t\r\n]*[^/\\?#]*/;
const INTERNATIONAL = /[%\u0080-\uffff]/;

/** @throws VaultError invalid_request */
export function limitInternationalHosts(urls: readonly string[]): void {
  let total = 0;
  for (const url of urls) {
    const origin = ORIGIN.exec(url)?.[0] ?? "";
    if (!INTERNATIONAL.test(origin)) continue;
    total += origin.length;
    if (origin.length > MAX_LENGTH || total > MAX_TOTAL_LENGTH) {
      throwInvalid(
        `non-ASCII hosts in URLs exceed the limit of ${MAX_LENGTH} characters each, or ${MAX_TOTAL_LENGTH} in total`,
      );
    }
  }
}
