// The port between a seal and the key of a service that encrypts small texts: another cluster's transit
// engine, or the key service of a cloud.
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";

export interface WrappedDataKey {
  /** The name of the guarding key, with its version where it has one; not secret. */
  readonly keyId: string;
  /** As the service wrote it. */
  readonly ciphertext: string;
}

/** @typeParam Settings what may change while the seal is open */
export interface RemoteKey<Settings = unknown> {
  encrypt(plaintext: Uint8Array): Promise<WrappedDataKey>;
  /** The caller must wipe the plaintext. @throws ForeignCiphertextError, and as `encrypt` */
  decrypt(wrapped: WrappedDataKey): Promise<Uint8Array>;
  /** Whether the service may have written this text. */
  isCiphertext(text: string): boolean;
  /** The reason of a failed call, for an operator's log; without this method it is the error's message. */
  describe?(error: unknown): string;
  /** Adopts other settings. A key out of the new credentials' reach no longer opens what it has wrapped. */
  reload(settings: Settings): void;
  /** Ends background work and forgets credentials; calls under way may fail. */
  close(): Promise<void>;
}

/** Another key made the ciphertext: no retry helps. */
export class ForeignCiphertextError extends Error {
  /** @param reason the refusal of the service, or a sentence */
  constructor(reason: unknown) {
    super(reason instanceof Error ? reason.message : String(reason));
    this.name = "ForeignCiphertextError";
  }
}

const MAX_CIPHERTEXT = 8192;

/** Base64 as services write it. Text that differs only in the unused bits at its end was changed since. */
export function isBase64Ciphertext(text: string): boolean {
  const bytes = text.length > MAX_CIPHERTEXT ? undefined : decodeBase64(text);
  return bytes !== undefined && bytes.length > 0 && encodeBase64(bytes) === text;
}
