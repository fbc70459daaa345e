// <mount>/ca: the mount's default CA, and its named CAs.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { readListeners } from "../listeners/listener-records.ts";
import {
  deleteAuthority,
  listAuthorities,
  type NameSource,
  OWN,
  readAuthority,
  requireAuthority,
  requireFree,
  serializeCaChange,
  withoutKeys,
  writeAuthority,
} from "./authorities.ts";
import { keyType, shapeFor } from "./certificate-key.ts";
import { newAuthority } from "./issue.ts";

const nameField = { name: text("Name of the CA.") };
const generateFields = {
  ...nameField,
  key_type: choice(["ec", "rsa"], '"ec" (default) or "rsa".'),
  key_bits: integer("Key size. Default: 521 for ec, 2048 for rsa."),
  ttl: seconds("Validity period of the CA. Default: 10 years."),
};

export const caPaths: readonly AnyPath<KmipMount>[] = [
  definePath<KmipMount>()(listFields, {
    pattern: "ca",
    summary: "The mount's default CA, and the names of the other CAs.",
    operations: {
      read: reads((_mount, { cachedStorage }) => ({
        data: { ca_pem: requireAuthority(cachedStorage, OWN).certificate },
      })),
      list: reads(async (_mount, { cachedStorage, fields }) => ({
        data: { keys: await listAuthorities(cachedStorage, fields) },
      })),
    },
  }),
  definePath<KmipMount>()(nameField, {
    pattern: "ca/:name",
    changesAccess: true,
    summary: "A CA.",
    operations: {
      read: reads(showAuthority, { summary: "Read a CA's certificate." }),
      delete: writes(removeAuthority, {
        summary: "Delete a CA. Clients of an imported CA are rejected, unless its parent has the same role.",
      }),
    },
  }),
  definePath<KmipMount>()(generateFields, {
    pattern: "ca/:name/generate",
    summary: "A CA for a listener and its clients.",
    operations: { update: writes(generate, { summary: "Generate a CA." }) },
  }),
];

function showAuthority(
  _mount: KmipMount,
  { cachedStorage, fields: { name = "" } }: ReadCall<typeof nameField>,
): Response | undefined {
  const authority = readAuthority(cachedStorage, name);
  if (!authority) return undefined;
  const { certificate, clients } = authority;
  const scope = clients && describe("scope", clients.scope);
  return {
    data: { ca_pem: withoutKeys(certificate), ...scope, ...(clients && describe("role", clients.role)) },
  };
}

function describe(what: "scope" | "role", source: NameSource): Record<string, string> {
  return "name" in source ? { [`${what}_name`]: source.name } : { [`${what}_field`]: source.field };
}

async function removeAuthority(
  _mount: KmipMount,
  { cachedStorage, fields: { name = "" } }: WriteCall<typeof nameField>,
): Promise<undefined> {
  serializeCaChange(cachedStorage);
  const listeners = await readListeners(cachedStorage);
  if (listeners.some(({ ca, otherCas }) => ca === name || otherCas.includes(name)))
    throwInvalid("a listener uses this CA: update the listener first");
  deleteAuthority(cachedStorage, name);
}

async function generate(
  mount: KmipMount,
  { cachedStorage, fields: sent }: WriteCall<typeof generateFields>,
): Promise<Response> {
  const { name = "", key_type: type = "ec", key_bits: bits = 0, ttl = 0 } = sent;
  requireFree(readAuthority(cachedStorage, name));
  const authority = await newAuthority(mount, name, {
    shape: shapeFor(keyType(type), bits),
    ttlSeconds: ttl,
  });
  writeAuthority(cachedStorage, name, authority);
  return { data: { ca_pem: authority.certificate } };
}
