// identity/oidc/token: signed tokens that prove the caller's identity elsewhere, and the keys for them.

import type { Barrier } from "#core/barrier/barrier.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { loginAliasOf } from "../../model/login-alias.ts";
import { type SystemReadCall, systemPath, systemReads, systemWrites } from "../../model/system-path.ts";
import { withLoginAlias } from "../entity.ts";
import type { Identity } from "../identity.ts";
import { renderClaims } from "./claims-template.ts";
import { isIssuer, mayKeep } from "./issuer.ts";
import { ALGORITHM_NAMES, readJwt, signJwt } from "./jwt.ts";
import { readRole } from "./oidc-role.ts";
import { allowsClient } from "./provider/provider-records.ts";
import { allKeys, findPublished, jwkSet, readKey, secondsUntilRotation, signerOf } from "./signing-key.ts";

const configRecord = jsonRecord<{ issuer: string }>("identity-oidc-config", 1);
const CONFIG = "oidc/config";
const KEPT_SECONDS = 3600;
const CONFIG_FIELDS = {
  issuer: text("Address of this cluster in the tokens: https://host:port. Default: the node's api_addr."),
};
const TOKEN_FIELDS = { name: text("Name of the role.") };
const INTROSPECT_FIELDS = {
  token: secretText("The token to verify."),
  client_id: text("Audience (aud) that the token must have."),
};

export interface OidcOptions {
  identity: Identity;
  keyWork: KeyWork;
  /** Encrypts the access tokens of applications. */
  barrier: Pick<Barrier, "encrypt" | "tryDecrypt">;
  /** Where clients reach this node. */
  apiAddress(): string;
}

/** The issuer path for mounts' tokens, below the issuer of users' tokens. */
export const PLUGIN_ISSUER = "plugins";

export function tokenPaths(options: OidcOptions): AnyPath<unknown>[] {
  return [
    configPath(),
    ...verificationPaths(options),
    ...publicPaths(options, ""),
    ...publicPaths(options, `/${PLUGIN_ISSUER}`),
  ];
}

function configPath(): AnyPath<unknown> {
  return systemPath(CONFIG_FIELDS, {
    pattern: "oidc/config",
    summary: "The issuer of identity tokens.",
    operations: {
      read: systemReads(({ storage }) => ({
        data: { issuer: storage.read(configRecord, CONFIG)?.issuer ?? "" },
      })),
      update: systemWrites(({ storage, fields }) => {
        const { issuer = "" } = fields;
        if (issuer !== "" && !isIssuer(issuer)) {
          throwInvalid("invalid issuer, which must include only a scheme, host, and optional port");
        }
        storage.write(configRecord, CONFIG, { issuer });
        if (issuer === "") return undefined;
        return { warnings: ['While "issuer" is set, tokens verify only with keys found at that address.'] };
      }),
    },
  });
}

function verificationPaths(options: OidcOptions): AnyPath<unknown>[] {
  return [
    systemPath(TOKEN_FIELDS, {
      pattern: "oidc/token/:name",
      summary: "Create a signed token that identifies the caller.",
      operations: { read: systemReads((call) => issue(options, call)) },
    }),
    systemPath(INTROSPECT_FIELDS, {
      pattern: "oidc/introspect",
      summary: "Check whether a token is valid and its entity is active.",
      operations: {
        update: systemReads(async (call) => {
          const error = await problemOf(options, call);
          return { data: error === undefined ? { active: true } : { active: false, error }, bare: true };
        }),
      },
    }),
  ];
}

/** Discovery and keys. @param issuer its path below `oidc`, with a leading slash; "": users' tokens */
function publicPaths(options: OidcOptions, issuer: string): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: `oidc${issuer}/.well-known/openid-configuration`,
      access: "none",
      summary: "OpenID configuration of the issuer of identity tokens.",
      operations: {
        read: systemReads(({ storage, request }) => ({
          data: discovery(issuerOf(options, storage, request.namespacePath) + issuer),
          bare: true,
          headers: mayKeep(KEPT_SECONDS),
        })),
      },
    }),
    systemPath({
      pattern: `oidc${issuer}/.well-known/keys`,
      access: "none",
      summary: "The keys that verify identity tokens.",
      operations: {
        read: systemReads(async ({ storage, nowMs }) => {
          const keys = await allKeys(storage);
          const headers = mayKeep(keys.length > 0 ? secondsUntilRotation(keys, nowMs) : 0);
          return { data: jwkSet(keys, nowMs), bare: true, headers };
        }),
      },
    }),
  ];
}

/** @param namespacePath with trailing slash */
export function issuerOf({ apiAddress }: OidcOptions, storage: ReadStorageView, namespacePath = ""): string {
  return `${storage.read(configRecord, CONFIG)?.issuer || apiAddress()}/v1/${namespacePath}identity/oidc`;
}

function discovery(issuer: string): JsonObject {
  return {
    issuer,
    jwks_uri: `${issuer}/.well-known/keys`,
    response_types_supported: ["id_token"],
    subject_types_supported: ["public"],
    id_token_signing_alg_values_supported: ALGORITHM_NAMES,
  };
}

async function issue(options: OidcOptions, call: SystemReadCall<typeof TOKEN_FIELDS>): Promise<Response> {
  const { storage, transaction, request, caller } = call;
  const { name = "" } = call.fields;
  const nowMs = options.identity.wallMs();
  const role = readRole(storage, name) ?? throwInvalid(`role ${JSON.stringify(name)} not found`);
  const key = readKey(storage, role.key) ?? throwInvalid(`key ${JSON.stringify(role.key)} not found`);
  if (!allowsClient(key, role.clientId)) {
    throwInvalid(
      `the key ${JSON.stringify(role.key)} does not list the client ID of the role ${JSON.stringify(name)} as an allowed client ID`,
    );
  }
  const records = options.identity.records(transaction, request.namespace);
  const stored = caller?.entityId ? records.entities.byId(caller.entityId) : undefined;
  if (!stored) throwInvalid("no entity associated with the request's token");
  const { entity, groups } = records.subjectOf(
    withLoginAlias(stored, call.token && loginAliasOf(call.token)),
  );
  const issuedAt = Math.floor(nowMs / 1000);
  const ttl = Math.min(role.ttlSeconds, key.verificationSeconds);
  const claims = {
    ...renderClaims(role.template, { entity, groups, nowMs }),
    iss: issuerOf(options, storage, request.namespacePath),
    namespace: request.namespace,
    sub: entity.id,
    aud: role.clientId,
    exp: issuedAt + ttl,
    iat: issuedAt,
  };
  const signer = signerOf(storage, key);
  const token = await options.keyWork.use(() => signJwt(signer, claims as JsonObject));
  return { data: { token, client_id: role.clientId, ttl } };
}

/** Why the token is invalid, or undefined. */
async function problemOf(
  options: OidcOptions,
  { storage, nowMs, fields, request }: SystemReadCall<typeof INTROSPECT_FIELDS>,
): Promise<string | undefined> {
  const jwt = readJwt(fields.token ?? "");
  if (!jwt) return "error parsing token: it is not a signed JWT";
  const key = findPublished(await allKeys(storage), jwt.keyId, nowMs);
  if (!key || !(await jwt.isSignedBy(key))) return "unable to validate the token signature";
  const { iss, aud, exp, sub } = jwt.claims;
  if (iss !== issuerOf(options, storage, request.namespacePath))
    return "error validating claims: invalid issuer claim (iss)";
  if (fields.client_id && aud !== fields.client_id)
    return "error validating claims: invalid audience claim (aud)";
  if (Number(exp) * 1000 <= options.identity.wallMs())
    return "error validating claims: token is expired (exp)";
  const entity = options.identity.find(request.namespace, String(sub));
  if (!entity) return "entity was not found";
  return entity.isDisabled ? "entity is disabled" : undefined;
}
