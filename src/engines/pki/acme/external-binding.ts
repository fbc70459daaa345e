// External account bindings (RFC 8555 §7.3.4): operator-issued keys with which clients register.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { isJwsAuthenticated, type Jwk, plainJwk, thumbprintOf } from "#lib/crypto/jws.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";
import { type Directory, directoryFields, directoryName, PREFIXES } from "./directory.ts";
import { AcmeProblem } from "./problem.ts";
import { jsonInBase64url } from "./signed-request.ts";

export interface Binding {
  /** In base64url. */
  readonly key: string;
  readonly directory: string;
  readonly createdMs: number;
}

const FOLDER = "acme/eab/";
const bindingRecord = jsonRecord<Binding>("pki-acme-eab", 1);

const keyField = { key_id: text("Key ID.") };

const makePaths = PREFIXES.map((prefix) =>
  definePath<PkiMount>()(directoryFields(prefix), {
    pattern: `${prefix}/new-eab`,
    summary: "Create an external account binding (EAB) key for an ACME client.",
    operations: { update: writes(makeBinding) },
  }),
);

const listPath = definePath<PkiMount>()(listFields, {
  pattern: "eab",
  itemPaths: ({ key, mount }) => [`${mount}eab/${key}`],
  summary: "List unused EAB keys.",
  operations: {
    list: reads(async (_mount, { storage, fields }) => {
      const keys = await storage.list(FOLDER, fields);
      const infos = await mapInSlices(keys, (id) => {
        const binding = storage.read(bindingRecord, FOLDER + id);
        return binding ? [[id, described(binding)]] : [];
      });
      return { data: { keys, key_info: Object.fromEntries(infos.flat()) } };
    }),
  },
});

const keyPath = definePath<PkiMount>()(keyField, {
  pattern: "eab/:key_id",
  summary: "An unused EAB key.",
  operations: {
    delete: writes((_mount, { storage, fields }) => void storage.delete(FOLDER + (fields.key_id ?? ""))),
  },
});

export const bindingPaths = [...makePaths, listPath, keyPath];

function described({ directory, createdMs }: Binding): JsonObject {
  return { key_type: "hs", acme_directory: `${directory}/directory`, created_on: formatRfc3339(createdMs) };
}

/** Base64url without a leading hyphen, which CLIs would parse as a flag. */
export function keyText([first = 0, ...rest]: Uint8Array): string {
  return Buffer.from([first & 0x7f, ...rest]).toString("base64url");
}

function makeBinding(
  mount: PkiMount,
  { storage, fields, nowMs }: WriteCall<ReturnType<typeof directoryFields>>,
): Response {
  const id = randomUuid();
  const binding: Binding = {
    key: keyText(mount.random.bytes(32)),
    directory: directoryName(fields),
    createdMs: nowMs,
  };
  writeBinding(storage, id, binding);
  return { data: { id, key: binding.key, ...described(binding) } };
}

export function writeBinding(storage: StorageView, id: string, binding: Binding): void {
  storage.write(bindingRecord, FOLDER + id, binding);
}

/** Consumes the binding. @returns its ID. @throws AcmeProblem */
export async function useBinding(
  storage: StorageView,
  directory: Directory,
  given: JsonObject,
  key: Jwk,
): Promise<string> {
  const { protected: header = "", payload = "", signature = "" } = given as Record<string, string>;
  const { kid, url } = jsonInBase64url(header) ?? {};
  const id = typeof kid === "string" && /^[\w-]{1,64}$/.test(kid) ? kid : "";
  const binding = id === "" ? undefined : storage.read(bindingRecord, FOLDER + id);
  const inner = plainJwk(jsonInBase64url(payload) ?? {});
  const isRight =
    binding?.directory === directory.name &&
    url === `${directory.url}/new-account` &&
    inner !== undefined &&
    thumbprintOf(inner) === thumbprintOf(key) &&
    (await isJwsAuthenticated(Buffer.from(binding.key, "base64url"), {
      protected: header,
      payload,
      signature,
    }));
  if (!isRight)
    throw new AcmeProblem("unauthorized", "the external account binding is not valid for this directory");
  storage.delete(FOLDER + id);
  return id;
}
