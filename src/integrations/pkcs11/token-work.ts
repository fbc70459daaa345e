// The serializable requests and responses between the server and the process of a PKCS#11 (2.40) module.

/** The token with all of these properties. */
export interface TokenAddress {
  /** In decimal, because it can use all 64 bits. */
  readonly slot?: string | undefined;
  readonly label?: string | undefined;
  readonly serial?: string | undefined;
}

export interface TokenAccess {
  readonly token: TokenAddress;
  readonly pin: Uint8Array;
}

/** A key or key pair. At least one of label and ID is set. */
export interface KeyAddress {
  readonly label?: string | undefined;
  /** CKA_ID in hexadecimal. */
  readonly id?: string | undefined;
}

export type KeyType = "aes" | "hmac" | "rsa" | "ec";
export type TokenHash = "sha1" | "sha224" | "sha256" | "sha384" | "sha512";
export type TokenCurve = "P-256" | "P-384" | "P-521";

export type NewKey =
  | { readonly type: "aes" | "hmac" }
  | { readonly type: "rsa"; readonly bits: number; readonly use: "sign" | "decrypt" }
  | { readonly type: "ec"; readonly curve: TokenCurve };

export interface FoundKey {
  readonly id: string;
  readonly type: KeyType;
}

export type Mechanism =
  | { readonly name: "aes-gcm" | "aes-cbc-pad"; readonly iv: Uint8Array }
  | { readonly name: "rsa-oaep"; readonly hash: TokenHash }
  | { readonly name: "rsa-pss"; readonly hash: TokenHash; readonly saltLength: number }
  | { readonly name: "rsa-pkcs1" | "ecdsa" | "hmac-sha256" };

export interface KeyUse {
  readonly verb: "Encrypt" | "Decrypt" | "Sign";
  readonly key: KeyAddress;
  readonly mechanism: Mechanism;
  readonly data: Uint8Array;
}

/** A JSON Web Key (RFC 7517). */
export type PublicJwk = Readonly<Record<string, string>>;

export interface TokenOperations {
  /** Secret and private keys, by their ids. */
  find(key: KeyAddress): readonly FoundKey[];
  /** Generates a key that never leaves the token. @returns false if the label already has such a key */
  make(wanted: { readonly label: string; readonly key: NewKey }): boolean;
  publicKey(key: KeyAddress): PublicJwk;
  /** Signs digests; an ECDSA signature is r ‖ s. An IV that the token chose follows the GCM tag. */
  use(use: KeyUse): Uint8Array;
}

export type OperationName = keyof TokenOperations;
type ArgumentOf<K extends OperationName> = Parameters<TokenOperations[K]>[0];
export type ResponseOf<K extends OperationName> = ReturnType<TokenOperations[K]>;

export interface HsmRequest<K extends OperationName = OperationName> {
  readonly access: TokenAccess;
  readonly operation: K;
  readonly argument: ArgumentOf<K>;
}

/** To the child process. */
export interface RequestMessage extends HsmRequest {
  readonly id: number;
  /** Names of rejected PINs, which are not sent to the tokens again. */
  readonly rejectedPins: readonly string[];
  /** Changes when an operator allows another try: the process then forgets the PINs that it saw rejected. */
  readonly pinRound: number;
  /** Names of PINs that were rejected in any round and not accepted since. They outlive an idle process. */
  readonly suspectPins: readonly string[];
}

export type TokenFailure =
  /** Retrying cannot help: the PIN must change. */
  | "PIN refused"
  /** The token, or the whole module, may be back later. */
  | "away"
  | "no such key"
  /** Rejected by the token for any other reason. */
  | "refused";

/** From the child process. */
export type ResponseMessage = { readonly id: number; readonly suspectPins: readonly string[] } & (
  | { readonly value: unknown }
  | { readonly failure: TokenFailure; readonly message: string; readonly rejectedPin?: string | undefined }
);

/** The message names tokens and keys, and holds no secret. */
export class TokenError extends Error {
  readonly failure: TokenFailure;

  constructor(failure: TokenFailure, message: string) {
    super(message);
    this.name = "TokenError";
    this.failure = failure;
  }
}

/** The library's process hung or exited, which fails every call that waits for it. */
export class LibraryError extends TokenError {
  constructor(message: string) {
    super("away", message);
  }
}
