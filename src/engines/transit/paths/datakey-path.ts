// <mount>/datakey/:plaintext/:name: generates a data key for envelope encryption.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { TransitMount } from "../transit-mount.ts";
import { ciphertextResponse, encrypt } from "../use-key.ts";
import {
  associatedDataField,
  contextField,
  keyVersionField,
  nonceField,
  optionsOf,
  paddingField,
  rejectNonce,
} from "./data-requests.ts";
import { nameField, requireKeyToUse } from "./keys-paths.ts";

const KINDS = ["plaintext", "wrapped"];
const SIZES = [128, 256, 512];
const DEFAULT_BITS = 256;

const datakeyFields = {
  plaintext: text(
    '"plaintext" also returns the new key in plain text; "wrapped" returns only its ciphertext.',
  ),
  name: nameField,
  bits: withDefault(DEFAULT_BITS, integer(`Size of the new key: ${SIZES.join(", ")}.`)),
  context: contextField,
  associated_data: associatedDataField,
  key_version: keyVersionField,
  nonce: nonceField,
  padding_scheme: paddingField,
};

export const datakeyPath = definePath<TransitMount>()(datakeyFields, {
  pattern: "datakey/:plaintext/:name",
  runsOn: "any",
  summary: "A new key, encrypted under this one.",
  operations: { update: reads(makeDatakey, { summary: "Generate a data key." }) },
});

function makeDatakey({ random, work }: TransitMount, call: ReadCall<typeof datakeyFields>): Response {
  const { fields, cachedStorage } = call;
  if (!KINDS.includes(fields.plaintext ?? "")) throwInvalid("Invalid path, must be 'plaintext' or 'wrapped'");
  const bits = fields.bits ?? DEFAULT_BITS;
  if (!SIZES.includes(bits)) throwInvalid("invalid bit length");
  rejectNonce(fields);
  const key = requireKeyToUse(call);
  const datakey = random.bytes(bits / 8);
  const encrypted = encrypt({ key, cachedStorage, work }, datakey, optionsOf(fields));
  const plaintext = fields.plaintext === "plaintext" && {
    plaintext: new JsonBytes().base64(datakey).finish(),
  };
  return { data: { ...ciphertextResponse.show(encrypted), ...plaintext } };
}
