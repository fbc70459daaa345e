// auth/<mount>/role/<name>/secret-id, custom-secret-id and secret-id-accessor: manage secret IDs.
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid, throwInvalidAs500, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { areWithin, parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { itemsIn, textList, textMap } from "#sdk/logical/fields/collections.ts";
import { type Field, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { integer, jsonOf, seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type Approle, MAX_ID_BYTES, type Role, requireRole } from "./role.ts";
import { roleNameField } from "./role-paths.ts";
import {
  addSecretId,
  describeSecretId,
  type FoundSecretId,
  findByAccessor,
  findById,
  listAccessors,
  removeSecretId,
} from "./secret-id.ts";

const pairs = textMap("");
/** A JSON string, as Vault's clients send, comma-separated `name=value` pairs, or a map. */
const metadataField: Field<Readonly<Record<string, string>>> = {
  ...pairs,
  description: "Metadata of tokens issued for the secret ID.",
  parse(parameter) {
    const value = jsonOf(parameter);
    if (typeof value !== "string") return pairs.parse(parameter);
    const given = value.trim();
    if (given === "") return {};
    return given.startsWith("{") ? pairs.parse(jsonIn(given)) : pairs.parse(itemsIn(given));
  },
};

/** Invalid JSON matches none of the accepted forms. */
function jsonIn(given: string): RawJson {
  try {
    return new RawJson(utf8(JSON.stringify(JSON.parse(given))));
  } catch {
    return new RawJson(utf8("false"));
  }
}

const newFields = {
  role_name: roleNameField,
  metadata: metadataField,
  cidr_list: narrowing(textList("CIDRs from which the secret ID can be used; a subset of the role's.")),
  token_bound_cidrs: narrowing(textList("CIDRs from which its tokens can be used; a subset of the role's.")),
  num_uses: narrowing(integer("Number of logins; 0 for no limit. Default and maximum: the role's.")),
  ttl: seconds("TTL; 0 for no limit. Default and maximum: the role's."),
};
const idField = secretText("The secret ID.");
const customFields = { ...newFields, secret_id: idField };
const listFields = {
  ...newFields,
  after: apiOnly(text("LIST: return accessors after this one.")),
  limit: apiOnly(integer("LIST: maximum number of accessors.")),
};
const byIdFields = { role_name: roleNameField, secret_id: idField };
const byAccessorFields = { role_name: roleNameField, secret_id_accessor: text("Accessor of the secret ID.") };
type NewCall = WriteCall<typeof customFields>;
type ByAccessor = typeof byAccessorFields;

export const secretIdPath = definePath<Approle>()(listFields, {
  pattern: "role/:role_name/secret-id",
  takesBounds: true,
  caseless: ["role_name"],
  summary: "Secret IDs of a role.",
  operations: {
    list: reads(listOfRole, { summary: "List their accessors." }),
    update: writes((approle, call) => createSecretId(approle, call, randomUuid()), {
      summary: "Generate a secret ID.",
    }),
  },
});

export const customSecretIdPath = definePath<Approle>()(customFields, {
  pattern: "role/:role_name/custom-secret-id",
  takesBounds: true,
  caseless: ["role_name"],
  summary: "Register a custom secret ID.",
  operations: {
    update: writes((approle, call) => createSecretId(approle, call, givenId(call.fields))),
  },
});

export const lookupPath = definePath<Approle>()(byIdFields, {
  pattern: "role/:role_name/secret-id/lookup",
  caseless: ["role_name"],
  summary: "Look up a secret ID.",
  operations: {
    update: reads((_approle, call) => {
      const found = findGiven(call);
      return found && { data: describeSecretId(found.secretId, call.storage) };
    }),
  },
});

const destroyById = writes<Approle, typeof byIdFields>(
  (_approle, call) => {
    const found = findGiven(call);
    if (found) removeSecretId(call, found);
    return undefined;
  },
  { freesSpace: true },
);

export const destroyPath = definePath<Approle>()(byIdFields, {
  pattern: "role/:role_name/secret-id/destroy",
  caseless: ["role_name"],
  writeEffect: "destroys",
  summary: "Destroy a secret ID.",
  operations: { update: destroyById, delete: destroyById },
});

export const accessorLookupPath = definePath<Approle>()(byAccessorFields, {
  pattern: "role/:role_name/secret-id-accessor/lookup",
  caseless: ["role_name"],
  summary: "Look up a secret ID by its accessor.",
  operations: {
    update: reads((_approle, call) => ({
      data: describeSecretId(requireByAccessor(call).secretId, call.storage),
    })),
  },
});

const destroyByAccessor = writes<Approle, ByAccessor>(
  (_approle, call) => removeSecretId(call, requireByAccessor(call)),
  { freesSpace: true },
);

export const accessorDestroyPath = definePath<Approle>()(byAccessorFields, {
  pattern: "role/:role_name/secret-id-accessor/destroy",
  caseless: ["role_name"],
  writeEffect: "destroys",
  summary: "Destroy a secret ID by its accessor.",
  operations: { update: destroyByAccessor, delete: destroyByAccessor },
});

async function listOfRole(_approle: Approle, call: ReadCall<typeof listFields>): Promise<Response> {
  const { cachedStorage, fields, nowMs } = call;
  const role = requireRole(cachedStorage, fields.role_name ?? "");
  return { data: { keys: await listAccessors(call, role, { ...fields, nowMs }) } };
}

function createSecretId(approle: Approle, call: NewCall, id: string): Response {
  const { fields, nowMs } = call;
  const name = fields.role_name ?? "";
  const role = requireRole(call.cachedStorage, name);
  if (!role.bindSecretId) throwInvalid("bind_secret_id is not set on the role");
  const wantedSeconds = ttlOf(role, fields.ttl);
  const most = role.obeysServerTtl ? approle.maxTtlSeconds : approle.ownMaxTtlSeconds;
  const ttlSeconds = Math.min(wantedSeconds, most ?? wantedSeconds);
  if (ttlSeconds < wantedSeconds)
    call.warn(`the secret ID expires after ${ttlSeconds} seconds, the max_lease_ttl of the mount`);
  const secretId = addSecretId(call, role, {
    id: utf8(id),
    secretId: {
      role: name,
      numUses: numUsesOf(role, fields.num_uses),
      ttlSeconds: wantedSeconds,
      createdAtMs: nowMs,
      expiresAtMs: ttlSeconds === 0 ? 0 : nowMs + ttlSeconds * 1000,
      lastUpdatedAtMs: nowMs,
      metadata: fields.metadata ?? {},
      cidrs: cidrsOf("cidr_list", fields.cidr_list, role.secretIdBoundCidrs),
      tokenBoundCidrs: cidrsOf("token_bound_cidrs", fields.token_bound_cidrs, role.settings.boundCidrs),
    },
  });
  return {
    data: {
      secret_id: id,
      secret_id_accessor: secretId.accessor,
      secret_id_num_uses: secretId.numUses,
      secret_id_ttl: ttlSeconds,
    },
    credentialAccessor: secretId.accessor,
  };
}

function numUsesOf({ secretIdNumUses: most }: Role, given = most): number {
  if (given < 0) throwInvalid("num_uses cannot be negative");
  if (most > 0 && (given === 0 || given > most))
    throwInvalid("num_uses cannot be higher than the role's secret_id_num_uses");
  return given;
}

function ttlOf({ secretIdTtlSeconds: most }: Role, given = most): number {
  if (most > 0 && (given === 0 || given > most))
    throwInvalid("ttl cannot be longer than the role's secret_id_ttl");
  return given;
}

function cidrsOf(field: string, given: readonly string[] = [], bounds: readonly string[]): readonly string[] {
  const cidrs = parseCidrs(field, given);
  if (!areWithin(bounds, cidrs)) throwInvalid(`${field}: contains addresses outside the role's CIDRs`);
  return given;
}

/** Trims whitespace, as a login does. */
function givenId({ secret_id: given = "" }: { readonly secret_id?: string }): string {
  const id = given.trim();
  if (id === "") throwInvalid("missing secret_id");
  if (id.length > MAX_ID_BYTES) throwInvalid(`secret_id is longer than maximum of ${MAX_ID_BYTES} bytes`);
  return id;
}

function findGiven(call: ReadCall<typeof byIdFields>): FoundSecretId | undefined {
  const id = givenId(call.fields);
  const role = requireRole(call.cachedStorage, call.fields.role_name ?? "");
  return findById(call, role, { id: utf8(id), nowMs: call.nowMs });
}

/** @throws VaultError not_found; internal if the role is missing, as the Terraform provider expects */
function requireByAccessor(call: ReadCall<ByAccessor>): FoundSecretId {
  const { role_name: name = "", secret_id_accessor: accessor = "" } = call.fields;
  if (accessor === "") throwInvalid("missing secret_id_accessor");
  const role = requireRole(call.cachedStorage, name, throwInvalidAs500);
  const found = findByAccessor(call, role, { accessor, nowMs: call.nowMs });
  if (!found) throw new VaultError("not_found", "failed to find accessor entry for secret_id_accessor");
  return found;
}
