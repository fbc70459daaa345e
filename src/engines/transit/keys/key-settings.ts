/** Secret and public key of one version. */
export interface KeyMaterial {
  /** The key itself, or PKCS #8. Empty when only the public key was imported. */
  readonly secret: Uint8Array;
  /** SubjectPublicKeyInfo. Empty for a symmetric key. */
  readonly publicKey: Uint8Array;
}

export interface KeyVersion extends KeyMaterial {
  readonly number: number;
  readonly createdMs: number;
  /** Differs from the key that encrypts or signs, except for keys of type HMAC. */
  readonly hmacKey: Uint8Array;
  /** PEM, the key's own certificate first; "" for none. */
  readonly certificateChain: string;
}

export interface KeySettings {
  readonly derived: boolean;
  readonly convergent: boolean;
  readonly exportable: boolean;
  readonly allowPlaintextBackup: boolean;
  readonly deletionAllowed: boolean;
  /** The newest version was imported. */
  readonly imported: boolean;
  readonly allowImportedRotation: boolean;
  readonly softDeleted: boolean;
  /** 0: never. */
  readonly autoRotateSeconds: number;
  /** Size in bytes of a key of type HMAC; 0 for others. */
  readonly keySize: number;
  readonly minDecryption: number;
  /** 0: only the newest version. */
  readonly minEncryption: number;
  /** Older versions are permanently deleted; 0: none are. */
  readonly minAvailable: number;
}

export const NEW_KEY_SETTINGS: KeySettings = {
  derived: false,
  convergent: false,
  exportable: false,
  allowPlaintextBackup: false,
  deletionAllowed: false,
  imported: false,
  allowImportedRotation: false,
  softDeleted: false,
  autoRotateSeconds: 0,
  keySize: 0,
  minDecryption: 1,
  minEncryption: 0,
  minAvailable: 0,
};
