// Keys that a hardware module keeps (sys/managed-keys). Engines get their public halves, and what the private
// ones have made. Asking for that changes nothing in the module, so a handler may do it, and do it again
// after a conflict.

/** One of both; the other is absent or empty. */
export interface ManagedKeyReference {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
}

export interface ManagedKey {
  readonly id: string;
  readonly name: string;
  /** What its mechanism does. `ecdsa` and the next two are signatures. */
  readonly scheme: "ecdsa" | "pkcs1v15" | "pss" | "oaep";
  /**
   * A JSON Web Key. Makes the pair if there is none, and the key's settings allow that. @throws VaultError
   */
  publicJwk(): Promise<Readonly<Record<string, string>>>;
  /**
   * ECDSA as DER.
   * @param hash which made the digest, such as sha2-256; "none": the input is signed as it is
   * @throws VaultError
   */
  sign(digest: Uint8Array, hash: string): Promise<Uint8Array>;
  /** By OAEP with SHA-256. @throws VaultError */
  decrypt(ciphertext: Uint8Array): Promise<Uint8Array>;
}

/** @throws VaultError invalid_request when there is no such key, or this mount may not use it */
export type FindManagedKey = (reference: ManagedKeyReference) => ManagedKey;
