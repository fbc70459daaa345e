// A PKCS#11 library, called through node:ffi. Numbers (CK_ULONG) and pointers have 8 bytes and structures no
// padding, as on Linux and macOS.
import type { DynamicLibrary } from "node:ffi";

/** n: a number; b: one byte; p: a pointer, given as bytes. */
const SIGNATURES = {
  C_Initialize: "p",
  C_Finalize: "p",
  C_GetSlotList: "bpp",
  C_GetTokenInfo: "np",
  C_OpenSession: "nnppp",
  C_CloseAllSessions: "n",
  C_Login: "nnpn",
  C_Logout: "n",
  C_FindObjectsInit: "npn",
  C_FindObjects: "npnp",
  C_FindObjectsFinal: "n",
  C_GetAttributeValue: "nnpn",
  C_GenerateKey: "nppnp",
  C_GenerateKeyPair: "nppnpnpp",
  C_EncryptInit: "npn",
  C_Encrypt: "npnpp",
  C_DecryptInit: "npn",
  C_Decrypt: "npnpp",
  C_SignInit: "npn",
  C_Sign: "npnpp",
} as const;

export type FunctionName = keyof typeof SIGNATURES;
export type CryptokiArgument = number | bigint | Uint8Array | null;

const TYPES = { n: "uint64", b: "uint8", p: "pointer" } as const;

/** Common return codes; the others are shown as numbers. */
export const CODES = {
  HOST_MEMORY: 0x2,
  SLOT_ID_INVALID: 0x3,
  GENERAL_ERROR: 0x5,
  FUNCTION_FAILED: 0x6,
  ARGUMENTS_BAD: 0x7,
  ATTRIBUTE_READ_ONLY: 0x10,
  ATTRIBUTE_SENSITIVE: 0x11,
  ATTRIBUTE_TYPE_INVALID: 0x12,
  ATTRIBUTE_VALUE_INVALID: 0x13,
  DATA_INVALID: 0x20,
  DATA_LEN_RANGE: 0x21,
  DEVICE_ERROR: 0x30,
  DEVICE_MEMORY: 0x31,
  DEVICE_REMOVED: 0x32,
  ENCRYPTED_DATA_INVALID: 0x40,
  ENCRYPTED_DATA_LEN_RANGE: 0x41,
  FUNCTION_NOT_SUPPORTED: 0x54,
  KEY_HANDLE_INVALID: 0x60,
  KEY_SIZE_RANGE: 0x62,
  KEY_TYPE_INCONSISTENT: 0x63,
  KEY_FUNCTION_NOT_PERMITTED: 0x68,
  MECHANISM_INVALID: 0x70,
  MECHANISM_PARAM_INVALID: 0x71,
  OBJECT_HANDLE_INVALID: 0x82,
  PIN_INCORRECT: 0xa0,
  PIN_INVALID: 0xa1,
  PIN_LEN_RANGE: 0xa2,
  PIN_EXPIRED: 0xa3,
  PIN_LOCKED: 0xa4,
  SESSION_CLOSED: 0xb0,
  SESSION_HANDLE_INVALID: 0xb3,
  TEMPLATE_INCOMPLETE: 0xd0,
  TEMPLATE_INCONSISTENT: 0xd1,
  TOKEN_NOT_PRESENT: 0xe0,
  TOKEN_NOT_RECOGNIZED: 0xe1,
  TOKEN_WRITE_PROTECTED: 0xe2,
  USER_ALREADY_LOGGED_IN: 0x100,
  USER_NOT_LOGGED_IN: 0x101,
  CRYPTOKI_NOT_INITIALIZED: 0x190,
  CRYPTOKI_ALREADY_INITIALIZED: 0x191,
} as const;
const NAMES = new Map<number, string>(Object.entries(CODES).map(([name, code]) => [code, name]));

export class CryptokiError extends Error {
  readonly what: string;
  readonly code: number;

  constructor(what: string, code: number) {
    super(`${what}: CKR_${NAMES.get(code) ?? `0x${code.toString(16)}`}`);
    this.name = "CryptokiError";
    this.what = what;
    this.code = code;
  }
}

export function hasCode(error: unknown, ...codes: readonly number[]): error is CryptokiError {
  return error instanceof CryptokiError && codes.includes(error.code);
}

/** What sessions need of a library. */
export interface Cryptoki {
  /** @throws CryptokiError for any result but CKR_OK */
  call(name: FunctionName, ...values: readonly CryptokiArgument[]): void;
  /** The address of a buffer that a structure points to. It is retained until `release`. */
  addressOf(bytes: Uint8Array): bigint;
  release(): void;
}

/** @throws Error if the file is not a PKCS#11 library for this system */
export async function loadCryptoki(path: string): Promise<Cryptoki> {
  const ffi = await import("node:ffi");
  const library = new ffi.DynamicLibrary(path);
  try {
    library.getSymbol("C_Initialize");
  } catch {
    throw new Error(`${path} does not export the PKCS#11 functions, such as C_Initialize`);
  }
  return new Library(library, ffi.getRawPointer);
}

class Library implements Cryptoki {
  readonly #library: DynamicLibrary;
  readonly #pointerTo: (bytes: Uint8Array) => bigint;
  readonly #kept: Uint8Array[] = [];

  constructor(library: DynamicLibrary, pointerTo: (bytes: Uint8Array) => bigint) {
    this.#library = library;
    this.#pointerTo = pointerTo;
  }

  call(name: FunctionName, ...values: readonly CryptokiArgument[]): void {
    const types = [...SIGNATURES[name]].map((letter) => TYPES[letter as keyof typeof TYPES]);
    // The library returns the same function each time.
    const run = this.#library.getFunction(name, { return: "uint64", arguments: types });
    const given = values.map((value, at) => (types[at] === "uint64" ? BigInt(value as bigint) : value));
    const code = Number(run(...given));
    if (code !== 0) throw new CryptokiError(name, code);
  }

  addressOf(bytes: Uint8Array): bigint {
    this.#kept.push(bytes);
    return this.#pointerTo(bytes);
  }

  release(): void {
    this.#kept.length = 0;
  }
}

export function ulongs(...values: readonly (number | bigint)[]): Buffer {
  const bytes = Buffer.alloc(8 * values.length);
  for (const [at, value] of values.entries()) bytes.writeBigUInt64LE(BigInt(value), 8 * at);
  return bytes;
}

/** Slot IDs and handles are opaque and can use all 64 bits, which a `number` would round. */
export function handleAt(bytes: Buffer, offset = 0): bigint {
  return bytes.readBigUInt64LE(offset);
}

/** For counts, lengths, types and flags. */
export function ulongAt(bytes: Buffer, offset = 0): number {
  return Number(bytes.readBigUInt64LE(offset));
}
