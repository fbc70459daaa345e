// auth/<mount>/config: the trusted provider. A write replaces all of it, as in Vault.

import { limitInternationalHosts } from "#lib/base/international-hosts.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import { type KeySetPlace, requirePublicKeys, SIGNATURE_ALGORITHMS } from "#sdk/framework/jwt/key-set.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import { object, objects, pemList, textList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, holdingPem, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, pemBlocks, withChoices } from "#sdk/logical/fields/form.ts";
import { keepFlag, keptOnRequest } from "#sdk/logical/fields/keep-flag.ts";
import { boolean, defaultTrue, ignored, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import {
  CONFIG_KEY,
  configRecord,
  type JwtConfig,
  newStateKey,
  type ResponseType,
  readConfig,
} from "./jwt-config.ts";
import type { Jwt } from "./role.ts";

const configFields = {
  jwt_validation_pubkeys: pemBlocks(
    holdingPem(pemList("Public keys or certificates for verifying tokens, as PEM.")),
  ),
  jwks_url: text("URL of the provider's keys (JWKS)."),
  jwks_ca_pem: holdingPem(text("PEM of the CA of jwks_url. Default: the CAs of the system.")),
  jwks_pairs: holdingPem(
    objects(
      "Several providers: a list of objects with jwks_url, and jwks_ca_pem for a CA that the system does not know.",
    ),
  ),
  oidc_discovery_url: text("Issuer URL of the provider, without /.well-known/openid-configuration."),
  oidc_discovery_ca_pem: holdingPem(text("PEM of the provider's CA. Default: the CAs of the system.")),
  oidc_client_id: text("OAuth client ID, for OIDC logins."),
  oidc_client_secret: secretText("Client secret. Never returned."),
  oidc_client_secret_set: keepFlag("oidc_client_secret"),
  oidc_response_mode: choice(["query", "form_post"], 'OAuth response mode: "query" or "form_post".'),
  oidc_response_types: withChoices(
    ["code", "id_token"],
    textList('OAuth response type: "code", or "id_token" with form_post.'),
  ),
  jwt_supported_algs: textList("Allowed signature algorithms. Default: all asymmetric ones."),
  bound_issuer: narrowing(text("Required issuer of tokens.")),
  default_role: { ...text("Default role for logins."), isCaseless: true as const },
  namespace_in_state: defaultTrue("Pass the login's namespace in the OAuth state. Default: true."),
  skip_jwks_validation: boolean("Store the configuration even if the provider does not respond."),
  provider_config: object(
    '{"provider": "azure"} queries Entra ID for the groups of users who have more than 200.',
  ),
  unsupported_critical_cert_extensions: ignored("For providers with unusual certificates"),
  override_allowed_server_names: apiOnly(
    textList("Not supported: certificates must match the URL's host name."),
  ),
};
const MAX_PAIRS = 64;
type Given = FieldValues<typeof configFields>;

export const configPath = definePath<Jwt>()(configFields, {
  pattern: "config",
  changesAccess: true,
  takesBounds: true,
  summary: "Configuration of the token issuer.",
  operations: {
    read: reads(showConfig, { summary: "Read the configuration." }),
    update: writes(saveConfig, { summary: "Write the whole configuration." }),
  },
});

async function showConfig(jwt: Jwt, { storage }: ReadCall): Promise<Response | undefined> {
  const config = readConfig(storage);
  return (
    config && {
      secretsSet: namesSet({ oidc_client_secret: config.clientSecret }),
      data: {
        status: (await faultOfProvider(jwt, config)) === undefined ? "valid" : "invalid",
        jwt_validation_pubkeys: config.publicKeys,
        jwks_url: config.jwksUrl,
        jwks_ca_pem: config.jwksCaPem,
        jwks_pairs: (config.jwksPairs ?? []).map(({ url, caPem }) => ({ jwks_url: url, jwks_ca_pem: caPem })),
        oidc_discovery_url: config.discoveryUrl,
        oidc_discovery_ca_pem: config.discoveryCaPem,
        oidc_client_id: config.clientId,
        oidc_response_mode: config.responseMode,
        oidc_response_types: config.responseTypes,
        jwt_supported_algs: config.algorithms,
        bound_issuer: config.boundIssuer,
        default_role: config.defaultRole,
        namespace_in_state: config.isNamespaceInState,
        provider_config: config.providerName ? { provider: config.providerName } : {},
        override_allowed_server_names: [],
      },
    }
  );
}

async function saveConfig(
  jwt: Jwt,
  { storage, fields, warn }: WriteCall<typeof configFields>,
): Promise<undefined> {
  const before = readConfig(storage);
  const jwksPairs = pairsIn(fields);
  const config: JwtConfig = {
    publicKeys: fields.jwt_validation_pubkeys ?? [],
    jwksUrl: fields.jwks_url ?? "",
    jwksCaPem: fields.jwks_ca_pem ?? "",
    ...(jwksPairs.length > 0 && { jwksPairs }),
    algorithms: fields.jwt_supported_algs ?? [],
    boundIssuer: fields.bound_issuer ?? "",
    defaultRole: (fields.default_role ?? "").toLowerCase(),
    discoveryUrl: fields.oidc_discovery_url ?? "",
    discoveryCaPem: fields.oidc_discovery_ca_pem ?? "",
    clientId: fields.oidc_client_id ?? "",
    clientSecret: clientSecretOf(fields, before),
    ...responseOf(fields),
    isNamespaceInState: fields.namespace_in_state ?? before?.isNamespaceInState ?? true,
    ...(fields.provider_config?.provider === "azure" && { providerName: "azure" }),
    stateKey: before?.stateKey || newStateKey(),
  };
  rejectWhatIsMissing(fields);
  requireOneSource(config);
  requireAuthorities("jwks_ca_pem", config.jwksCaPem);
  requireAuthorities("oidc_discovery_ca_pem", config.discoveryCaPem);
  requirePublicKeys("jwt_validation_pubkeys", config.publicKeys, warn);
  if (!config.algorithms.every((name) => SIGNATURE_ALGORITHMS.includes(name)))
    throwInvalid(`jwt_supported_algs may contain only ${SIGNATURE_ALGORITHMS.join(", ")}`);
  const fault = await faultOfProvider(jwt, config);
  if (fault !== undefined && !fields.skip_jwks_validation)
    throwInvalid(`${fault}: see the server's log for the reason`);
  if (fault !== undefined) warn(fault);
  storage.write(configRecord, CONFIG_KEY, config);
}

function clientSecretOf(fields: Given, before: JwtConfig | undefined): string {
  const { oidc_discovery_url: url = "", oidc_discovery_ca_pem: caPem = "", oidc_client_id: id = "" } = fields;
  const isSamePlace =
    before?.discoveryUrl === url && before.discoveryCaPem === caPem && before.clientId === id;
  const stored = { value: before?.clientSecret, isSamePlace };
  return keptOnRequest(fields, "oidc_client_secret", stored) ?? fields.oidc_client_secret ?? "";
}

function rejectWhatIsMissing({
  provider_config: additions = {},
  override_allowed_server_names: names = [],
}: Given): void {
  if (Object.keys(additions).length > 0 && additions.provider !== "azure")
    throwInvalid("provider_config: only provider=azure is implemented; others are not supported by Coffer");
  if (additions.fetch_groups && additions.fetch_groups !== "false")
    throwInvalid(
      "provider_config: fetch_groups is not supported: add the groups claim to the provider's tokens",
    );
  if (names.length > 0) {
    throwInvalid(
      "override_allowed_server_names is not supported by Coffer: certificates must match the URL's host name",
    );
  }
}

function responseOf(fields: Given): Pick<JwtConfig, "responseMode" | "responseTypes"> {
  const { oidc_response_mode: mode = "", oidc_response_types: types = [] } = fields;
  const isType = (type: string): type is ResponseType => type === "code" || type === "id_token";
  if (!types.every(isType)) throwInvalid("invalid oidc_response_types: 'code' and 'id_token' are allowed");
  if (mode !== "" && mode !== "query" && mode !== "form_post")
    throwInvalid("invalid oidc_response_mode: 'query' and 'form_post' are allowed");
  if (mode !== "form_post" && types.includes("id_token"))
    throwInvalid("query response_mode may not be used with an id_token response_type");
  return { responseMode: mode, responseTypes: types };
}

function pairsIn({ jwks_pairs: pairs = [] }: Given): KeySetPlace[] {
  if (pairs.length > MAX_PAIRS) throwInvalid(`jwks_pairs: at most ${MAX_PAIRS}`);
  limitInternationalHosts(pairs.flatMap(({ jwks_url: url }) => (typeof url === "string" ? url : [])));
  return pairs.map(({ jwks_url: url = "", jwks_ca_pem: caPem = "", ...others }) => {
    const isPair = typeof url === "string" && typeof caPem === "string" && Object.keys(others).length === 0;
    if (!isPair || url === "")
      throwInvalid(
        "invalid jwks_pairs: jwks_pairs must be provided as a list of json objects with the fields jwks_url and jwks_ca_pem",
      );
    requireAddress("jwks_pairs: jwks_url", url);
    requireAuthorities("jwks_ca_pem", caPem);
    return { url, caPem };
  });
}

function requireOneSource(config: JwtConfig): void {
  const { publicKeys, jwksUrl, jwksPairs, discoveryUrl, clientId, clientSecret } = config;
  const sources = [publicKeys.length > 0, jwksUrl !== "", jwksPairs !== undefined, discoveryUrl !== ""];
  if (sources.filter(Boolean).length !== 1) {
    throwInvalid(
      "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set",
    );
  }
  if ((clientId === "") !== (clientSecret === ""))
    throwInvalid("both 'oidc_client_id' and 'oidc_client_secret' must be set for OIDC");
  if (clientId !== "" && discoveryUrl === "") throwInvalid("'oidc_discovery_url' must be set for OIDC");
  if (discoveryUrl.includes(".well-known/openid-configuration"))
    throwInvalid("'oidc_discovery_url' contains '.well-known' component");
  requireAddress("jwks_url", jwksUrl);
  requireAddress("oidc_discovery_url", discoveryUrl);
}

function requireAddress(field: string, url: string): void {
  if (url !== "" && !isWebAddress(url)) throwInvalid(`${field} is not an http or https URL`);
}

function requireAuthorities(field: string, pem: string): void {
  if (pem !== "" && !holdsCertificates(pem))
    throwInvalid(`error checking ${field}: expected certificates in PEM form`);
}

/** Checks that the provider is reachable, and logs the reason if not. */
async function faultOfProvider({ keys, provider }: Jwt, config: JwtConfig): Promise<string | undefined> {
  const { discoveryUrl, jwksUrl, jwksCaPem, jwksPairs = [] } = config;
  const failed = () => true;
  if (discoveryUrl !== "") {
    const keysAt = provider.keysOf(config).then((at) => keys.fetch(at));
    return (await keysAt.then(() => false, failed)) ? "error checking oidc discovery URL" : undefined;
  }
  for (const pair of jwksPairs) {
    if (await keys.fetch(pair).then(() => false, failed)) return `error checking jwks URL ${pair.url}`;
  }
  if (jwksUrl === "") return undefined;
  const fetched = keys.fetch({ url: jwksUrl, caPem: jwksCaPem });
  return (await fetched.then(() => false, failed)) ? "error checking jwks URL" : undefined;
}
