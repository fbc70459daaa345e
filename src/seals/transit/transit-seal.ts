// The transit seal, which uses another cluster's transit engine.
import { ApiError } from "#lib/client/response.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { EnvelopeSeal } from "../envelope-seal.ts";
import { base64At, textAt, UnusableResponseError } from "../json-response.ts";
import { ForeignCiphertextError, type RemoteKey, type WrappedDataKey } from "../remote-key.ts";
import type { SealKind } from "../seal.ts";
import { describePeerFailure, type PeerDependencies, PeerSession, remedyFor } from "./peer-session.ts";
import type { TransitSettings } from "./transit-settings.ts";

export const TRANSIT: SealKind = { type: "transit", unsealsBy: "itself" };

export class TransitSeal extends EnvelopeSeal<TransitSettings> {
  readonly #session: PeerSession;

  constructor(settings: TransitSettings, dependencies: PeerDependencies) {
    const session = new PeerSession(settings, dependencies);
    super(TRANSIT, new TransitKey(session, settings));
    this.#session = session;
  }

  /** Expiry of the token for the peer; `undefined`: it never expires, or its expiry is unknown. */
  get tokenTtlSeconds(): number | undefined {
    return this.#session.tokenTtlSeconds;
  }
}

/** As the engine writes it: `vault:v3:` and base64. */
const CIPHERTEXT = /^vault:v([1-9][0-9]{0,8}):[A-Za-z0-9+/]+={0,2}$/;
const MAX_CIPHERTEXT = 4096;

/** The key's version; `undefined` for text that no transit engine wrote. */
function ciphertextVersion(ciphertext: string): number | undefined {
  const match = ciphertext.length <= MAX_CIPHERTEXT ? CIPHERTEXT.exec(ciphertext) : null;
  return match ? Number(match[1]) : undefined;
}

function ciphertextIn(response: Uint8Array): string | undefined {
  return textAt(response, "data", "ciphertext");
}

class TransitKey implements RemoteKey<TransitSettings> {
  readonly #session: PeerSession;
  readonly #mountPath: string;
  readonly #name: string;
  /** The highest version in use. A rewrap under an older one would look like a replaced key. */
  #version = 0;

  constructor(session: PeerSession, { mountPath, keyName }: { mountPath: string; keyName: string }) {
    this.#session = session;
    this.#mountPath = mountPath;
    this.#name = keyName;
  }

  /** @throws CredentialError, ApiError, TransportError, UnusableResponseError */
  async encrypt(plaintext: Uint8Array): Promise<WrappedDataKey> {
    const body = new JsonBytes().literal('{"plaintext":').base64(plaintext).literal("}").finish().bytes;
    const ciphertext = await this.#call("encrypt", body, ciphertextIn);
    const version = ciphertext === undefined ? undefined : ciphertextVersion(ciphertext);
    if (ciphertext === undefined || version === undefined) {
      throw new UnusableResponseError("the peer's response contains no ciphertext");
    }
    this.#version = version;
    return { ciphertext, keyId: `${this.#mountPath}/${this.#name}:v${version}` };
  }

  async decrypt({ ciphertext }: WrappedDataKey): Promise<Uint8Array> {
    this.#version = Math.max(this.#version, ciphertextVersion(ciphertext) ?? 0);
    const body = new JsonBytes().literal('{"ciphertext":').text(ciphertext).literal("}").finish().bytes;
    try {
      const plaintext = await this.#call("decrypt", body, (response) =>
        base64At(response, "data", "plaintext"),
      );
      if (plaintext) return plaintext;
    } catch (error) {
      const isRejected = error instanceof ApiError && error.status === 400 && !error.isStale;
      throw isRejected ? new ForeignCiphertextError(describePeerFailure(error)) : error;
    }
    throw new UnusableResponseError("the peer's response contains no plaintext");
  }

  isCiphertext(text: string): boolean {
    return ciphertextVersion(text) !== undefined;
  }

  describe(error: unknown): string {
    return [describePeerFailure(error), remedyFor(error) ?? []].flat().join("; ");
  }

  /** Applies new credentials and certificates; the peer and its key stay. */
  reload(settings: TransitSettings): void {
    this.#session.reload(settings);
  }

  close(): Promise<void> {
    return this.#session.close();
  }

  async #call<T>(
    operation: "encrypt" | "decrypt",
    body: Uint8Array,
    read: (response: Uint8Array) => T,
  ): Promise<T> {
    const isOutdated = (stale: Uint8Array): boolean =>
      operation === "encrypt" && (ciphertextVersion(ciphertextIn(stale) ?? "") ?? 0) < this.#version;
    let response: Uint8Array | undefined;
    try {
      response = await this.#session.send(`${this.#mountPath}/${operation}/${this.#name}`, body, isOutdated);
      return read(response);
    } finally {
      body.fill(0);
      response?.fill(0);
    }
  }
}
