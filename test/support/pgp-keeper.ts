// The holder of an unseal key, with their own PGP key.
import { decrypt, generateKey, readMessage } from "openpgp";

export interface PgpKeeper {
  /** Armoured, as users send it. */
  readonly publicKey: string;
  decrypt(base64: string): Promise<string>;
}

export async function newKeeper(): Promise<PgpKeeper> {
  const { privateKey, publicKey } = await generateKey({ userIDs: [{ name: "Ann" }], format: "object" });
  return {
    publicKey: publicKey.armor(),
    decrypt: async (base64) => {
      const message = await readMessage({ binaryMessage: new Uint8Array(Buffer.from(base64, "base64")) });
      return String((await decrypt({ message, decryptionKeys: privateKey })).data);
    },
  };
}
