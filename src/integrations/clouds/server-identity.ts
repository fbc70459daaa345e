// The server's own identity at a cloud, as the credentials of a mount that was given none.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { CredentialSource } from "./cloud-account.ts";
import { isCloudFailure } from "./rejected-call.ts";
import { ServiceRejection } from "./service-call.ts";

/** @param missing what the mount lacks, for messages, such as `config has no client_secret` */
export function serverIdentity<C>(
  missing: string,
  { obtain, isAboutCredentials }: Pick<CredentialSource<C>, "obtain" | "isAboutCredentials">,
): CredentialSource<C> {
  return {
    files: [],
    isAboutCredentials,
    obtain: () =>
      obtain().catch((error: unknown) => {
        throw explained(missing, error);
      }),
  };
}

/** For a mount that is not offered the identity. @throws VaultError invalid_request */
export function throwWithheld(missing: string): never {
  throwInvalid(
    `${missing}, and only mounts of the root namespace may use the server's cloud identity: set credentials or identity_token_audience`,
  );
}

/** Transient errors stay retryable. */
function explained(missing: string, error: unknown): unknown {
  if (!isCloudFailure(error)) return error;
  const reason = `${missing}, and the server has no cloud identity: ${error.message}`;
  if (error instanceof EgressError) return new EgressError(error.failure, reason, { cause: error });
  if (error instanceof ServiceRejection && !error.isFinal)
    return new EgressError("unusable answer", reason, { cause: error });
  return new CredentialError(reason);
}
