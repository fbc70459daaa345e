// The files that receive the agent's token, or a wrapping token.
import { readFileSync } from "node:fs";
import { decodeBase64, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { formatDurationShort } from "#lib/base/duration.ts";
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { decodeText } from "#lib/base/text-file.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { NONCE_BYTES, seal } from "#lib/crypto/aes-gcm.ts";
import { keyOfSecret, X25519Key } from "#lib/crypto/x25519.ts";
import { replaceFile } from "../files/replace-file.ts";
import { Backoff, pause } from "../process/backoff.ts";
import { type EncryptionSettings, type FileSinkSettings, NEW_TOKEN_MODE } from "../settings/auto-auth.ts";
import { jsonLine, wrappingHeaders, wrappingText } from "./wrapping.ts";

const FIRST_RETRY_MS = 1000;
const MAX_RETRY_MS = 60_000;
const FILE = { newPermissions: NEW_TOKEN_MODE, isCredential: true, keepsBackup: false, makesFolders: false };

export class TokenSinks {
  readonly #client: VaultClient;
  readonly #logger: Logger;
  readonly #encryptions: Map<string, TokenEncryption>;
  /** Shared with the sinks before a reload, which can still start a write until they are stopped. */
  readonly #writes: Set<Promise<unknown>>;
  #stop = new AbortController();

  /**
   * @param client without a token
   * @param before the sinks before a reload, whose readers' keys stay in use
   */
  constructor(client: VaultClient, logger: Logger, before?: TokenSinks) {
    this.#client = client;
    this.#logger = logger;
    this.#encryptions = before === undefined ? new Map() : before.#encryptions;
    this.#writes = before === undefined ? new Set() : before.#writes;
  }

  /**
   * Retries.
   * @param onWritten called for each sink, since another one may wait indefinitely for its reader's key
   * @returns whether all sinks have the token; false if another call or `stop` came first
   */
  async write(
    token: string,
    sinks: readonly FileSinkSettings[],
    onWritten?: (path: string) => void,
  ): Promise<boolean> {
    this.#stop.abort();
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    const writeOne = async (sink: FileSinkSettings): Promise<void> => {
      await this.#keepTrying(token, sink, signal);
      if (!signal.aborted) onWritten?.(sink.path);
    };
    await Promise.all(sinks.map(writeOne));
    return !signal.aborted;
  }

  /** Resolves when no file is being written. Exiting earlier could leave a temporary file with the token. */
  get written(): Promise<unknown> {
    return Promise.allSettled(this.#writes);
  }

  stop(): void {
    this.#stop.abort();
  }

  /** @returns the token of the previous agent; undefined where no sink has it unencrypted */
  earlier(sinks: readonly FileSinkSettings[]): string | undefined {
    for (const { path, wrapMs, encryption } of sinks) {
      if (wrapMs !== undefined || encryption !== undefined) continue;
      try {
        const token = readFileSync(path, "utf8").trim();
        if (token !== "") return token;
      } catch {
        // There is no file yet, or it belongs to another user.
      }
    }
    return undefined;
  }

  async #keepTrying(token: string, sink: FileSinkSettings, signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(FIRST_RETRY_MS, MAX_RETRY_MS);
    while (!signal.aborted) {
      try {
        const plain = sink.wrapMs === undefined ? token : await this.#wrapped(token, sink.wrapMs);
        const { encryption } = sink;
        const text = encryption ? this.#encryptionFor(encryption).encrypted(plain) : plain;
        const { user, group, mode: permissions } = sink;
        if (signal.aborted) return;
        const writing = replaceFile(sink.path, utf8(text), { ...FILE, user, group, permissions });
        this.#writes.add(writing);
        await writing.finally(() => this.#writes.delete(writing));
        return;
      } catch (error) {
        if (signal.aborted) return;
        const waitMs = backoff.next();
        const reason = `the token cannot be written to ${sink.path}: ${(error as Error).message}`;
        this.#logger.error(reason, { next_try_in: formatDurationShort(Math.round(waitMs)) });
        await pause(waitMs, signal);
      }
    }
  }

  async #wrapped(token: string, lifeMs: number): Promise<string> {
    const client = this.#client.with({ token: Secret.ofText(token) });
    const request = { method: "PUT", path: "sys/wrapping/wrap", json: { token } };
    return wrappingText(await client.envelope({ ...request, headers: wrappingHeaders(lifeMs) }));
  }

  /** Returns the same encryption, with the same key pair, for the same settings. */
  #encryptionFor(settings: EncryptionSettings): TokenEncryption {
    const name = JSON.stringify(settings);
    const known = this.#encryptions.get(name) ?? new TokenEncryption(settings);
    this.#encryptions.set(name, known);
    return known;
  }
}

/** Encrypts the token for a reader's public key file, in the format of Vault Agent's `dh_type`. */
class TokenEncryption {
  readonly #settings: EncryptionSettings;
  readonly #own = new X25519Key();
  /** The first key is used until the agent exits, since an attacker may replace the file later. */
  #reader: Uint8Array | undefined;

  constructor(settings: EncryptionSettings) {
    this.#settings = settings;
  }

  /** @returns the envelope as JSON. @throws Error that names the file of the reader's key */
  encrypted(text: string): string {
    const { derivesKey, associatedData } = this.#settings;
    this.#reader ??= this.#readKey();
    const secret = this.#own.secretWith(this.#reader);
    const key = derivesKey ? keyOfSecret(secret, this.#own.publicKey, this.#reader) : secret;
    const sealed = seal(key, utf8(text), utf8(associatedData));
    return jsonLine({
      curve25519_public_key: encodeBase64(this.#own.publicKey),
      nonce: encodeBase64(sealed.subarray(0, NONCE_BYTES)),
      encrypted_payload: encodeBase64(sealed.subarray(NONCE_BYTES)),
    });
  }

  #readKey(): Uint8Array {
    const { keyFile } = this.#settings;
    try {
      const { curve25519_public_key: key } = JSON.parse(decodeText(readFileSync(keyFile)) ?? "");
      const bytes = typeof key === "string" ? decodeBase64(key) : undefined;
      if (bytes?.length === 32) return bytes;
    } catch (error) {
      if (!(error instanceof SyntaxError))
        throw new Error(`dh_path: ${(error as Error).message}`, { cause: error });
    }
    throw new Error(`dh_path: ${keyFile} must be JSON with curve25519_public_key, 32 bytes in Base64`);
  }
}
