// <mount>/export/:type/:name: returns keys unencrypted if they are exportable. Public keys always are.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { keyOf } from "../key-types/asymmetric-material.ts";
import type { KeyType } from "../key-types/key-type.ts";
import type { KeyVersion } from "../keys/key-settings.ts";
import { findVersion, readKey, usableVersions } from "../keys/stored-keys.ts";
import { newestOf, requireUsable, type TransitKey } from "../keys/transit-key.ts";
import { wrapForExport } from "../keys/wrapping-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { hashField, hashOf } from "./import-paths.ts";
import { findKey, nameField } from "./keys-paths.ts";

interface ExportKind {
  /** Returned only for exportable keys. */
  isSecret: boolean;
  /** Why this type of key has no such part. */
  problem(type: KeyType): string | undefined;
  show(type: KeyType, version: KeyVersion): string;
}

const KINDS: Readonly<Record<string, ExportKind>> = {
  "encryption-key": {
    isSecret: true,
    problem: ({ cipher }) => (cipher ? undefined : "encryption not supported for the key"),
    show: showSecret,
  },
  "signing-key": {
    isSecret: true,
    problem: ({ signer }) => (signer ? undefined : "signing not supported for the key"),
    show: showSecret,
  },
  "hmac-key": {
    isSecret: true,
    problem: () => undefined,
    show: (_type, { hmacKey }) => encodeBase64(hmacKey),
  },
  "public-key": {
    isSecret: false,
    problem: ({ name, material }) =>
      material.exportPublic ? undefined : `unknown key type ${name} for export type public-key`,
    show: ({ material }, version) => material.exportPublic?.(version).trim() ?? "",
  },
  "certificate-chain": {
    isSecret: false,
    problem: ({ signer }) =>
      signer ? undefined : "certificate chain not supported for keys that do not support signing",
    show: (_type, { certificateChain }) =>
      certificateChain || throwInvalid("selected key version does not have a certificate chain imported"),
  },
};

const exportFields = {
  type: text(`What to export: ${Object.keys(KINDS).join(", ")}.`),
  name: nameField,
  version: text('Version of the key, or "latest"; default all.'),
};

export const exportPaths = ["export/:type/:name", "export/:type/:name/:version"].map((pattern) =>
  definePath<TransitMount>()(exportFields, {
    pattern,
    summary: "A key's material.",
    operations: { read: reads(exportKey, { summary: "Export versions of a key." }) },
  }),
);

async function exportKey(
  _mount: TransitMount,
  call: ReadCall<typeof exportFields>,
): Promise<Response | undefined> {
  const { type: kindName = "", version: asked } = call.fields;
  const kind = Object.hasOwn(KINDS, kindName) ? KINDS[kindName] : undefined;
  if (!kind) return throwInvalid(`invalid export type: expected one of ${Object.keys(KINDS).join(", ")}`);
  const key = findKey(call);
  if (!key) return undefined;
  requireExportable(key, kind);
  const keys: JsonObject = Object.fromEntries(
    await mapInSlices(
      selectVersions(call.cachedStorage, key, asked),
      (version) => [version.number, kind.show(key.type, version)] as const,
    ),
  );
  return { data: { name: key.name, type: key.type.name, keys } };
}

function requireExportable(key: TransitKey, kind: ExportKind): void {
  if (kind.isSecret && !key.settings.exportable) throwInvalid("private key material is not exportable");
  const problem = kind.problem(key.type);
  if (problem) throwInvalid(problem);
  if (kind.isSecret) requireUsable(key);
}

/** Parses the version at the end of a path: `1`, `v1`, `latest`, or none for all usable versions. */
function selectVersions(
  cachedStorage: ReadStorageView,
  key: TransitKey,
  asked: string | undefined,
): readonly KeyVersion[] {
  if (asked === undefined || asked === "") return usableVersions(cachedStorage, key);
  if (asked === "latest") return [newestOf(key)];
  if (!/^v?-?\d{1,9}$/.test(asked)) throwInvalid("invalid key version");
  const number = Number(asked.replace("v", ""));
  if (number < key.settings.minDecryption)
    throwInvalid("version for export is below minimum decryption version");
  const version = findVersion(cachedStorage, key, number);
  if (version) return [version];
  throwInvalid("version does not exist or cannot be found");
}

function showSecret({ material }: KeyType, version: KeyVersion): string {
  if (version.secret.length === 0) return throwInvalid("this version has no private part to export");
  return material.exportSecret(version);
}

// <mount>/byok-export/:destination/:source: returns a key encrypted to another cluster's wrapping key, which
// was imported here as a public key.
const byokFields = {
  destination: text("Name of the RSA key to encrypt with."),
  source: text("Name of the key to export."),
  version: text('Version of that key, or "latest"; default all.'),
  hash: hashField,
};
type ByokCall = ReadCall<typeof byokFields>;

export const byokExportPaths = [
  "byok-export/:destination/:source",
  "byok-export/:destination/:source/:version",
].map((pattern) =>
  definePath<TransitMount>()(byokFields, {
    pattern,
    summary: "Exports a key, encrypted for another cluster.",
    operations: {
      read: reads(exportWrapped, { summary: "Export versions of a key for an import elsewhere." }),
    },
  }),
);

async function exportWrapped(_mount: TransitMount, { cachedStorage, fields }: ByokCall): Promise<Response> {
  const wrapping = readKey(cachedStorage, fields.destination ?? "");
  if (!wrapping) return throwInvalid("no such destination key to export to");
  const source = readKey(cachedStorage, fields.source ?? "");
  if (!source) return throwInvalid("no such source key for export");
  requireRsa(requireUsable(wrapping));
  if (!source.settings.exportable) throwInvalid("key is not exportable");
  requireUsable(source);
  const hash = hashOf(fields.hash);
  const keys: JsonObject = Object.fromEntries(
    await mapInSlices(selectVersions(cachedStorage, source, fields.version), (version) => {
      if (version.secret.length === 0) throwInvalid("a version has no private part to export");
      const material = source.type.material.toImport(version);
      return [
        version.number,
        encodeBase64(wrapForExport(keyOf(newestOf(wrapping)), material, hash)),
      ] as const;
    }),
  );
  return { data: { name: source.name, type: source.type.name, keys } };
}

/** The destination must be an RSA key, which encrypts by OAEP. */
function requireRsa({ type }: TransitKey): void {
  if (type.cipher && type.material.fromPublicPem) return;
  throwInvalid("unsupported key type in use; must be a rsa key");
}
