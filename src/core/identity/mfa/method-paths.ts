// identity/mfa/method: MFA methods and the users' TOTP enrollments.

import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { deniedByPolicy } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { isAlgorithm } from "#sdk/framework/totp/one-time-code.ts";
import { formatOtpauthUrl } from "#sdk/framework/totp/otpauth-url.ts";
import { qrPng } from "#sdk/framework/totp/qr-png.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { namesWithInfo, type Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { shownNamespace } from "../../state/namespace-record.ts";
import type { Identity } from "../identity.ts";
import { type AuthenticatorOwner, Authenticators } from "./authenticator.ts";
import {
  allMethods,
  findMethod,
  isOfService,
  MAX_METHODS,
  type MfaMethodRecord,
  mfaSettingsFor,
  readMfaSettings,
  requireUnused,
  type TotpMethod,
  writeMfaSettings,
} from "./factor-settings.ts";
import { methodToUpdate, requireType } from "./method-lookup.ts";
import { describeService, servicePaths } from "./services/service-paths.ts";

const methodFields = {
  method_id: text("ID of the method."),
  method_name: text("Name of the method, for the header X-Vault-MFA."),
  issuer: text("Issuer name shown in authenticator apps. Required."),
  period: withDefault("30s", seconds("How long a code is valid.")),
  key_size: withDefault(20, integer("Size of new secrets in bytes.")),
  qr_size: withDefault(200, integer("Width and height of the QR code in pixels, or 0 for no QR code.")),
  algorithm: choice(["SHA1", "SHA256", "SHA512"], "SHA1 (default), SHA256 or SHA512."),
  digits: withDefault(6, integer("Digits of a code: 6 or 8.")),
  skew: withDefault(1, integer("Periods before and after the current one whose codes are accepted: 0 or 1.")),
  max_validation_attempts: narrowing(
    withDefault(5, integer("Consecutive failed attempts before a user must wait.")),
  ),
};
const collectionFields = {
  ...methodFields,
  inherited: apiOnly(
    boolean("LIST: also return the ID and name of TOTP methods that a parent namespace enforces."),
  ),
};
type MethodWrite = SystemWriteCall<typeof methodFields>;
const idField = { method_id: text("ID of the method.") };
const userFields = { ...idField, entity_id: text("ID of the entity.") };

export function methodPaths(identity: Identity): AnyPath<unknown>[] {
  return [
    ...["mfa/method", "mfa/method/totp"].map((pattern) =>
      systemPath(collectionFields, {
        pattern,
        changesAccess: true,
        takesBounds: true,
        itemPaths: ({ key, info, mount }) => {
          const folders = new Set([pattern, "mfa/method", `mfa/method/${info.type}`]);
          return [...folders].map((folder) => `${mount}${folder}/${key}`);
        },
        writeEffect: "overwrites",
        summary: "MFA methods.",
        operations: {
          list: systemReads((call) => listMethods(call, pattern.endsWith("totp")), {
            summary: "List the IDs of methods.",
          }),
          ...(pattern.endsWith("totp") && {
            update: systemWrites(createMethod, {
              summary: "Create an MFA method for authenticator apps (TOTP).",
            }),
          }),
        },
      }),
    ),
    ...(["admin-generate", "admin-destroy", "generate"] as const).map((action) => userPath(identity, action)),
    methodPath("mfa/method/totp/:method_id"),
    methodPath("mfa/method/:method_id"),
    ...servicePaths(),
  ];
}

function methodPath(pattern: string): AnyPath<unknown> {
  return systemPath(methodFields, {
    pattern,
    keepsOmitted: true,
    changesAccess: true,
    takesBounds: true,
    summary: "An MFA method.",
    operations: {
      read: systemReads((call) => {
        if (pattern.includes("totp")) requireType(call, call.fields.method_id, "totp");
        const method = pattern.includes("totp") ? methodOf(call) : anyMethodOf(call);
        return method && { data: describe(method, call.request) };
      }),
      ...(pattern.includes("totp") && {
        update: systemWrites((call: MethodWrite) => changeMethod(call, methodOf(call)), {
          summary: "Update an MFA method. Enrolled authenticator apps stay valid.",
        }),
        delete: systemWrites(deleteMethod),
      }),
    },
  });
}

function userPath(
  identity: Identity,
  action: "admin-generate" | "admin-destroy" | "generate",
): AnyPath<unknown> {
  const summary = {
    "admin-generate": "Generate a TOTP secret for another user.",
    "admin-destroy": "Destroy a user's TOTP secret.",
    generate: "Generate a TOTP secret for the caller.",
  }[action];
  return systemPath(userFields, {
    pattern: `mfa/method/totp/${action}`,
    writeEffect: action === "admin-destroy" ? "destroys" : "ordinary",
    changesAccess: true,
    summary,
    operations: {
      update: systemWrites(
        (call) => {
          const { methods } = mfaSettingsFor(call.transaction, call.request.namespacePath);
          const method = methods.find(({ id }) => id === call.fields.method_id);
          if (!method) throwInvalid("method_id does not match an MFA method");
          const user = userOf(identity, call, action === "generate");
          const authenticators = new Authenticators(call.transaction, call.request.namespace);
          if (action === "admin-destroy") return void authenticators.remove(user, method.id);
          return enrol(call, authenticators, user, method);
        },
        action === "admin-destroy" ? { freesSpace: true } : {},
      ),
    },
  });
}

type AnyCall = Pick<SystemReadCall<typeof idField>, "transaction" | "request" | "fields">;

function methodOf({ transaction, request, fields }: AnyCall): TotpMethod | undefined {
  const { methods } = readMfaSettings(transaction, request.namespace);
  return methods.find(({ id }) => id === fields.method_id);
}

function userOf(
  identity: Identity,
  call: SystemWriteCall<typeof userFields>,
  isOwn: boolean,
): AuthenticatorOwner {
  const { transaction, request, fields, caller } = call;
  const id = isOwn ? (caller?.entityId ?? "") : (fields.entity_id ?? "");
  if (id === "") throwInvalid(isOwn ? "this token has no entity" : "missing entity_id");
  const entity =
    identity.currentEntity(transaction, request.namespace, id) ?? throwInvalid("invalid entity ID");
  // Only the given ID was authorized, and it may be that of an entity that was merged into this one.
  if (!isOwn && entity.id !== id && !call.subRequests().mayRepeatAt(request.path, { entity_id: entity.id }))
    throw deniedByPolicy("entity_id was merged into an entity that the policies exclude");
  return { entityId: entity.id, formerIds: entity.mergedIds };
}

function enrol(
  { warn }: Pick<SystemWriteCall, "warn">,
  authenticators: Authenticators,
  user: AuthenticatorOwner,
  method: TotpMethod,
): Response {
  if (authenticators.has(user, method.id)) {
    warn(`Entity already has a secret for MFA method "${method.name}": admin-destroy removes it`);
    return {};
  }
  const secret = authenticators.enrol(user, method);
  const url = formatOtpauthUrl({ ...method, accountName: user.entityId }, secret);
  secret.fill(0);
  const png = method.qrPixels === 0 ? undefined : qrPng(url, method.qrPixels);
  return { data: { url, barcode: png instanceof Uint8Array ? encodeBase64(png) : "" } };
}

function anyMethodOf({ transaction, request, fields }: AnyCall): MfaMethodRecord | undefined {
  const settings = readMfaSettings(transaction, request.namespace);
  return allMethods(settings).find(({ id }) => id === fields.method_id);
}

function listMethods(
  { transaction, request, fields }: SystemReadCall<typeof collectionFields>,
  isTotpAlone: boolean,
): Response | undefined {
  const settings = readMfaSettings(transaction, request.namespace);
  const methods = isTotpAlone ? settings.methods : allMethods(settings);
  const inherited = fields.inherited ? inheritedMethods({ transaction, request }) : [];
  return namesWithInfo([
    ...inherited.map(({ id, name }) => [id, { type: "totp", id, name }] as const),
    ...methods.map((method) => [method.id, describe(method, request)] as const),
  ]);
}

/** Users enroll in their own namespace, so its administrators need the IDs that a login may ask for. */
function inheritedMethods({ transaction, request }: Omit<AnyCall, "fields">): readonly TotpMethod[] {
  const { methods, enforcements } = mfaSettingsFor(transaction, request.namespacePath);
  const ids = new Set(enforcements.flatMap(({ methodIds }) => methodIds));
  for (const { id } of readMfaSettings(transaction, request.namespace).methods) ids.delete(id);
  return methods.filter(({ id }) => ids.has(id));
}

function createMethod(call: MethodWrite): Response {
  const settings = readMfaSettings(call.transaction, call.request.namespace);
  const named = methodToUpdate(call, settings.methods, call.fields.method_name);
  if (named) {
    changeMethod(call, named);
    return { data: { method_id: named.id } };
  }
  const method = checked({ ...NEW_METHOD, id: randomUuid() }, call);
  if (settings.methods.length >= MAX_METHODS) throwInvalid(`at most ${MAX_METHODS} MFA methods are allowed`);
  if (method.name !== "" && findMethod(settings, method.name)) throwInvalid("method_name is already in use");
  writeMfaSettings(call.transaction, call.request.namespace, {
    ...settings,
    methods: [...settings.methods, method],
  });
  return { data: { method_id: method.id } };
}

function changeMethod(call: MethodWrite, before: TotpMethod | undefined): undefined {
  if (!before) throw new VaultError("not_found", "MFA method not found");
  const settings = readMfaSettings(call.transaction, call.request.namespace);
  const after = checked(before, call);
  const named = after.name === "" ? undefined : findMethod(settings, after.name);
  if (named && named.id !== after.id) throwInvalid("method_name is already in use");
  const methods = settings.methods.map((one) => (one.id === after.id ? after : one));
  writeMfaSettings(call.transaction, call.request.namespace, { ...settings, methods });
}

async function deleteMethod(call: MethodWrite): Promise<undefined> {
  const settings = readMfaSettings(call.transaction, call.request.namespace);
  const { method_id: id = "" } = call.fields;
  await requireUnused(call, id);
  const methods = settings.methods.filter((method) => method.id !== id);
  if (methods.length === settings.methods.length) return;
  writeMfaSettings(call.transaction, call.request.namespace, { ...settings, methods });
}

const NEW_METHOD: Omit<TotpMethod, "id"> = {
  name: "",
  issuer: "",
  algorithm: "SHA1",
  digits: 6,
  periodSeconds: 30,
  skew: 1,
  keyBytes: 20,
  qrPixels: 200,
  maxAttempts: 5,
};

function checked(before: TotpMethod, { fields, warn }: MethodWrite): TotpMethod {
  if (fields.key_size !== undefined && fields.key_size < 16)
    warn("key_size is below the 16 bytes that RFC 4226 requires");
  const algorithm = (fields.algorithm ?? before.algorithm).toUpperCase().replace("SHA-", "SHA");
  const digits = fields.digits ?? before.digits;
  const skew = fields.skew ?? before.skew;
  const within = (field: keyof typeof methodFields, value: number, least: number, most: number): number =>
    value >= least && value <= most ? value : throwInvalid(`${field} must be from ${least} to ${most}`);
  const issuer = fields.issuer ?? before.issuer;
  if (issuer === "") throwInvalid("issuer must be set");
  return {
    ...before,
    name: fields.method_name ?? before.name,
    issuer,
    algorithm: isAlgorithm(algorithm) ? algorithm : throwInvalid("algorithm must be SHA1, SHA256 or SHA512"),
    digits: digits === 6 || digits === 8 ? digits : throwInvalid("digits must be 6 or 8"),
    skew: skew === 0 || skew === 1 ? skew : throwInvalid("skew must be 0 or 1"),
    periodSeconds: within("period", fields.period ?? before.periodSeconds, 1, 3600),
    keyBytes: within("key_size", fields.key_size ?? before.keyBytes, 10, 512),
    qrPixels: within("qr_size", fields.qr_size ?? before.qrPixels, 0, 2048),
    maxAttempts: within(
      "max_validation_attempts",
      (fields.max_validation_attempts ?? before.maxAttempts) || NEW_METHOD.maxAttempts,
      1,
      100,
    ),
  };
}

function describe(method: MfaMethodRecord, request: Request): JsonObject {
  if (isOfService(method)) return describeService(method, request);
  return {
    type: "totp",
    id: method.id,
    name: method.name,
    issuer: method.issuer,
    period: method.periodSeconds,
    digits: method.digits,
    skew: method.skew,
    key_size: method.keyBytes,
    qr_size: method.qrPixels,
    algorithm: method.algorithm,
    max_validation_attempts: method.maxAttempts,
    ...shownNamespace(request),
  };
}
