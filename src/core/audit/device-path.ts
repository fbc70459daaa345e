// Audit device paths. They become part of storage keys and metric names, so characters are restricted.
import { throwInvalid } from "#lib/base/vault-error.ts";

const MAX_LENGTH = 128;
const PLAIN = /^\w[\w.+-]*(?:\/\w[\w.+-]*)*\/$/;

/** With trailing slash. @throws VaultError invalid_request */
export function devicePath(path: string): string {
  const whole = path.endsWith("/") ? path : `${path}/`;
  if (whole.length > MAX_LENGTH) {
    throwInvalid(`the path of an audit device can have at most ${MAX_LENGTH} characters`);
  }
  if (PLAIN.test(whole)) return whole;
  throwInvalid('the path of an audit device can contain only letters, digits, "-", "_", "+", "." and "/"');
}

/** Whether one path is at or below the other. */
export function overlaps(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a);
}
