// `transit`: imports keys into a transit engine, encrypted for that engine.
import { concatBytes, decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { wrapKey } from "#lib/crypto/aes-key-wrap.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { encryptOaep } from "#lib/crypto/rsa/oaep.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { CliError } from "../cli-error.ts";
import { type Command, type CommandGroup, defineCommand } from "../command.ts";
import { readDataArguments } from "../input/data-arguments.ts";
import { cleanPath } from "../input/paths.ts";
import { readTextFile } from "../input/text.ts";
import type { Terminal } from "../terminal.ts";

const importKey = importing("import", {
  summary: "Import a key under a new name",
  examples: [
    ["Import a symmetric key:", "transit import transit/keys/app @key.base64"],
    ["Import a private key:", "transit import transit/keys/sign @private.key type=rsa-2048"],
  ],
});

const importVersion = importing("import_version", {
  summary: "Import a new version of an existing key",
  examples: [["Import another version:", "transit import-version transit/keys/app @next.base64"]],
});

/** @param operation the last part of the API's path */
function importing(
  operation: "import" | "import_version",
  texts: Pick<Command, "summary" | "examples">,
): Command {
  return defineCommand({
    ...texts,
    usage: "[options] PATH KEY [K=V...]",
    description:
      "KEY is the Base64-encoded key, @FILE or - for standard input. Private keys are in PKCS #8 format, either Base64 or PEM. K=V arguments are passed to the server.",
    output: "plain",
    takesData: true,
    predict: ["path", "file", "nothing"],
    async run(call) {
      const path = cleanPath(call.argument(0));
      const mount = /^(.+)\/keys\/[^/]+$/.exec(path)?.[1];
      if (mount === undefined) throw new CliError(`"${path}" is not a key: use the form transit/keys/NAME`);
      const material = await readMaterial(call.terminal, call.argument(1));
      const options = await readDataArguments(call.terminal, call.args.slice(2));
      const response = await call.requestResponse("Error reading the wrapping key", (client) =>
        client.read(`${mount}/wrapping_key`),
      );
      const ciphertext = wrapFor(String(response.data?.public_key), material);
      const importing = call.write(`Error importing ${path}`, `${path}/${operation}`, {
        ...options,
        ciphertext,
      });
      await importing.catch((error: unknown) => {
        throw error instanceof CliError ? new CliError(error.message, 3, error) : error;
      });
      call.say(`Success! Imported the key to: ${path}`);
    },
  });
}

async function readMaterial(terminal: Terminal, argument: string): Promise<Uint8Array> {
  const isFile = argument === "-" || argument.startsWith("@");
  const text = isFile ? await readTextFile(terminal, argument.replace(/^@/, ""), "the key") : argument;
  const material = readPem(text).length > 0 ? fromPem(text) : decodeBase64(text.trim());
  if (material === undefined || material.length === 0)
    throw new CliError("the key is neither Base64 nor a private key in PEM without a passphrase");
  return material;
}

function fromPem(pem: string): Uint8Array | undefined {
  try {
    return AsymmetricKey.ofSecretPem(pem).toBytes().secret;
  } catch {
    return undefined;
  }
}

/** The key may be too long for RSA, so a temporary key wraps it, which the engine's RSA key encrypts. */
function wrapFor(wrappingKeyPem: string, material: Uint8Array): string {
  const own = randomBytes(32);
  const wrappedOwn = encryptOaep(AsymmetricKey.ofPublicPem(wrappingKeyPem), own);
  return encodeBase64(concatBytes(wrappedOwn, wrapKey(own, material)));
}

export const group: CommandGroup = {
  description:
    "Imports keys into a transit engine. Use read and write for all other operations of the engine.",
  examples: [["Import a symmetric key:", "transit import transit/keys/app @key.base64"]],
  entries: { import: importKey, "import-version": importVersion },
};
