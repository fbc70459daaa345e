// Gets the token of the agent's "gcp" login: the machine's identity token, or one that Google's IAM signs.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { CredentialError, readCredentialText } from "#sdk/framework/secret-location.ts";
import { bearerCall } from "../bearer-token.ts";
import { jsonObjectOf } from "../metadata-service.ts";
import { type CloudContext, callService } from "../service-call.ts";
import { ACCOUNT_SERVICE, textAt } from "./gcp-federation.ts";
import { type GcpCredentialSettings, gcpTokenSource } from "./gcp-token.ts";
import { askMachine, signedGcpLogin } from "./login-identity.ts";

export interface GcpLoginSettings extends GcpCredentialSettings {
  readonly type: "gce" | "iam";
  /** `undefined`: that of the key or the machine. */
  readonly account: string | undefined;
  readonly tokenMinutes: number;
}

const SCOPE = "https://www.googleapis.com/auth/cloud-platform";

/** @throws CredentialError, ServiceRejection, EgressError */
export async function gcpLoginToken(
  settings: GcpLoginSettings,
  role: string,
  context: CloudContext,
): Promise<string> {
  const { type, account, tokenMinutes } = settings;
  if (type === "gce")
    return await signedGcpLogin(
      { identity: { kind: "machine", account }, role, ...machineOf(settings) },
      context,
    );
  const sub = account ?? (await ownAccount(settings, context));
  const { value } = await gcpTokenSource(settings, SCOPE, context).obtain();
  const exp = Math.floor(context.wallMs() / 1000) + tokenMinutes * 60;
  const payload = JSON.stringify({ aud: `http://vault/${role}`, sub, exp });
  const call = bearerCall(value, {
    service: "Google's IAM credentials service",
    method: "POST",
    url: `${ACCOUNT_SERVICE}/${encodeURIComponent(sub)}:signJwt`,
    body: () => utf8(JSON.stringify({ payload })),
    isRepeatable: true,
  });
  return textAt(jsonObjectOf(utf8Text((await callService(call, context)).bytes)), "signedJwt");
}

async function ownAccount(settings: GcpLoginSettings, context: CloudContext): Promise<string> {
  if (!settings.accountKey)
    return (await askMachine(machineOf(settings), "instance/service-accounts/default/email", context)).trim();
  const { client_email: email } = jsonObjectOf(readCredentialText(settings.accountKey, "credentials"));
  if (typeof email === "string") return email;
  throw new CredentialError("the credentials name no service account: set service_account");
}

function machineOf({ metadataAddress }: GcpLoginSettings): { metadataAddress: string } {
  if (metadataAddress !== undefined) return { metadataAddress };
  throw new CredentialError("the login needs the machine's identity, but metadata_endpoint is off");
}
