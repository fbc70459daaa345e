// The verifier that PostgreSQL stores in place of a password: SCRAM-SHA-256 (RFC 5803). A server that is sent
// a verifier never sees the password, not even in its log of statements.
import { pbkdf2 } from "node:crypto";
import { promisify } from "node:util";
import { utf8 } from "#lib/base/bytes.ts";
import { hmacOf } from "./hash-function.ts";
import { randomBytes } from "./secure-random.ts";
import { sha256 } from "./sha256.ts";

const ITERATIONS = 4096;
const SALT_BYTES = 16;
const DIGEST_BYTES = 32;
const derive = promisify(pbkdf2);

/** @param salt for tests only */
export async function scramVerifier(password: string, salt = randomBytes(SALT_BYTES)): Promise<string> {
  // Clients normalize non-ASCII passwords before hashing (RFC 4013).
  const salted = await derive(password.normalize("NFKC"), salt, ITERATIONS, DIGEST_BYTES, "sha256");
  const storedKey = sha256(hmacOf("sha2-256", salted, utf8("Client Key")));
  const serverKey = hmacOf("sha2-256", salted, utf8("Server Key"));
  return `SCRAM-SHA-256$${ITERATIONS}:${salt.toBase64()}$${storedKey.toBase64()}:${new Uint8Array(serverKey).toBase64()}`;
}
