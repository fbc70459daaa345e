// Node converts a non-ASCII host to Punycode in quadratic time, so check URLs before parsing them.
import { throwInvalid } from "./vault-error.ts";

const MAX_LENGTH = 512;
const MAX_TOTAL_LENGTH = 32_768;
/** The URL up to its path. The parser accepts backslashes, and skips tabs and line breaks. */
const ORIGIN = /^(?:[^:/]*:)?[/\\\t\r\n]*[^/\\?#]*/;
const INTERNATIONAL = /[%\u0080-\uffff]/;

/** Drops the URLs that exceed a limit. Use it for stored lists, which may predate the limits. */
export function withinHostLimits(urls: readonly string[]): string[] {
  let total = 0;
  return urls.filter((url) => {
    const origin = ORIGIN.exec(url)?.[0] ?? "";
    if (!INTERNATIONAL.test(origin)) return true;
    if (origin.length > MAX_LENGTH) return false;
    total += origin.length;
    return total <= MAX_TOTAL_LENGTH;
  });
}

/** @throws VaultError invalid_request */
export function limitInternationalHosts(urls: readonly string[]): void {
  if (withinHostLimits(urls).length === urls.length) return;
  throwInvalid(
    `non-ASCII hosts in URLs exceed the limit of ${MAX_LENGTH} characters each, or ${MAX_TOTAL_LENGTH} in total`,
  );
}
