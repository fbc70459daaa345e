// Decrypts the root key of an auto-unsealed server with the same KMS or key.
import type { NamedSeal, SealOptions } from "#config/seal.ts";
import { readForeignSeals, type SealReading } from "#config/seal-text.ts";
import { decodeBase64, encodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { EnvelopeSeal } from "#seals/envelope-seal.ts";
import { sealedByOpenBao } from "#seals/pkcs11/sealed-by-token.ts";
import { SealSettingError } from "#seals/seal.ts";
import { nodeKeySources, readStaticKey, type StaticKeyText } from "#seals/static-key.ts";
import { textOf } from "#seals/static-seal.ts";
import { openWrapped, rootKeyIn, type WrappedKey } from "#vault-import/reader/root-key.ts";

export type OpenSeal = (named: NamedSeal) => Promise<{ readonly seal: unknown }>;

interface OldSeal {
  readonly type: string;
  /** HCL or JSON. */
  readonly text: string | undefined;
}

export async function rootKeyOfSeal(
  wrapped: readonly WrappedKey[],
  { type, text }: OldSeal,
  openSeal: OpenSeal,
): Promise<Uint8Array | undefined> {
  if (text === undefined)
    throwInvalid(
      `the old server is unsealed by ${type}: its recovery keys cannot decrypt the data; pass its seal block with -seal`,
    );
  const readings = readForeignSeals(text, process.env);
  let failure: VaultError | undefined;
  for (const reading of readings) {
    try {
      const named = sealIn(reading, type);
      for (const one of wrapped) {
        const rootKey = await opened(one, named, openSeal).catch(rejectSetting);
        if (rootKey) return rootKey;
      }
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      if (reading === readings[0]) failure = error;
    }
  }
  if (failure) throw failure;
  return undefined;
}

function rejectSetting(error: unknown): never {
  if (!(error instanceof SealSettingError)) throw error;
  return throwInvalid(`the new cluster's leader cannot use the seal block: ${error.message}`);
}

function sealIn({ seals, problem }: SealReading, type: string): NamedSeal {
  const found = seals.find(({ options }) => options.type === type);
  if (found) return found;
  // systemd units often keep the seal's token outside its block.
  const advice =
    "if the old server has this setting in its environment, such as vault.env, write it into the block";
  return throwInvalid(
    problem ? `the seal block cannot be used: ${problem}; ${advice}` : `it has no seal "${type}"`,
  );
}

async function opened(
  wrapped: WrappedKey,
  named: NamedSeal,
  openSeal: OpenSeal,
): Promise<Uint8Array | undefined> {
  const { options } = named;
  if (options.type === "static") {
    const openWith = (setting: StaticKeyText["setting"], text: string): Uint8Array | undefined =>
      openWrapped(readStaticKey({ setting, text }, nodeKeySources(process.env), () => {}).reveal(), wrapped);
    const { current, previous } = options;
    return (
      openWith("current_key", textOf(current.key)) ??
      (previous && openWith("previous_key", textOf(previous.key)))
    );
  }
  const { seal } = await openSeal(named);
  if (!(seal instanceof EnvelopeSeal)) return undefined;
  try {
    if (options.type === "transit") {
      const ciphertext = utf8Text(wrapped.ciphertext);
      return rootKeyIn(await seal.decryptForeign({ ciphertext, keyId: wrapped.keyId }));
    }
    if (options.type === "pkcs11")
      return rootKeyIn(await seal.decryptForeign(sealedByOpenBao(wrapped, options)));
    return openWrapped(await dataKey(seal, wrapped, options), wrapped);
  } catch (error) {
    return throwInvalid(
      `the seal ${options.type} cannot decrypt the old server's root key: ${(error as Error).message}`,
    );
  } finally {
    await seal.close();
  }
}

/** Vault stores the wrapped key as bytes, except for Alibaba Cloud and, in old versions, Azure. */
async function dataKey(
  seal: EnvelopeSeal<unknown>,
  { encryptedKey, keyId }: WrappedKey,
  options: SealOptions,
): Promise<Uint8Array> {
  if (options.type === "azurekeyvault") {
    const stored = Buffer.from(encryptedKey);
    // An RSA ciphertext has at least 256 random bytes, so it never looks like text.
    const isText = /^[\w-]+$/.test(stored.toString("latin1"));
    const ciphertext = stored.toString(isText ? "latin1" : "base64url");
    return seal.decryptForeign({ ciphertext, keyId: `${options.keyName}/${keyId}` });
  }
  if (options.type !== "alicloudkms")
    return seal.decryptForeign({ ciphertext: encodeBase64(encryptedKey), keyId });
  const response = await seal.decryptForeign({ ciphertext: utf8Text(encryptedKey), keyId });
  return response.length === 32 ? response : (decodeBase64(utf8Text(response)) ?? response);
}
