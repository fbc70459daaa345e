// <mount>/config/ca, config/issuers, issuers, issuers/import, issuer/:issuer_ref.

import { sameBytes } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { type FieldValues, holdingPem } from "#sdk/logical/fields/field.ts";
import { multiline } from "#sdk/logical/fields/form.ts";
import { boolean, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { newKeyKind, parsePrivateKey } from "../keys/private-key.ts";
import { parsePublicKey, publicBlob } from "../keys/public-key.ts";
import type { SshMount } from "../ssh-mount.ts";
import {
  DEFAULT_REFERENCE,
  defaultIssuerId,
  deleteIssuer,
  findIssuer,
  type Issuer,
  issuerById,
  issuerOf,
  issuerWithSameKey,
  listIssuers,
  requireFreeName,
  requireIssuer,
  setDefaultIssuer,
  writeIssuer,
} from "./stored-issuers.ts";

const newIssuerFields = {
  issuer_name: text("Name of the issuer, by which roles can refer to it."),
  private_key: holdingPem(
    multiline(
      secretText("The private key to sign with, as ssh-keygen writes it, without a passphrase."),
      false,
    ),
  ),
  public_key: text("The matching public key; optional."),
  generate_signing_key: boolean("Generate the key. Default: true if none is provided."),
  key_type: text("Type of a generated key: rsa (default), ec, ed25519, or OpenSSH's name of one."),
  key_bits: integer(
    "Size of a generated key: 2048 to 8192 for rsa (default 4096); 256 (default), 384, 521 for ec.",
  ),
};

type Values = FieldValues<typeof newIssuerFields>;

const importFields = {
  ...newIssuerFields,
  set_default: boolean("Make this issuer the default. The first one always is."),
};
const referenceFields = {
  issuer_ref: text('Issuer ID, issuer name or "default".'),
  issuer_name: text("New name of the issuer."),
};
const defaultFields = { default: text("ID or name of the issuer that becomes the default.") };

const caPath = definePath<SshMount>()(newIssuerFields, {
  pattern: "config/ca",
  takesBounds: true,
  summary: "The default issuer.",
  operations: {
    read: reads(showDefault, { summary: "Show the default issuer's public key." }),
    update: writes(addFirst, { summary: "Import or generate the first issuer, which is the default." }),
    delete: writes(deleteAll, { summary: "Delete all issuers." }),
  },
});

const importPaths = ["issuers/import", "issuers/import/:issuer_name"].map((pattern) =>
  definePath<SshMount>()(importFields, {
    pattern,
    alsoDeniedBy: () => "config/ca",
    takesBounds: true,
    summary: "Import or generate an issuer.",
    operations: {
      update: writes((mount, call) => addIssuer(mount, call, call.fields.set_default === true)),
    },
  }),
);

const issuersPath = definePath<SshMount>()(listFields, {
  pattern: "issuers",
  itemPaths: ({ key, info, mount }) =>
    [key, info.issuer_name].filter(Boolean).map((ref) => `${mount}issuer/${ref}`),
  summary: "All issuers.",
  operations: { list: reads(listAll, { summary: "List IDs, names and public keys of all issuers." }) },
});

const issuerPath = definePath<SshMount>()(referenceFields, {
  pattern: "issuer/:issuer_ref",
  alsoDeniedBy: () => "config/ca",
  summary: "An issuer.",
  operations: {
    read: reads(async (_mount, call) => shown(await namedIssuer(call)), {
      summary: "Show the public key.",
    }),
    update: writes(renameIssuer, { summary: "Rename the issuer." }),
    delete: writes(deleteOne, { summary: "Delete the issuer with its key." }),
  },
});

const defaultIssuerPath = definePath<SshMount>()(defaultFields, {
  pattern: "config/issuers",
  alsoDeniedBy: () => "config/ca",
  summary: "The default issuer.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({
      data: {
        default: defaultIssuerId(cachedStorage) ?? throwInvalid("no default issuer currently configured"),
      },
    })),
    update: writes(chooseDefault, { summary: "Choose the default issuer." }),
  },
});

const publicKeyPath = definePath<SshMount>()({
  pattern: "public_key",
  access: "none",
  summary: "The default issuer's public key as text, for TrustedUserCAKeys of sshd.",
  operations: {
    read: reads(async (_mount, { cachedStorage }) =>
      asText(await requireIssuer(cachedStorage, DEFAULT_REFERENCE)),
    ),
  },
});

const issuerField = { issuer_ref: referenceFields.issuer_ref };
const issuerPublicKeyPath = definePath<SshMount>()(issuerField, {
  pattern: "issuer/:issuer_ref/public_key",
  access: "none",
  summary: "An issuer's public key as text.",
  operations: { read: reads(async (_mount, call) => asText(await namedIssuer(call))) },
});

export const issuerPaths = [
  caPath,
  ...importPaths,
  issuersPath,
  issuerPublicKeyPath,
  issuerPath,
  defaultIssuerPath,
  publicKeyPath,
];

type ReferenceCall = Pick<ReadCall<typeof referenceFields>, "cachedStorage" | "fields">;

function namedIssuer({ cachedStorage, fields }: ReferenceCall): Promise<Issuer> {
  return requireIssuer(cachedStorage, fields.issuer_ref ?? "");
}

function describe({ id, name, publicKey }: Issuer): JsonObject {
  return { issuer_id: id, issuer_name: name, public_key: publicKey };
}

function shown(issuer: Issuer): Response {
  return { data: describe(issuer) };
}

function asText({ publicKey }: Issuer): Response {
  return { raw: { contentType: "text/plain", body: new TextEncoder().encode(publicKey) } };
}

async function showDefault(_mount: SshMount, { cachedStorage }: ReadCall): Promise<Response> {
  const issuer = await findIssuer(cachedStorage, DEFAULT_REFERENCE);
  // The Terraform provider recognizes Vault's message and recreates the issuer.
  return issuer ? shown(issuer) : throwInvalid("keys haven't been configured yet");
}

/** Scripts get rerun, and hosts that trust the first key would reject certificates of a second. */
function addFirst(mount: SshMount, call: WriteCall<typeof newIssuerFields>): Promise<Response> {
  if (defaultIssuerId(call.cachedStorage) !== undefined)
    throwInvalid("keys are already configured; delete them before reconfiguring");
  return addIssuer(mount, call, true);
}

async function addIssuer(
  mount: SshMount,
  { cachedStorage, fields, warn }: WriteCall<typeof newIssuerFields>,
  becomesDefault: boolean,
): Promise<Response> {
  const made = issuerOf(await keyFor(mount, fields), fields.issuer_name ?? "");
  // As it was given, with its comment: Terraform compares it.
  const issuer = fields.public_key ? { ...made, publicKey: fields.public_key } : made;
  const existing = await issuerWithSameKey(cachedStorage, issuer);
  if (existing) {
    warn("An issuer with this key already exists: it is returned with its name unchanged");
  } else {
    await requireFreeName(cachedStorage, issuer.name, issuer.id);
    writeIssuer(cachedStorage, issuer);
  }
  if (becomesDefault || defaultIssuerId(cachedStorage) === undefined)
    setDefaultIssuer(cachedStorage, (existing ?? issuer).id);
  return shown(existing ?? issuer);
}

async function listAll(
  _mount: SshMount,
  { cachedStorage, fields }: ReadCall<typeof listFields>,
): Promise<Response> {
  const keys = await listIssuers(cachedStorage, fields);
  const defaultId = defaultIssuerId(cachedStorage);
  const details = new ListDetails();
  await mapInSlices(keys, (id) => {
    const { name = "", publicKey = "" } = issuerById(cachedStorage, id) ?? {};
    details.add(id, { issuer_name: name, is_default: id === defaultId, public_key: publicKey });
  });
  return details.response(keys);
}

async function renameIssuer(_mount: SshMount, call: WriteCall<typeof referenceFields>): Promise<Response> {
  const issuer = await namedIssuer(call);
  const { issuer_name: name = "" } = call.fields;
  if (name === "") throwInvalid("expected non-empty issuer name");
  await requireFreeName(call.cachedStorage, name, issuer.id);
  const renamed = { ...issuer, name };
  if (name !== issuer.name) writeIssuer(call.cachedStorage, renamed);
  return shown(renamed);
}

async function deleteOne(
  _mount: SshMount,
  { cachedStorage, fields }: WriteCall<typeof referenceFields>,
): Promise<Response | undefined> {
  const issuer = await findIssuer(cachedStorage, fields.issuer_ref ?? "");
  if (!issuer || !deleteIssuer(cachedStorage, issuer.id)) return undefined;
  const warning =
    "This was the default issuer: roles that use it cannot sign until another one is the default";
  return { warnings: [warning] };
}

async function deleteAll(_mount: SshMount, { cachedStorage }: WriteCall): Promise<undefined> {
  for (const id of await listIssuers(cachedStorage)) deleteIssuer(cachedStorage, id);
}

async function chooseDefault(_mount: SshMount, call: WriteCall<typeof defaultFields>): Promise<Response> {
  const { default: reference = "" } = call.fields;
  if (reference === "" || reference === DEFAULT_REFERENCE)
    throwInvalid("default must be the ID or name of an issuer");
  const { id } = await requireIssuer(call.cachedStorage, reference);
  if (defaultIssuerId(call.cachedStorage) !== id) setDefaultIssuer(call.cachedStorage, id);
  return { data: { default: id } };
}

async function keyFor({ work }: SshMount, fields: Values): Promise<AsymmetricKey> {
  const { private_key: secret = "", public_key: line = "", generate_signing_key: generates } = fields;
  if (generates && (secret !== "" || line !== ""))
    throwInvalid("public_key and private_key must not be set when generate_signing_key is set to true");
  if (secret !== "") return providedKey(secret, line);
  if (line !== "") throwInvalid("private_key is missing: it is required with public_key");
  if (generates === false)
    throwInvalid("private_key is missing: set it, or set generate_signing_key to true");
  const kind = newKeyKind(fields.key_type || "rsa", fields.key_bits ?? 0);
  return AsymmetricKey.ofSecret((await work.make((rsa) => generateKeyBytes(kind, rsa))).secret);
}

function providedKey(secret: string, line: string): AsymmetricKey {
  const key = parsePrivateKey(secret);
  const blob = publicBlob(key);
  if (line !== "" && !sameBytes(parsePublicKey("public_key", line).blob, blob))
    throwInvalid("public_key does not belong to private_key");
  return key;
}
