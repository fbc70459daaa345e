// <mount>/hmac/:name: computes HMACs with the version's separate HMAC key.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type HashName, hmacOf } from "#lib/crypto/hash-function.ts";
import { secretBase64 } from "#sdk/framework/json/base64-field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { batchField } from "../batch.ts";
import { ItemOperation } from "../item-operation.ts";
import type { KeyVersion } from "../keys/key-settings.ts";
import { findVersion } from "../keys/stored-keys.ts";
import type { TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { versionPrefix } from "../versioned-text.ts";
import { keyVersionField } from "./data-requests.ts";
import { nameField, requireKeyToUse } from "./keys-paths.ts";
import { hmacHashOf } from "./signature-scheme.ts";

const itemFields = { input: secretBase64("Input; base64.") };

const hmacFields = {
  name: nameField,
  urlalgorithm: text("Hash function, in the path. Overrides the parameter."),
  algorithm: text("Hash function; default sha2-256."),
  ...itemFields,
  key_version: keyVersionField,
  batch_input: batchField,
};
type HmacCall = ReadCall<typeof hmacFields>;

export const hmacPaths = ["hmac/:name", "hmac/:name/:urlalgorithm"].map((pattern) =>
  definePath<TransitMount>()(hmacFields, {
    pattern,
    runsOn: "any",
    summary: "Generate an HMAC.",
    operations: { update: reads(hmacData, { summary: "Create an HMAC, or a batch of them." }) },
  }),
);

interface CodeKey {
  readonly version: KeyVersion;
  readonly hash: HashName;
}

const authentication = new ItemOperation(itemFields, {
  run({ version, hash }: CodeKey, { input }) {
    if (!input) return throwInvalid("missing input for HMAC");
    return { version: version.number, bytes: hmacOf(hash, version.hmacKey, input) };
  },
  show: ({ version, bytes }) => ({ hmac: versionPrefix(version) + bytes.toBase64() }),
  write: (out, { version, bytes }) => out.literal('"hmac":').base64(bytes, versionPrefix(version)),
});

function hmacData(_mount: TransitMount, call: HmacCall): MaybePromise<Response> {
  const { fields, cachedStorage } = call;
  const version = versionOf(cachedStorage, requireKeyToUse(call), fields.key_version ?? 0);
  const hash = hmacHashOf(fields);
  return authentication.withItems(fields.batch_input, (items) =>
    authentication.respond(call, items, { version, hash }),
  );
}

function versionOf(cachedStorage: HmacCall["cachedStorage"], key: TransitKey, asked: number): KeyVersion {
  const { minEncryption, minDecryption } = key.settings;
  const number = asked === 0 ? key.latest : asked;
  if (number > key.latest) throwInvalid(`key version does not exist; latest key version is ${key.latest}`);
  if (number < Math.max(1, minEncryption, minDecryption))
    throwInvalid("cannot generate HMAC: version is too old (disallowed by policy)");
  const version = findVersion(cachedStorage, key, number);
  return version && version.hmacKey.length > 0 ? version : throwInvalid("this version has no key for HMAC");
}
