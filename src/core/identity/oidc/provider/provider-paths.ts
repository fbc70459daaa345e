// identity/oidc/provider: OIDC providers, and what clients read about them without a token.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { allowing } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../../model/system-path.ts";
import { isIssuer, mayKeep } from "../issuer.ts";
import { ALGORITHM_NAMES } from "../jwt.ts";
import { jwkSet, publishedKeys, secondsUntilRotation } from "../signing-key.ts";
import { conflictBetween } from "./claims.ts";
import {
  allowsClient,
  clients,
  DEFAULT_PROVIDER,
  distinct,
  type Provider,
  providers,
  scopes,
} from "./provider-records.ts";
import { OPENID } from "./scope-paths.ts";

const KEPT_SECONDS = 3600;
const NAME = { name: text("Name.") };
const FIELDS = {
  ...NAME,
  issuer: text("Address of this cluster: https://host:port. Default: the node's api_addr."),
  allowed_client_ids: allowing(nameList("IDs of the clients that may use this provider; * allows all.")),
  scopes_supported: nameList("Names of scopes that clients can request in addition to openid."),
};
const LIST_FIELDS = { allowed_client_id: text("Only providers that this client may use.") };
type WriteProvider = SystemWriteCall<typeof FIELDS>;

/** Where clients reach this node. */
export type ApiAddress = () => string;

interface NamedProvider {
  readonly name: string;
  readonly namespacePath?: string | undefined;
}

/** The issuer URL of a provider, which is the base of its endpoints. */
export function issuerOf(
  apiAddress: ApiAddress,
  { issuer, name, namespacePath = "" }: Pick<Provider, "issuer"> & NamedProvider,
): string {
  return `${issuer || apiAddress()}/v1/${namespacePath}${pathOf(name)}`;
}

function pathOf(name: string): string {
  return `identity/oidc/provider/${name}`;
}

export function providerPaths(apiAddress: ApiAddress): AnyPath<unknown>[] {
  const describe = (provider: Provider, name: string, { namespacePath, recovery }: Request): JsonObject => ({
    // A recovery writes this back, and a write takes only the origin.
    issuer: recovery ? provider.issuer : issuerOf(apiAddress, { ...provider, name, namespacePath }),
    allowed_client_ids: provider.allowedClientIds,
    scopes_supported: provider.scopes,
  });
  return [
    systemPath(LIST_FIELDS, {
      pattern: "oidc/provider",
      summary: "List the names.",
      operations: {
        list: systemReads(async ({ storage, fields, request }) => {
          const { allowed_client_id: id = "" } = fields;
          const keys: string[] = [];
          const details = new ListDetails();
          for await (const [name, provider] of providers.all(storage)) {
            if (id !== "" && !allowsClient(provider, id)) continue;
            keys.push(name);
            details.add(name, describe(provider, name, request));
          }
          return details.response(keys);
        }),
      },
    }),
    systemPath(FIELDS, {
      pattern: "oidc/provider/:name",
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "Manage an OIDC provider.",
      exists: (_engine, { storage, fields }) => providers.has(storage, fields.name ?? ""),
      operations: {
        read: systemReads(({ storage, fields: { name = "" }, request }) => {
          const provider = providers.read(storage, name);
          return provider && { data: describe(provider, name, request) };
        }),
        update: systemWrites(write),
        delete: systemWrites(({ storage, fields: { name = "" } }) => {
          if (name === DEFAULT_PROVIDER)
            throwInvalid(`deletion of OIDC provider "${DEFAULT_PROVIDER}" not allowed`);
          providers.delete(storage, name);
        }),
      },
    }),
    ...publicPaths(apiAddress),
  ];
}

function write({ storage, fields, warn }: WriteProvider): undefined {
  const { name = "", issuer } = fields;
  const before = providers.read(storage, name);
  if (issuer && !isIssuer(issuer)) {
    throwInvalid(
      "invalid issuer, which must include only a scheme, host, and optional port (e.g. https://example.com:8200)",
    );
  }
  const after: Provider = {
    issuer: issuer ?? before?.issuer ?? "",
    allowedClientIds: distinct(fields.allowed_client_ids) ?? before?.allowedClientIds ?? [],
    scopes: distinct(fields.scopes_supported) ?? before?.scopes ?? [],
  };
  const unknown = after.scopes.find((scope) => scope === OPENID || !scopes.has(storage, scope));
  if (unknown !== undefined) throwInvalid(`scope ${JSON.stringify(unknown)} does not exist`);
  scopes.touch(storage, after.scopes);
  const conflict = conflictBetween(storage, after.scopes);
  if (conflict) warn(`${conflict}: a client cannot request both`);
  if (issuer) {
    warn('While "issuer" is set, tokens verify only with keys found at that address.');
  }
  providers.write(storage, name, after);
}

/** Discovery and keys, which clients read without a token. */
function publicPaths(apiAddress: ApiAddress): AnyPath<unknown>[] {
  return [
    systemPath(NAME, {
      pattern: "oidc/provider/:name/.well-known/openid-configuration",
      access: "none",
      summary: "The provider's endpoints, and what it supports.",
      operations: {
        read: systemReads(({ storage, fields, request }) => {
          const { name = "" } = fields;
          const provider = providers.read(storage, name);
          return (
            provider && {
              data: discovery(apiAddress, { ...provider, name, namespacePath: request.namespacePath }),
              bare: true,
              headers: mayKeep(KEPT_SECONDS),
            }
          );
        }),
      },
    }),
    systemPath(NAME, {
      pattern: "oidc/provider/:name/.well-known/keys",
      access: "none",
      summary: "The keys that verify the provider's tokens.",
      operations: {
        read: systemReads(async ({ storage, nowMs, fields }) => {
          const provider = providers.read(storage, fields.name ?? "");
          return provider && keysResponse(storage, provider, nowMs);
        }),
      },
    }),
  ];
}

/** Keys of all clients that may use the provider. */
async function keysResponse(storage: ReadStorageView, provider: Provider, nowMs: number): Promise<Response> {
  const names = new Set<string>();
  for await (const [, { clientId, key }] of clients.all(storage))
    if (allowsClient(provider, clientId)) names.add(key);
  const keys = await publishedKeys(storage, [...names]);
  const seconds = keys.length > 0 ? secondsUntilRotation(keys, nowMs) : 0;
  return { data: jwkSet(keys, nowMs), bare: true, headers: mayKeep(seconds) };
}

/** Members of OpenID Connect Discovery 1.0 §3. Users log in through the web UI. */
function discovery(apiAddress: ApiAddress, provider: Provider & NamedProvider): JsonObject {
  const issuer = issuerOf(apiAddress, provider);
  const page = `${provider.issuer || apiAddress()}/ui/vault/${provider.namespacePath ?? ""}`;
  return {
    issuer,
    jwks_uri: `${issuer}/.well-known/keys`,
    authorization_endpoint: `${page}${pathOf(provider.name)}/authorize`,
    token_endpoint: `${issuer}/token`,
    userinfo_endpoint: `${issuer}/userinfo`,
    request_parameter_supported: false,
    request_uri_parameter_supported: false,
    id_token_signing_alg_values_supported: ALGORITHM_NAMES,
    response_types_supported: ["code"],
    scopes_supported: [...provider.scopes, OPENID],
    claims_supported: [],
    subject_types_supported: ["public"],
    grant_types_supported: ["authorization_code"],
    token_endpoint_auth_methods_supported: ["none", "client_secret_basic", "client_secret_post"],
    code_challenge_methods_supported: ["plain", "S256"],
  };
}
