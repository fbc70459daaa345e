// Calls Google Cloud APIs with a key file, as an account that trusts identity tokens, or as the server.
import { utf8 } from "#lib/base/bytes.ts";
import { identityTokens } from "#sdk/framework/identity-token-fields.ts";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import { bearerCall, isAboutToken } from "../bearer-token.ts";
import { CloudAccount, type CredentialSource } from "../cloud-account.ts";
import { responseObject } from "../metadata-service.ts";
import { serverIdentity, throwWithheld } from "../server-identity.ts";
import type { CloudContext } from "../service-call.ts";
import { tokenForAccount } from "./gcp-federation.ts";
import { gcpKeySource } from "./gcp-token.ts";
import { type GoogleEndpoints, urlAt } from "./google-endpoints.ts";

/** All services; what an account may do there is up to its roles. */
export const SCOPE = "https://www.googleapis.com/auth/cloud-platform";

export interface GoogleCall {
  readonly method: EgressExchangeRequest["method"];
  readonly url: string;
  readonly body?: object;
  /** Whether the call is idempotent. Default: only reads are. */
  readonly isRepeatable?: boolean;
  readonly signal?: AbortSignal;
}

export interface GoogleCredentials {
  /** JSON of a service account's key; "": there is none. */
  readonly keyFile: string;
  readonly federated?: FederatedAccount | undefined;
  readonly endpoints?: GoogleEndpoints | undefined;
}

/** A service account that trusts identity tokens. */
export interface FederatedAccount extends IdentityTokenRequest {
  readonly email: string;
}

export class GoogleApi {
  readonly #account: CloudAccount<string>;
  readonly #endpoints: GoogleEndpoints;

  private constructor(source: CredentialSource<string>, context: CloudContext, endpoints: GoogleEndpoints) {
    this.#account = new CloudAccount(source, context);
    this.#endpoints = endpoints;
  }

  /** @param keyFile its JSON */
  static byKey(keyFile: string, context: CloudContext, endpoints: GoogleEndpoints = {}): GoogleApi {
    const source = gcpKeySource(keyFile, SCOPE, context);
    return new GoogleApi(source, context, endpoints);
  }

  /**
   * Without credentials, uses the server's identity. @throws VaultError invalid_request if it is unavailable
   */
  static forMount(credentials: GoogleCredentials, context: MountContext): GoogleApi {
    const { keyFile, federated, endpoints = {} } = credentials;
    if (keyFile !== "") return GoogleApi.byKey(keyFile, context, endpoints);
    const isAboutCredentials = isAboutToken;
    if (federated) {
      const makeToken = identityTokens(context, federated);
      const { audience, email } = federated;
      const obtain = async () =>
        tokenForAccount({ audience, email, token: await makeToken() }, SCOPE, context);
      return new GoogleApi({ files: [], isAboutCredentials, obtain }, context, endpoints);
    }
    const missing = "config has no credentials";
    const obtain = context.ownIdentity.googleToken ?? throwWithheld(missing);
    return new GoogleApi(serverIdentity(missing, { obtain, isAboutCredentials }), context, endpoints);
  }

  /** @returns the response's JSON. @throws ServiceRejection, EgressError, CredentialError */
  async call({ body, isRepeatable, ...request }: GoogleCall): Promise<Record<string, unknown>> {
    const { bytes } = await this.#account.call((token) =>
      bearerCall(token, {
        ...request,
        url: urlAt(this.#endpoints, request.url),
        service: "Google Cloud",
        isRepeatable: isRepeatable ?? request.method === "GET",
        ...(body && { body: () => utf8(JSON.stringify(body)) }),
      }),
    );
    return responseObject("Google Cloud", bytes);
  }
}
