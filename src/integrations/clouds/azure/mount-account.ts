// A mount's Azure identity: an application, by its secret or by identity tokens, or the server's own.
import { identityTokens } from "#sdk/framework/identity-token-fields.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import { isAboutToken } from "../bearer-token.ts";
import { CloudAccount } from "../cloud-account.ts";
import { serverIdentity, throwWithheld } from "../server-identity.ts";
import { type Application, type AzurePart, applicationAccount } from "./azure-client.ts";
import { azureCloud } from "./azure-cloud.ts";

export interface AzureCredentials extends Application {
  /** "": there is none. */
  readonly clientSecret: string;
  /** Tokens that the application trusts in place of a secret. */
  readonly identity?: IdentityTokenRequest | undefined;
}

/** @throws VaultError invalid_request when the server cannot give what is needed */
export function mountAccount(
  credentials: AzureCredentials,
  part: AzurePart,
  context: MountContext,
): CloudAccount<string> {
  const { clientSecret, identity, tenantId, clientId, environment } = credentials;
  if (clientSecret !== "") return applicationAccount(credentials, clientSecret, part, context);
  if (identity) return applicationAccount(credentials, identityTokens(context, identity), part, context);
  const missing = "config has no client_secret";
  const make = context.ownIdentity.azureToken ?? throwWithheld(missing);
  const cloud = azureCloud(environment);
  const wanted = { resource: cloud[part], authority: cloud.authority, tenantId, clientId };
  const source = { obtain: () => make(wanted), isAboutCredentials: isAboutToken };
  return new CloudAccount(serverIdentity(missing, source), context);
}
