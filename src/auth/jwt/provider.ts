// The OpenID provider client: discovery and token exchange, by openid-client over the mount's egress.
import type { ClientAuth, Configuration, CustomFetch, ServerMetadata } from "openid-client";
import { assert } from "#lib/base/assert.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { KeySetPlace } from "#sdk/framework/jwt/key-set.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { JwtConfig } from "./jwt-config.ts";

type Library = typeof import("openid-client");

interface SecretMethod {
  readonly method: string;
  readonly clientAuth: ClientAuth;
}

/**
 * The client authentication methods (RFC 6749 §2.3.1) that the provider supports, starting with the header,
 * which is the default of registrations (RFC 7591 §2). Empty: there is no secret.
 */
function secretMethods(oidc: Library, server: ServerMetadata, secret: string): SecretMethod[] {
  if (secret === "") return [];
  const methods = { client_secret_basic: oidc.ClientSecretBasic, client_secret_post: oidc.ClientSecretPost };
  const names = Object.keys(methods) as (keyof typeof methods)[];
  const known = server.token_endpoint_auth_methods_supported ?? names;
  const common = names.filter((name) => known.includes(name));
  return (common.length > 0 ? common : names).map((method) => ({
    method,
    clientAuth: methods[method](secret),
  }));
}

/** Errors about the user's grant: the client itself was authenticated. */
const OF_GRANT: readonly string[] = ["invalid_grant", "authorization_pending", "slow_down", "expired_token"];

/** @param code of RFC 6749 §5.2 or RFC 8628 §3.5: not only `invalid_client` */
function speaksOfClient(code: string): boolean {
  return !OF_GRANT.includes(code);
}

/** Loaded on first use, since few mounts need it. */
const library = (): Promise<Library> => import("openid-client");

const MAX_AGE_MS = 600_000;
const RETRY_MS = 30_000;
/** Hides the ID token from the library: Coffer validates it with its own clock and keys. */
const ID_TOKEN = "unread_id_token";
const DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code";

/** The provider rejected a wrong or used code, or a device login is still pending. */
export class ProviderRejection extends Error {
  /** One of RFC 6749 §5.2 or RFC 8628 §3.5, such as `invalid_grant`. */
  readonly code: string;

  constructor(code: string) {
    super(`the provider returned an error: ${code}`);
    this.name = "ProviderRejection";
    this.code = code;
  }
}

export interface ProviderTokens {
  readonly idToken: string;
  readonly accessToken: string;
}

export interface DeviceLogin {
  readonly deviceCode: string;
  readonly userCode: string;
  readonly address: string;
  readonly isAddressComplete: boolean;
  readonly intervalSeconds: number | undefined;
  readonly lifeSeconds: number;
}

interface Known {
  readonly place: string;
  readonly askedAtMs: number;
  /** One per client authentication method. The last successful one comes first. */
  readonly ways: readonly [Way, ...Way[]];
}

interface Way {
  /** Of RFC 7591 §2; "none": there is no secret. */
  readonly method: string;
  readonly configuration: Configuration;
}

export class Provider {
  readonly #egress: Egress;
  readonly #logger: Logger;
  #known: Known | undefined;
  /** Concurrent callers share one discovery request. */
  #asking: { readonly place: string; readonly known: Promise<Known> } | undefined;

  constructor(egress: Egress, logger: Logger) {
    this.#egress = egress;
    this.#logger = logger;
  }

  /** Where the provider publishes its keys. @throws VaultError upstream_failed */
  async keysOf(config: JwtConfig): Promise<KeySetPlace> {
    const { jwks_uri: url } = (await this.#configuration(config)).serverMetadata();
    if (url === undefined)
      throw this.#failure("discovery", new Error("the discovery document has no jwks_uri"));
    return { url, caPem: config.discoveryCaPem, namedBy: config.discoveryUrl };
  }

  /** The expected issuer. Entra's multi-tenant document has a placeholder for the token's tenant. */
  async issuerOf(config: JwtConfig, { tid }: JsonObject): Promise<string> {
    const { issuer } = (await this.#configuration(config)).serverMetadata();
    return issuer.replace("{tenantid}", String(tid));
  }

  /** The address at which a browser begins a login. @throws VaultError upstream_failed */
  async loginAddress(config: JwtConfig, parameters: Readonly<Record<string, string>>): Promise<string> {
    const { buildAuthorizationUrl } = await library();
    return await this.#ask(config, "login address", async (configuration) =>
      buildAuthorizationUrl(configuration, { ...parameters }).toString(),
    );
  }

  /** @throws ProviderRejection; VaultError upstream_failed */
  tokensForCode(config: JwtConfig, code: { code: string; redirectUri: string; verifier: string }) {
    const { redirectUri, verifier } = code;
    const parameters = { code: code.code, redirect_uri: redirectUri, code_verifier: verifier };
    return this.#tokens(config, "authorization_code", parameters);
  }

  /** @throws ProviderRejection, also while the user has not finished; VaultError upstream_failed */
  tokensForDevice(config: JwtConfig, deviceCode: string): Promise<ProviderTokens> {
    return this.#tokens(config, DEVICE_GRANT, { device_code: deviceCode });
  }

  /** @throws ProviderRejection; VaultError upstream_failed */
  async beginDeviceLogin(config: JwtConfig, scope: string): Promise<DeviceLogin> {
    const { initiateDeviceAuthorization } = await library();
    const begun = await this.#ask(config, "device authorization", (configuration) =>
      initiateDeviceAuthorization(configuration, { scope }),
    );
    return {
      deviceCode: begun.device_code,
      userCode: begun.user_code,
      address: begun.verification_uri_complete ?? begun.verification_uri,
      isAddressComplete: begun.verification_uri_complete !== undefined,
      intervalSeconds: begun.interval,
      lifeSeconds: begun.expires_in,
    };
  }

  /** Additional user claims; `undefined` if the provider returns none, with the reason logged. */
  async userInfo(config: JwtConfig, accessToken: string, subject: string): Promise<JsonObject | undefined> {
    const { fetchUserInfo } = await library();
    const configuration = await this.#configuration(config);
    if (configuration.serverMetadata().userinfo_endpoint === undefined || accessToken === "")
      return undefined;
    try {
      return (await fetchUserInfo(configuration, accessToken, subject)) as JsonObject;
    } catch (error) {
      this.#logger.warn("could not read the provider's userinfo", { reason: reasonOf(error) });
      return undefined;
    }
  }

  /** Fetches a user's groups from a URL in the token. @throws VaultError upstream_failed */
  async groupsAt(config: JwtConfig, url: string, accessToken: string): Promise<string[]> {
    try {
      const { status, text } = await this.#egress.request({
        method: "POST",
        url,
        headers: { authorization: `Bearer ${accessToken}`, "content-type": "application/json" },
        body: '{"securityEnabledOnly":false}',
        caPem: config.discoveryCaPem,
        namedBy: config.discoveryUrl,
      });
      const { value } = status === 200 ? JSON.parse(text) : {};
      if (Array.isArray(value) && value.every((group) => typeof group === "string")) return value;
      throw new Error(`${new URL(url).host} returned ${status}, without a list of groups`);
    } catch (error) {
      throw this.#failure("groups", error);
    }
  }

  async #tokens(
    config: JwtConfig,
    grantType: string,
    parameters: Record<string, string>,
  ): Promise<ProviderTokens> {
    const { genericGrantRequest } = await library();
    const tokens = await this.#ask(config, "token", (configuration) =>
      genericGrantRequest(configuration, grantType, parameters),
    );
    const { [ID_TOKEN]: idToken, access_token: accessToken } = tokens;
    if (typeof idToken !== "string")
      throw this.#failure("token", new Error("the response contains no id_token"));
    return { idToken, accessToken };
  }

  /**
   * Discovery lists the supported authentication methods, but not the one that this client is registered with
   * (RFC 7591 §2). If the provider rejects the client, the other method is tried.
   */
  async #ask<T>(config: JwtConfig, what: string, ask: (by: Configuration) => Promise<T>): Promise<T> {
    const { ResponseBodyError } = await library();
    const known = await this.#currentFor(config);
    let rejection: ProviderRejection | undefined;
    for (const way of known.ways) {
      try {
        const response = await ask(way.configuration);
        this.#prefer(way, known);
        return response;
      } catch (error) {
        if (!(error instanceof ResponseBodyError)) throw this.#failure(what, error);
        if (!speaksOfClient(error.error)) {
          this.#prefer(way, known);
          throw new ProviderRejection(error.error);
        }
        rejection ??= new ProviderRejection(error.error);
      }
    }
    assert(rejection, "a provider is asked in one way at least");
    throw rejection;
  }

  #prefer(way: Way, { ways }: Known): void {
    if (ways[0] === way || this.#known?.ways !== ways) return;
    this.#known = { ...this.#known, ways: [way, ...ways.filter((other) => other !== way)] };
  }

  #failure(what: string, error: unknown): VaultError {
    this.#logger.warn("the OpenID provider is not available", { request: what, reason: reasonOf(error) });
    return new VaultError(
      "upstream_failed",
      "the response of the OpenID provider is invalid; see the server's log for the reason",
    );
  }

  async #configuration(config: JwtConfig): Promise<Configuration> {
    return (await this.#currentFor(config)).ways[0].configuration;
  }

  /** The old document stays in use while the provider is unreachable. */
  async #currentFor(config: JwtConfig): Promise<Known> {
    const { discoveryUrl, discoveryCaPem, clientId, clientSecret } = config;
    const place = JSON.stringify([discoveryUrl, discoveryCaPem, clientId, clientSecret]);
    const known = this.#known?.place === place ? this.#known : undefined;
    if (known && performance.now() - known.askedAtMs < MAX_AGE_MS) return known;
    if (this.#asking?.place === place) return await this.#asking.known;
    const asking = { place, known: this.#renewed(config, place, known) };
    this.#asking = asking;
    try {
      return await asking.known;
    } finally {
      if (this.#asking === asking) this.#asking = undefined;
    }
  }

  async #renewed(config: JwtConfig, place: string, known: Known | undefined): Promise<Known> {
    try {
      const ways = await this.#discover(config, known?.ways[0].method);
      this.#known = { place, askedAtMs: performance.now(), ways };
    } catch (error) {
      const failure = this.#failure("discovery", error);
      if (!known) throw failure;
      this.#known = { ...known, askedAtMs: performance.now() - MAX_AGE_MS + RETRY_MS };
    }
    return this.#known;
  }

  async #discover(config: JwtConfig, preferred: string | undefined): Promise<Known["ways"]> {
    const { discoveryUrl, discoveryCaPem, clientId, clientSecret } = config;
    const oidc = await library();
    const address = new URL(discoveryUrl);
    const isPlain = address.protocol === "http:";
    // Mounts that only verify tokens have no client ID, but the library requires one.
    const id = clientId || "none";
    const fetch = fetchThrough(this.#egress, { url: discoveryUrl, caPem: discoveryCaPem });
    const execute = isPlain ? [oidc.allowInsecureRequests] : [];
    const found = await oidc.discovery(address, id, undefined, oidc.None(), {
      [oidc.customFetch]: fetch,
      execute,
    });
    const server = found.serverMetadata();
    const ways = secretMethods(oidc, server, clientSecret).map(({ method, clientAuth }): Way => {
      const configuration = new oidc.Configuration(server, id, undefined, clientAuth);
      configuration[oidc.customFetch] = fetch;
      if (isPlain) oidc.allowInsecureRequests(configuration);
      return { method, configuration };
    });
    const [first, ...others] = ways.sort(
      (a, b) => Number(b.method === preferred) - Number(a.method === preferred),
    );
    return [first ?? { method: "none", configuration: found }, ...others];
  }
}

function fetchThrough(egress: Egress, configured: { url: string; caPem: string }): CustomFetch {
  return async (url, { method, headers, body }) => {
    const { status, text, contentType } = await egress.request({
      method: method === "POST" ? "POST" : "GET",
      url,
      headers,
      ...(body && { body: String(body) }),
      caPem: configured.caPem,
      namedBy: configured.url,
    });
    return new Response(text === "" ? null : withKnownNames(text), {
      status,
      headers: { "content-type": contentType },
    });
  };
}

/** Google uses the verification URI's field name from drafts of RFC 8628. */
function withKnownNames(text: string): string {
  const named = text.replace(/"id_token"(?=\s*:)/, `"${ID_TOKEN}"`);
  return named.includes('"verification_uri"')
    ? named
    : named.replace('"verification_url"', '"verification_uri"');
}

/** Messages of the library and of egress. The provider's text is omitted: it may contain tokens. */
function reasonOf(error: unknown): string {
  const messages: string[] = [];
  for (let at = error; at instanceof Error && messages.length < 4; at = at.cause) messages.push(at.message);
  return messages.join(": ");
}
