// A token issuer that publishes a discovery document (OpenID Connect Discovery 1.0, §4).
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { claimsOf, KeySet } from "./key-set.ts";

const MAX_AGE_MS = 600_000;
/** Delay after a failed fetch. */
const RETRY_MS = 30_000;

interface Published {
  readonly url: string;
  readonly readAtMs: number;
  readonly issuer: string;
  readonly keysUrl: string;
}

export class PublishedIssuer {
  readonly #egress: Egress;
  readonly #logger: Logger;
  readonly #keys: KeySet;
  #published: Published | undefined;

  constructor(egress: Egress, logger: Logger) {
    this.#egress = egress;
    this.#logger = logger;
    this.#keys = new KeySet(egress, logger);
  }

  /**
   * Returns the claims if this issuer signed and issued them. Does not check validity period or audience.
   * @param url of the document. @throws VaultError upstream_failed
   */
  async verify(url: string, token: string, algorithms: readonly string[]): Promise<JsonObject | undefined> {
    if (claimsOf(token) === undefined) return undefined;
    const { issuer, keysUrl } = await this.#read(url);
    const claims = await this.#keys.verify(token, algorithms, { url: keysUrl, caPem: "", namedBy: url });
    return claims?.iss === issuer ? claims : undefined;
  }

  /** A stale document stays in use while the issuer is unreachable, and few logins wait for it. */
  async #read(url: string): Promise<Published> {
    const known = this.#published?.url === url ? this.#published : undefined;
    if (known && performance.now() - known.readAtMs < MAX_AGE_MS) return known;
    try {
      const { status, text } = await this.#egress.request({ method: "GET", url });
      const { issuer, jwks_uri: keysUrl } = status === 200 ? JSON.parse(text) : {};
      if (typeof issuer !== "string" || typeof keysUrl !== "string" || !URL.canParse(keysUrl))
        throw new Error(`the response has status ${status} and names no issuer with keys`);
      this.#published = { url, readAtMs: performance.now(), issuer, keysUrl };
      return this.#published;
    } catch (error) {
      if (known) {
        this.#published = { ...known, readAtMs: performance.now() - MAX_AGE_MS + RETRY_MS };
        return this.#published;
      }
      const reason = error instanceof SyntaxError ? "the response is not JSON" : (error as Error).message;
      this.#logger.warn("cannot fetch the token issuer's discovery document", { reason });
      throw new VaultError(
        "upstream_failed",
        "the token's issuer returned an unexpected response; see the server's log for the reason",
      );
    }
  }
}
