// Validates a client's signed GetCallerIdentity request, and sends it to Alibaba Cloud.
import { aliCloudRejection } from "#integrations/clouds/alicloud/alicloud-request.ts";
import { jsonObjectOf } from "#integrations/clouds/metadata-service.ts";
import { callService, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";

export interface Session {
  readonly arn: string;
  readonly account: string;
  readonly roleName: string;
  readonly principalId: string;
  /** Other fields of the response, for the token's metadata. */
  readonly facts: Readonly<Record<string, string>>;
}

/** Matches the STS host of any region. */
const STS_HOST = /^sts(-vpc)?(\.[a-z]{2}-[a-z]+(-\d{1,2})?)?\.aliyuncs\.com$/;
const PARAMETERS = [
  "AccessKeyId",
  "Action",
  "Format",
  "RegionId",
  "SecurityToken",
  "Signature",
  "SignatureMethod",
  "SignatureNonce",
  "SignatureType",
  "SignatureVersion",
  "Timestamp",
  "Version",
];

/** @param sent the address with its parameters, in base64. */
export function questionOf(sent: string): string {
  if (sent === "") throwInvalid("missing identity_request_url");
  const bytes = decodeBase64(sent.trim()) ?? throwInvalid("identity_request_url: expected base64");
  const text = new TextDecoder().decode(bytes);
  const url = URL.canParse(text) ? new URL(text) : throwInvalid("identity_request_url: not a URL");
  if (url.protocol !== "https:" || url.port !== "" || !STS_HOST.test(url.hostname) || url.pathname !== "/") {
    throwInvalid("identity_request_url: expected https://sts.aliyuncs.com/, or the STS of a region");
  }
  const names = [...url.searchParams.keys()];
  if (new Set(names).size < names.length || !names.every((name) => PARAMETERS.includes(name)))
    throwInvalid("identity_request_url: contains parameters that GetCallerIdentity does not accept");
  const { Action, Format } = Object.fromEntries(url.searchParams);
  if (Action !== "GetCallerIdentity") throwInvalid("query Action must be GetCallerIdentity");
  if (Format !== "JSON") throwInvalid("query Format must be JSON");
  return `https://${url.hostname}/${url.search}`;
}

export async function fetchSigner(context: MountContext, question: string): Promise<Session> {
  const place = `STS at ${new URL(question).host}`;
  const call = {
    request: async () => ({ method: "POST" as const, url: question }),
    rejectionOf: (response: Parameters<typeof aliCloudRejection>[1]) => aliCloudRejection(place, response),
    // STS accepts each nonce only once.
    isRepeatable: false,
  };
  const { bytes } = await callService(call, context).catch((error: unknown) => {
    if (!(error instanceof ServiceRejection || error instanceof EgressError)) throw error;
    const isFinal = error instanceof ServiceRejection && error.isFinal;
    const reason = `error making upstream request: ${error.message}`;
    throw new VaultError(isFinal ? "invalid_request" : "upstream_failed", reason, { cause: error });
  });
  const response = jsonObjectOf(utf8Text(bytes));
  const read = (name: string) => (typeof response[name] === "string" ? response[name] : "");
  const arn = read("Arn");
  const { account, roleName } = roleOfSession(arn);
  if (roleName === "") throwInvalid("the request is not signed by a session of a RAM role");
  const facts = {
    account_id: read("AccountId"),
    user_id: read("UserId"),
    role_id: read("RoleId"),
    identity_type: read("IdentityType"),
    principal_id: read("PrincipalId"),
    request_id: read("RequestId"),
  };
  return { arn, account, roleName, principalId: facts.principal_id, facts };
}

/** Both are empty unless the ARN is that of a RAM role's session. */
export function roleOfSession(arn: string): Pick<Session, "account" | "roleName"> {
  const [, account = "", roleName = ""] = /^acs:ram::(\d+):assumed-role\/([^/]+)\/[^/]+$/.exec(arn) ?? [];
  return { account, roleName };
}
