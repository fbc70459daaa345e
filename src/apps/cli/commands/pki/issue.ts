// pki issue, pki reissue: an intermediate CA in one step, from the key to the finished issuer.
import { textFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { type JsonObject, objectOf, textsOf } from "#lib/client/json-text.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Certificate, EXTENSIONS } from "#lib/crypto/x509/certificate.ts";
import { readSubjectNames } from "#lib/crypto/x509/general-names.ts";
import { addressText } from "#lib/crypto/x509/ip-address.ts";
import { type ATTRIBUTES, readName, valuesOf } from "#lib/crypto/x509/name.ts";
import { constraintParameters } from "#lib/crypto/x509/name-constraints.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { cleanPath } from "../../input/paths.ts";
import { printEnvelope } from "../../output/print.ts";
import { readIssuer } from "./certificates.ts";

const flags = {
  type: textFlag("internal (default): a new key. existing: the key that key_ref names."),
  issuer_name: textFlag("Name of the new issuer."),
};
type IssueCall = Call<typeof flags>;

export const issue = defineCommand({
  summary: "Create an intermediate CA",
  usage: "[options] PARENT CHILD_MOUNT K=V...",
  description: [
    "Creates a key and a CSR in CHILD_MOUNT, signs it with PARENT, and imports the certificate with its chain.",
    "PARENT is the path of an issuer. K=V accepts the parameters of intermediate/generate and sign-intermediate.",
  ],
  examples: [
    [
      "Create an intermediate CA signed by a root:",
      "pki issue pki/issuer/default below common_name=Below ttl=8760h",
    ],
  ],
  flags,
  takesData: true,
  predict: ["path", "secret mount", "nothing"],
  async run(call) {
    const data = await readDataArguments(call.terminal, call.args.slice(2));
    return issueBelow(call, {
      parent: cleanPath(call.argument(0)),
      mount: cleanPath(call.argument(1)),
      data,
    });
  },
});

export const reissue = defineCommand({
  summary: "Create an intermediate CA like an existing one",
  usage: "[options] PARENT TEMPLATE CHILD_MOUNT [K=V...]",
  description: [
    "Like issue, with the names, key type, validity period and constraints of the issuer at TEMPLATE.",
    "With -type=existing the key is reused, too. Additional parameters take precedence.",
  ],
  examples: [
    [
      "Replace an issuer that expires soon:",
      "pki reissue pki/issuer/default below/issuer/old below ttl=8760h",
    ],
  ],
  flags,
  takesData: true,
  predict: ["path", "path", "secret mount", "nothing"],
  async run(call) {
    const given = await readDataArguments(call.terminal, call.args.slice(3));
    const { certificate, keyId } = await readIssuer(call, cleanPath(call.argument(1)));
    const key = call.flags.type === "existing" ? { key_ref: keyId } : keyLike(certificate);
    const data = { ...dataLike(certificate), ...key, ...given };
    return issueBelow(call, {
      parent: cleanPath(call.argument(0)),
      mount: cleanPath(call.argument(2)),
      data,
    });
  },
});

interface Wanted {
  readonly parent: string;
  readonly mount: string;
  readonly data: JsonObject;
}

async function issueBelow(call: IssueCall, { parent, mount, data }: Wanted): Promise<undefined> {
  if (!/\/issuer\/[^/]+$/.test(parent)) {
    throw new CliError(`${parent} is not the path of an issuer: use a path like pki/issuer/default`);
  }
  const send = (what: string, path: string, body: JsonObject): Promise<Envelope> =>
    call.requestResponse(`Error ${what}`, (client) => client.write(path, body));
  const type = call.flags.type ?? "internal";
  await readIssuer(call, parent);
  const made = await send(`creating a CSR in ${mount}`, `${mount}/intermediate/generate/${type}`, data);
  const remove = commandLine("vault delete", call.target, `${mount}/key/${made.data?.key_id}`);
  const undo = `The key ${made.data?.key_id} remains in ${mount}: to delete it, use ${remove}`;
  const unfinished = async <T>(step: Promise<T>): Promise<T> => {
    try {
      return await step;
    } catch (error) {
      call.warn(undo);
      throw error;
    }
  };
  const signing = { ...data, csr: made.data?.csr ?? "" };
  const signed = await unfinished(send(`signing with ${parent}`, `${parent}/sign-intermediate`, signing));
  const chain = textsOf(signed.data?.ca_chain).join("\n");
  const importing = { pem_bundle: String(signed.data?.certificate) };
  const imported = await unfinished(
    send(`importing into ${mount}`, `${mount}/issuers/import/cert`, importing),
  );
  const [id = ""] = Object.keys(objectOf(imported.data?.mapping));
  await send(`importing the chain into ${mount}`, `${mount}/issuers/import/cert`, { pem_bundle: chain });
  const place = `${mount}/issuer/${id}`;
  const { issuer_name: name } = call.flags;
  if (name) await call.patch(`Error naming ${place}`, place, { issuer_name: name });
  return await printEnvelope(
    call,
    await call.requestResponse(`Error reading ${place}`, (client) => client.read(place)),
  );
}

const ATTRIBUTE_NAMES: readonly (keyof typeof ATTRIBUTES)[] = [
  "common_name",
  "country",
  "organization",
  "ou",
  "locality",
  "province",
  "street_address",
  "postal_code",
  "serial_number",
];

function keyLike({ native }: Certificate): JsonObject {
  const shape = shapeOf(AsymmetricKey.ofCertificate(native));
  return shape ? { key_type: shape.type, key_bits: shape.bits } : {};
}

/** The parameters for a certificate like this one, except for its key. */
function dataLike(certificate: Certificate): JsonObject {
  const subject = readName(sequence(certificate.subject));
  const attributes = ATTRIBUTE_NAMES.map((name) => [name, valuesOf(subject, name).join()] as const);
  const names = certificate.extensions.find(({ oid }) => oid === EXTENSIONS.subjectAltName);
  const { dns = [], emails = [], uris = [], addresses = [] } = names ? readSubjectNames(names.value) : {};
  const { notBeforeMs, notAfterMs, maxPathLength } = certificate;
  const all: JsonObject = {
    ...Object.fromEntries(attributes),
    alt_names: [...dns, ...emails].join(),
    uri_sans: uris.join(),
    ip_sans: addresses.map(addressText).join(),
    // Rounded down, since certificates are valid from some seconds before they are issued.
    ttl: `${Math.floor((notAfterMs - notBeforeMs) / 60_000)}m`,
    ...(Number.isFinite(maxPathLength) && { max_path_length: maxPathLength }),
    ...constraintParameters(certificate),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => String(value) !== ""));
}
