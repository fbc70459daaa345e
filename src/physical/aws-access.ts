// Signed requests of a SharedStore to an AWS or AWS-compatible service.
import { type AwsCredentials, awsRejection, signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CloudAccess, type StoreAccount } from "./cloud-access.ts";

export interface AwsAccount extends StoreAccount<AwsCredentials> {
  readonly region: string;
}

export interface AwsAccessOptions extends AwsAccount {
  /** For messages. */
  readonly name: string;
  readonly service: string;
  readonly address: string;
}

export function awsAccess(options: AwsAccessOptions): CloudAccess<AwsCredentials> {
  const { name, service, region } = options;
  const address = withoutLastSlashes(options.address);
  return new CloudAccess({
    ...options,
    headersOf: async ({ method, target, headers = [], body }, credentials) => {
      const url = address + target;
      const request = {
        method,
        url,
        headers: Object.fromEntries(headers),
        ...(body instanceof Uint8Array && { body }),
      };
      const signed = await signedRequest(request, { service, region }, credentials, Date.now());
      return Object.entries(signed.headers ?? {});
    },
    rejectionOf: ({ status, headers, body }) =>
      awsRejection(name, { status, headers, bytes: body }) ??
      new ServiceRejection(name, { status, code: "", said: "" }),
  });
}
