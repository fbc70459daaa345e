// Hashes passwords for other programs, such as nginx and Prometheus. Hashes are salted, so they are cached:
// otherwise the file would change with each rendering.
import { hashBcrypt } from "#lib/crypto/bcrypt.ts";
import { ResultCache } from "../../result-cache.ts";
import { toBuffer } from "../../text/byte-text.ts";
import { define, type Functions } from "../define.ts";

const hashes = new ResultCache<string>();

/** sprig returns this text instead of an error. */
const TOO_LONG = "failed to encrypt string with bcrypt: bcrypt: password length exceeds 72 bytes";

const hashOf = (password: string, account: string): string =>
  hashes.resultOf(JSON.stringify([account, password]), () => hashBcrypt(toBuffer(password)) ?? TOO_LONG);

export const SPRIG_PASSWORDS: Functions = {
  bcrypt: define(["string"], (password) => hashOf(password, "")),
  htpasswd: define(["string", "string"], (account, password) =>
    account.includes(":") ? `invalid username: ${account}` : `${account}:${hashOf(password, account)}`,
  ),
};
