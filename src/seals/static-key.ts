// One key of a `seal "static"` block: the text itself, `env://NAME` or `file://path`, as in OpenBao.
import { Secret } from "#lib/base/secret.ts";
import { decodeAesKeyFile, decodeAesKeyText } from "#lib/crypto/aes-key-text.ts";
import { codeOf, readInto } from "#sdk/framework/secret-location.ts";
import { SEAL_KEY_BYTES } from "./local-seal.ts";
import { SealSettingError } from "./seal.ts";

/** 32 raw bytes, 64 hexadecimal or 44 base64 characters, and some white space. */
export const MAX_KEY_FILE_BYTES = 256;
const OTHERS_MAY_READ = 0o004;

export interface KeyFile {
  /** At most one byte more than MAX_KEY_FILE_BYTES; the caller must wipe it. */
  bytes: Uint8Array;
  readableByOthers: boolean;
}

export interface KeySources {
  environment: Readonly<Record<string, string | undefined>>;
  /** @throws Error with a `code` (ENOENT, EACCES …) */
  readFile(path: string): KeyFile;
}

/** Reads files synchronously and with a size limit: a path may name an endless device or pipe. */
export function nodeKeySources(environment: KeySources["environment"]): KeySources {
  return { environment, readFile: readKeyFile };
}

function readKeyFile(path: string): KeyFile {
  const buffer = new Uint8Array(MAX_KEY_FILE_BYTES + 1);
  const { length, mode } = readInto(buffer, path);
  return { bytes: buffer.subarray(0, length), readableByOthers: (mode & OTHERS_MAY_READ) !== 0 };
}

const FILE = "file://";
const ENVIRONMENT = "env://";

export interface StaticKeyText {
  setting: "current_key" | "previous_key";
  text: string;
}

/** @throws SealSettingError unless it gives 32 bytes that are not all zero */
export function readStaticKey(
  key: StaticKeyText,
  sources: KeySources,
  onWarning: (warning: string) => void,
): Secret {
  const bytes = find(key, sources, onWarning);
  if (bytes?.length !== SEAL_KEY_BYTES) {
    throw new SealSettingError(key.setting, `is not ${SEAL_KEY_BYTES} bytes in hexadecimal or base64`);
  }
  if (bytes.every((byte) => byte === 0)) throw new SealSettingError(key.setting, "is all zeros");
  return new Secret(bytes);
}

function find(
  { setting, text }: StaticKeyText,
  sources: KeySources,
  onWarning: (warning: string) => void,
): Uint8Array | undefined {
  if (text.startsWith(FILE)) return fromFile(setting, text.slice(FILE.length), { sources, onWarning });
  if (!text.startsWith(ENVIRONMENT)) return decodeAesKeyText(text);
  const name = text.slice(ENVIRONMENT.length);
  const value = sources.environment[name];
  if (!value) throw new SealSettingError(setting, `the environment variable ${name} is not set`);
  return decodeAesKeyText(value);
}

function fromFile(
  setting: string,
  path: string,
  { sources, onWarning }: { sources: KeySources; onWarning: (warning: string) => void },
): Uint8Array | undefined {
  const { bytes, readableByOthers } = readOrReject(setting, path, sources);
  if (readableByOthers) onWarning(`${setting}: every user of this machine can read ${path}`);
  if (bytes.length > MAX_KEY_FILE_BYTES) {
    throw new SealSettingError(setting, `${path} is longer than ${MAX_KEY_FILE_BYTES} bytes`);
  }
  const key = decodeAesKeyFile(bytes);
  bytes.fill(0);
  return key;
}

function readOrReject(setting: string, path: string, sources: KeySources): KeyFile {
  try {
    return sources.readFile(path);
  } catch (error) {
    throw new SealSettingError(setting, `cannot read ${path} (${codeOf(error)})`);
  }
}
