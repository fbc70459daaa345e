// Authenticated requests of a SharedStore to a cloud service.
import { CloudAccount, type CredentialSource } from "#integrations/clouds/cloud-account.ts";
import type { CloudContext, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { HttpAccess, type HttpAccessOptions, type StoreRequest, type StoreResponse } from "./http-access.ts";

export interface StoreAccount<Credentials>
  extends Pick<HttpAccessOptions, "tls" | "maxConnections" | "proxy"> {
  readonly credentials: CredentialSource<Credentials>;
  /** For the requests that obtain credentials. */
  readonly context: CloudContext;
}

export interface CloudAccessOptions<Credentials> extends StoreAccount<Credentials> {
  /** URL; its path precedes those of all requests. */
  readonly address: string;
  /** @returns the request's headers, including its authentication */
  readonly headersOf: (request: StoreRequest, credentials: Credentials) => Promise<StoreHeaders>;
  readonly rejectionOf: (response: StoreResponse) => ServiceRejection;
}

export type StoreHeaders = NonNullable<StoreRequest["headers"]>;

export class CloudAccess<Credentials> {
  readonly #options: CloudAccessOptions<Credentials>;
  readonly #access: HttpAccess;
  readonly #account: CloudAccount<Credentials>;

  constructor(options: CloudAccessOptions<Credentials>) {
    this.#options = options;
    this.#account = new CloudAccount(options.credentials, options.context);
    this.#access = new HttpAccess({ ...options, addresses: [options.address] });
  }

  /**
   * @param expected statuses that the caller handles, besides those of success
   * @throws ServiceRejection for all others; TransportError if there was no response: the request may have
   * been executed
   */
  send(request: StoreRequest, expected: readonly number[] = []): Promise<StoreResponse> {
    const { headersOf, rejectionOf } = this.#options;
    return this.#account.use(async (credentials) => {
      const headers = await headersOf(request, credentials);
      const response = await this.#access.send({ ...request, headers });
      const isSuccess = response.status >= 200 && response.status < 300;
      if (isSuccess || expected.includes(response.status)) return response;
      throw rejectionOf(response);
    });
  }

  /** @returns the content, read while it arrives @throws as `send` */
  open(request: StoreRequest): Promise<AsyncIterable<Uint8Array>> {
    const { headersOf, rejectionOf } = this.#options;
    return this.#account.use(async (credentials) => {
      const response = await this.#access.open({
        ...request,
        headers: await headersOf(request, credentials),
      });
      if ("content" in response) return response.content;
      throw rejectionOf(response);
    });
  }

  close(): void {
    this.#access.close();
    this.#account.close();
  }
}
