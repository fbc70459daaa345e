// Who asks by Apollo's protocol, and what he may read. Apollo's clients send no token: their application's
// access keys say which policies apply to them.
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import type { Grantee, OtherPaths } from "#sdk/logical/other-paths.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ReadView } from "#sdk/logical/view.ts";
import { accessKeysOf, applications } from "../applications/application.ts";
import { findDefinition, findPublic, findSpelling } from "../namespaces/definition.ts";
import type { ConfigMount } from "../place.ts";

type ClientCall = Pick<ReadCall, "request" | "settings" | "otherPathsOf">;

/** @returns undefined when nobody may ask so */
async function granteeOf(
  { path, namespacePath, wallMs }: ConfigMount,
  { request, settings }: ClientCall,
  application: string,
): Promise<Grantee | undefined> {
  const signed = signedRequest(request, { folder: `/v1/${namespacePath}${path}apollo`, wallMs: wallMs() });
  const names = signed ? await accessKeysOf(application).list(settings) : [];
  let found: Grantee | undefined;
  for (const name of names) {
    const key = accessKeysOf(application).find(settings, name);
    if (key && !key.isDisabled && signed?.isSignedWith(key.secret))
      found = { name: `apollo-${application}-${name}`, policies: key.policies };
  }
  const { anonymousPolicies: policies = [] } = applications.find(settings, application) ?? {};
  // Anybody could leave a wrong signature out, so it takes nothing away.
  return found ?? (policies.length > 0 ? { name: `apollo-${application}`, policies } : undefined);
}

/** Answers a client of the application. Refusals have the status that Apollo's clients do not try again. */
export async function forClient(
  mount: ConfigMount,
  call: ClientCall,
  application: string,
  answer: (paths: OtherPaths) => Promise<Reply | undefined>,
): Promise<Reply> {
  const grantee = await granteeOf(mount, call, application);
  if (!grantee)
    return refusal(
      401,
      "the request is not signed by an access key of the application, or its time is wrong",
    );
  try {
    return (
      (await answer(await call.otherPathsOf(grantee))) ?? refusal(404, "nothing has been released there")
    );
  } catch (error) {
    if (!(error instanceof VaultError) || error.code !== "permission_denied") throw error;
    return refusal(
      401,
      error.message.includes("${secret:") ? error.message : "the policies of the access key do not allow it",
    );
  }
}

function refusal(status: number, message: string): Reply {
  return {
    status,
    raw: { contentType: "application/json", body: utf8(`${JSON.stringify({ status, message })}\n`) },
  };
}

// Names of namespaces as Apollo's clients send them: with `.properties` or without it, and in any case.
const PROPERTIES = /\.properties$/i;

export function withoutProperties(name: string): string {
  return name.replace(PROPERTIES, "");
}

/** The name as it is stored; that of the client, if there is no such namespace. */
export function storedName(settings: ReadView, application: string, given: string): string {
  const name = withoutProperties(given);
  if (findDefinition(settings, { application, name })) return name;
  return findSpelling(settings, { application, name }) ?? findPublic(settings, name)?.name ?? name;
}

/** Names in lower case. */
export const SIGNATURE_HEADERS = ["authorization", "timestamp"] as const;

const MAX_SKEW_MS = 60_000;
const FORM = /^Apollo [^:]*:([A-Za-z0-9+/]+=*)$/;

interface SignedRequest {
  isSignedWith(secret: string): boolean;
}

/**
 * Signatures of Apollo's clients: HMAC-SHA1 over the time and the path with its query, in base64, in the
 * header `Authorization: Apollo <appId>:<signature>`. As in Apollo, one is good for a minute.
 * @param folder the beginning of the path, up to Apollo's own protocol: some clients do not sign it
 * @returns undefined when it has no signature, or an old one
 */
export function signedRequest(
  { headers, target = "" }: Pick<Request, "headers" | "target">,
  { folder, wallMs }: { readonly folder: string; readonly wallMs: number },
): SignedRequest | undefined {
  const timestamp = headers.get("timestamp") ?? "";
  const [, signature] = FORM.exec(headers.get("authorization") ?? "") ?? [];
  const isRecent = /^\d{1,15}$/.test(timestamp) && Math.abs(wallMs - Number(timestamp)) < MAX_SKEW_MS;
  if (signature === undefined || !isRecent) return undefined;
  const shorter = target.startsWith(`${folder}/`) ? [target.slice(folder.length)] : [];
  const texts = [target, ...shorter].map((path) => utf8(`${timestamp}\n${path}`));
  const isSigned = (text: Uint8Array, secret: string): boolean =>
    equalSecrets(Buffer.from(hmacOf("sha1", utf8(secret), text)).toString("base64"), signature);
  return { isSignedWith: (secret) => texts.some((text) => isSigned(text, secret)) };
}
