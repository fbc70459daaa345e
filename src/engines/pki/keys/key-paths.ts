// <mount>/keys, key/:key_ref, config/keys.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { keyIdOf, shapeOf } from "#lib/crypto/x509/signer.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { managedKeyFields, managedKeyIn, requireNoManagedKey } from "#sdk/framework/managed-key-fields.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { privateKeyText } from "../certificates/response.ts";
import { serialWithColons } from "../certificates/stored-certificates.ts";
import { catalogueOf, pageOfEntries, requireFreeName, writeCatalogue } from "../issuers/catalog.ts";
import { bundleBlocks, connectKeys, importKey } from "../issuers/import-paths.ts";
import { allIssuers } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { keyShapeFields, newKeyShape, requireShape } from "./key-shape.ts";
import {
  addKey,
  deleteKey,
  findKey,
  keyById,
  loadKeys,
  openKey,
  requireKey,
  type StoredKey,
} from "./stored-keys.ts";

const makeFields = {
  exported: text("internal: the key is not returned. exported: it is returned once. kms: a managed key."),
  ...managedKeyFields,
  key_name: text("Name of the key."),
  ...keyShapeFields,
};
const importFields = {
  key_name: text("Name of the key."),
  pem_bundle: holdingPem(secretText("One private key without a passphrase, in PEM.")),
};
const keyFields = {
  key_ref: text('Key ID, key name or "default".'),
  key_name: text("New name of the key."),
};
const defaultField = { default: text("ID or name of the key that becomes the default.") };

const keysPath = definePath<PkiMount>()(listFields, {
  pattern: "keys",
  itemPaths: ({ key, info, mount }) =>
    [key, info.key_name].filter(Boolean).map((ref) => `${mount}key/${ref}`),
  summary: "All keys.",
  operations: { list: reads(listKeys, { summary: "List IDs and names of all keys." }) },
});

const makePath = definePath<PkiMount>()(makeFields, {
  pattern: "keys/generate/:exported",
  summary: "Generate a key.",
  operations: { update: writes(generate) },
});

const importPath = definePath<PkiMount>()(importFields, {
  pattern: "keys/import",
  summary: "Import a key.",
  operations: { update: writes(importOne) },
});

const keyPath = definePath<PkiMount>()(keyFields, {
  pattern: "key/:key_ref",
  summary: "A key.",
  operations: {
    read: reads((_mount, { cachedStorage, fields }) => {
      const key = findKey(cachedStorage, fields.key_ref ?? "");
      return key && { data: describe(cachedStorage, key) };
    }),
    update: writes(rename, { summary: "Rename the key." }),
    delete: writes(remove, { summary: "Delete the key. Its issuers can no longer sign." }),
  },
});

const defaultPath = definePath<PkiMount>()(defaultField, {
  pattern: "config/keys",
  summary: "The default key.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({
      data: { default: catalogueOf(cachedStorage).defaultKey },
    })),
    update: writes((_mount, { cachedStorage, fields }) => {
      const { id } = requireKey(cachedStorage, fields.default ?? "");
      writeCatalogue(cachedStorage, { ...catalogueOf(cachedStorage), defaultKey: id });
      return { data: { default: id } };
    }),
  },
});

export const keyPaths = [keysPath, makePath, importPath, keyPath, defaultPath];

function nameOf(cachedStorage: ReadStorageView, id: string): string {
  return catalogueOf(cachedStorage).keys.find((key) => key.id === id)?.name ?? "";
}

function describe(cachedStorage: ReadStorageView, stored: StoredKey): JsonObject {
  const key = openKey(stored);
  return {
    key_id: stored.id,
    key_name: nameOf(cachedStorage, stored.id),
    key_type: shapeOf(key)?.type,
    subject_key_id: serialWithColons(Buffer.from(keyIdOf(key.publicDer())).toString("hex")),
  };
}

function listKeys(_mount: PkiMount, { cachedStorage, fields }: ReadCall<typeof listFields>): Response {
  const { keys, defaultKey } = catalogueOf(cachedStorage);
  const page = pageOfEntries(keys, fields);
  const infos = page.map(({ id, name }) => [id, { key_name: name, is_default: id === defaultKey }]);
  return { data: { keys: page.map(({ id }) => id), key_info: Object.fromEntries(infos) } };
}

async function generate(
  mount: PkiMount,
  { cachedStorage, fields, request }: WriteCall<typeof makeFields>,
): Promise<Response> {
  const { exported, key_name: name = "", key_type: type = "", key_bits: bits = 0 } = fields;
  if (exported !== "internal" && exported !== "exported" && exported !== "kms")
    throwInvalid("the last part of the path must be internal, exported or kms");
  if (exported !== "kms") requireNoManagedKey(managedKeyIn(fields), "a path that ends in generate/kms");
  const key =
    exported === "kms"
      ? requireShape(await mount.managedPair(managedKeyIn(fields)), type, bits)
      : await mount.makeKey(newKeyShape(type, bits), request);
  await loadKeys(cachedStorage);
  const { id } = addKey(cachedStorage, { key, name });
  const shown = exported === "exported" && {
    private_key: privateKeyText(key, { format: "pem", isPkcs8: false }),
  };
  return { data: { key_id: id, key_name: name, key_type: shapeOf(key)?.type, ...shown } };
}

async function importOne(
  _mount: PkiMount,
  { cachedStorage, fields, warn }: WriteCall<typeof importFields>,
): Promise<Response> {
  const { key_name: name = "" } = fields;
  const blocks = bundleBlocks("pem_bundle", fields.pem_bundle);
  const [block] = blocks;
  if (!block || blocks.length > 1 || !block.label.includes("KEY"))
    throwInvalid("pem_bundle must contain one private key in PEM");
  await loadKeys(cachedStorage);
  const { id, name: kept } = importKey(cachedStorage, block, name);
  if (name !== "" && name !== kept) warn("The mount already has this key: its name is unchanged");
  await connectKeys(cachedStorage);
  const stored = keyById(cachedStorage, id);
  return {
    data: { key_id: id, key_name: kept, key_type: stored && shapeOf(openKey(stored))?.type },
  };
}

function rename(_mount: PkiMount, { cachedStorage, fields }: WriteCall<typeof keyFields>): Response {
  const stored = findKey(cachedStorage, fields.key_ref ?? "");
  if (!stored) throw new VaultError("not_found", "key_ref names no key of this mount");
  const { key_name: name = "" } = fields;
  const catalogue = catalogueOf(cachedStorage);
  requireFreeName("key_name", catalogue.keys, { id: stored.id, name });
  const keys = catalogue.keys.map((key) => (key.id === stored.id ? { id: key.id, name } : key));
  writeCatalogue(cachedStorage, { ...catalogue, keys });
  return { data: describe(cachedStorage, stored) };
}

function remove(
  _mount: PkiMount,
  { cachedStorage, fields }: WriteCall<typeof keyFields>,
): Response | undefined {
  const stored = findKey(cachedStorage, fields.key_ref ?? "");
  if (!stored) return undefined;
  const users = allIssuers(cachedStorage).filter(({ keyId }) => keyId === stored.id);
  if (users.length > 0) throwInvalid(`${users.length} issuers use this key: delete them first`);
  return deleteKey(cachedStorage, stored.id)
    ? { warnings: ["This was the default key: see config/keys"] }
    : undefined;
}
