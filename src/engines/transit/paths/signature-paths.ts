// <mount>/sign/:name and verify/:name.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { secretBase64 } from "#sdk/framework/json/base64-field.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type BatchItem, batchField } from "../batch.ts";
import { ItemOperation } from "../item-operation.ts";
import type { KeyUse, SignatureScheme, Signer } from "../key-types/key-type.ts";
import { existingVersion, versionToUse } from "../keys/new-key.ts";
import type { TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import type { KeyAccess } from "../use-key.ts";
import { decoders, parseVersioned, requireReadable, versionPrefix } from "../versioned-text.ts";
import { contextField, contextOf, keyVersionField } from "./data-requests.ts";
import { nameField, requireKeyToUse } from "./keys-paths.ts";
import { hmacHashOf, schemeFields, schemeOf, signatureContextField } from "./signature-scheme.ts";

const itemFields = {
  input: secretBase64("Input to sign; base64."),
  context: contextField,
  signature_context: signatureContextField,
};

const signFields = {
  name: nameField,
  ...itemFields,
  ...schemeFields,
  key_version: keyVersionField,
  batch_input: batchField,
};
type SignCall = ReadCall<typeof signFields>;

export const signPaths = ["sign/:name", "sign/:name/:urlalgorithm"].map((pattern) =>
  definePath<TransitMount>()(signFields, {
    pattern,
    runsOn: "any",
    summary: "Sign data.",
    operations: { update: reads(signData, { summary: "Sign an input, or a batch of them." }) },
  }),
);

interface Signature {
  text: string;
  version: number;
  publicKey: string | undefined;
}

interface SigningAccess extends KeyAccess {
  signer: Signer;
  scheme: SignatureScheme;
  keyVersion: number;
  isBatch: boolean;
}

const signing = new ItemOperation(itemFields, {
  run: sign,
  show: ({ text, version, publicKey }) => ({
    signature: text,
    key_version: version,
    ...(publicKey !== undefined && { public_key: publicKey }),
  }),
  write(out, { text, version, publicKey }) {
    out.literal(`"signature":"${text}","key_version":${version}`);
    if (publicKey !== undefined) out.literal(`,"publickey":"${publicKey}"`);
  },
  besideError: '"key_version":0,',
});

function signData({ work }: TransitMount, call: SignCall): MaybePromise<Response> {
  const { fields, cachedStorage } = call;
  const key = requireKeyToUse(call, "signing key not found");
  const signer = requireSigner(key, "signing");
  const keyVersion = fields.key_version ?? 0;
  const access = { key, cachedStorage, work, signer, scheme: schemeOf(fields, key), keyVersion };
  return signing.withItems(fields.batch_input, (items) =>
    signing.respond(call, items, { ...access, isBatch: items !== undefined }),
  );
}

/** @throws VaultError invalid_request for a type of key that cannot sign */
function requireSigner({ type }: TransitKey, purpose: "signing" | "verification"): Signer {
  if (type.signer) return type.signer;
  throwInvalid(`key type ${type.name} does not support ${purpose}`);
}

function sign(access: SigningAccess, values: FieldValues<typeof itemFields>): MaybePromise<Signature> {
  const { key, cachedStorage, work, signer, scheme } = access;
  // As in Vault, only a single request without input signs the empty message.
  if (access.isBatch && values.input === undefined) throwInvalid("missing input");
  signer.requireScheme?.(scheme, values.signature_context ?? "");
  const version = versionToUse(cachedStorage, key, access.keyVersion, "signing");
  const use: KeyUse = { settings: key.settings, version, context: contextOf(values), work };
  return andThen(signer.sign(use, values.input ?? EMPTY_BYTES, scheme), (bytes) => ({
    text: versionPrefix(version.number) + encode(bytes, scheme),
    version: version.number,
    publicKey: key.settings.derived ? signer.derivedPublicKey?.(use) : undefined,
  }));
}

function encode(signature: Uint8Array, { marshaling }: SignatureScheme): string {
  return marshaling === "jws"
    ? signature.toBase64({ alphabet: "base64url", omitPadding: true })
    : signature.toBase64();
}

// <mount>/verify/:name: every well-formed but invalid signature or HMAC gets the same `valid: false`.
const verifyItemFields = {
  input: secretBase64("Signed input; base64."),
  context: contextField,
  signature_context: signatureContextField,
  signature: text("The signature to verify."),
  hmac: text("The HMAC to verify."),
};

const verifyFields = { name: nameField, ...verifyItemFields, ...schemeFields, batch_input: batchField };
type VerifyCall = ReadCall<typeof verifyFields>;

export const verifyPaths = ["verify/:name", "verify/:name/:urlalgorithm"].map((pattern) =>
  definePath<TransitMount>()(verifyFields, {
    pattern,
    runsOn: "any",
    summary: "Verify a signature or an HMAC.",
    operations: { update: reads(verifyData, { summary: "Verify one, or a batch of them." }) },
  }),
);

type Values = FieldValues<typeof verifyItemFields>;

const verification = new ItemOperation(verifyItemFields, {
  run: (verifier: Verifier, values) => verifier(values),
  show: (valid) => ({ valid }),
  write: (out, valid) => out.literal(`"valid":${valid}`),
  besideError: '"valid":false,',
});

function verifyData({ work }: TransitMount, call: VerifyCall): MaybePromise<Response> {
  const { fields, cachedStorage } = call;
  return verification.withItems(fields.batch_input, (items) => {
    const isHmac = items ? areHmacs(items) : isHmacAlone(fields);
    const missing = isHmac ? "encryption key not found" : "signature verification key not found";
    const access = { key: requireKeyToUse(call, missing), cachedStorage, work };
    const verifier = isHmac ? hmacVerifier(access, fields) : signatureVerifier(access, fields);
    return verification.respond(call, items, verifier);
  });
}

/** @throws VaultError invalid_request when there is nothing to verify */
function isHmacAlone({ signature, hmac }: Values): boolean {
  if (signature === undefined && hmac === undefined)
    throwInvalid("neither a 'signature' nor an 'hmac' were given to verify");
  return signature === undefined;
}

/** @throws VaultError when there is nothing to verify, or some items have signatures and others codes */
function areHmacs(items: readonly BatchItem<typeof verifyItemFields>[]): boolean {
  const hasHmacs = items.some(({ values }) => values.hmac !== undefined);
  const hasSignatures = items.some(({ values }) => values.signature !== undefined);
  if (!hasHmacs && !hasSignatures) throwInvalid("no batch_input elements have 'signature' or 'hmac'");
  if (hasHmacs && hasSignatures)
    throwInvalid("elements of batch_input must all provide 'signature' or all provide 'hmac'");
  return hasHmacs;
}

/** @throws VaultError invalid_request for malformed input */
type Verifier = (values: Values) => MaybePromise<boolean>;

function signatureVerifier(access: KeyAccess, fields: Parameters<typeof schemeOf>[0]): Verifier {
  const { key, cachedStorage, work } = access;
  const signer = requireSigner(key, "verification");
  const scheme = schemeOf(fields, key);
  return (values) => {
    signer.requireScheme?.(scheme, values.signature_context ?? "");
    const given = parseVersioned(values.signature, decoders[scheme.marshaling]);
    const { version: number, bytes } = requireReadable(key, given, "invalid signature");
    const version = existingVersion(cachedStorage, key, number);
    const use = { settings: key.settings, version, context: contextOf(values), work };
    return signer.verify(use, values.input ?? EMPTY_BYTES, bytes, scheme);
  };
}

function hmacVerifier({ key, cachedStorage }: KeyAccess, fields: Parameters<typeof hmacHashOf>[0]): Verifier {
  const hash = hmacHashOf(fields);
  return (values) => {
    const given = parseVersioned(values.hmac, decoders.asn1);
    const { version: number, bytes } = requireReadable(key, given, "invalid HMAC");
    const { hmacKey } = existingVersion(cachedStorage, key, number);
    if (hmacKey.length === 0) throwInvalid("this version has no key for HMAC");
    return equalSecrets(bytes, hmacOf(hash, hmacKey, values.input ?? EMPTY_BYTES));
  };
}
