// Keys held in an HSM (sys/managed-keys). Engines get only public keys and the results of private key
// operations. Those do not change the HSM, so a handler may call them and be retried.

/** Exactly one is set and nonempty. */
export interface ManagedKeyReference {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
}

export interface ManagedKey {
  readonly id: string;
  readonly name: string;
  /** `oaep` decrypts; the others sign. */
  readonly scheme: "ecdsa" | "pkcs1v15" | "pss" | "oaep";
  /** A JSON Web Key. Generates a missing key pair if the settings allow it. @throws VaultError */
  publicJwk(): Promise<Readonly<Record<string, string>>>;
  /**
   * ECDSA signatures are DER.
   * @param hash the digest's algorithm, such as sha2-256; "none": the input is signed as is
   * @throws VaultError
   */
  sign(digest: Uint8Array, hash: string): Promise<Uint8Array>;
  /** By OAEP with SHA-256. @throws VaultError */
  decrypt(ciphertext: Uint8Array): Promise<Uint8Array>;
}

/** @throws VaultError invalid_request when there is no such key, or this mount may not use it */
export type FindManagedKey = (reference: ManagedKeyReference) => ManagedKey;
