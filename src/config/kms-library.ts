// kms_library "pkcs11": HSM libraries. Managed keys refer to them by name, so API callers cannot load a file.
import { reloading, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export interface KmsLibrary {
  /** In lower case. */
  readonly name: string;
  /** Path. */
  readonly library: string;
}

export const KMS_LIBRARY = {
  title: 'kms_library "pkcs11"',
  description: "An HSM library for managed keys.",
  keys: reloading({
    name: used("Name that managed keys use as `library`. Case-insensitive."),
    library: used("Absolute path of the PKCS#11 library."),
  }),
} satisfies StanzaShape;

export function readKmsLibraries(root: Stanza<"kms_library">): readonly KmsLibrary[] {
  const libraries: KmsLibrary[] = [];
  for (const [index, block] of root.blocks("kms_library", 1).entries()) {
    if (block.labels[0] !== "pkcs11")
      root.context.problems.error(block.position, "kms_library", "must be of type pkcs11");
    const location = { block, name: `kms_library[${index}]`, field: "kms_library" };
    root.child(KMS_LIBRARY, location, (stanza) => {
      const name = stanza.word("name")?.toLowerCase() ?? "";
      const library = stanza.word("library") ?? "";
      if (name === "") stanza.error("name", "is required");
      if (libraries.some((one) => one.name === name)) stanza.error("name", "is used more than once");
      if (!library.startsWith("/")) stanza.error("library", "must be the absolute path of a library");
      libraries.push({ name, library });
    });
  }
  return libraries;
}
