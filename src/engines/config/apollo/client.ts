// Authenticates Apollo clients. They send no token: the application's access key selects their policies.
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { ClientCredential, SubRequests } from "#sdk/logical/sub-requests.ts";
import { accessKeysOf, applications } from "../applications/application.ts";
import { findDefinition, findPublic, findSpelling } from "../namespaces/definition.ts";
import type { ConfigMount } from "../place.ts";

type ClientCall = Pick<ReadCall, "request" | "cachedStorage" | "subRequestsOf">;

/** @returns undefined if the request is not authenticated */
async function credentialOf(
  { path, namespacePath, wallMs }: ConfigMount,
  { request, cachedStorage }: ClientCall,
  application: string,
): Promise<ClientCredential | undefined> {
  const signed = signedRequest(request, { folder: `/v1/${namespacePath}${path}apollo`, wallMs: wallMs() });
  const names = signed ? await accessKeysOf(application).list(cachedStorage) : [];
  const ofKey = (name: string): ClientCredential | undefined => {
    const key = accessKeysOf(application).find(cachedStorage, name);
    if (!key || key.isDisabled || !signed?.isSignedWith(key.secret)) return undefined;
    return { name: `apollo-${application}-${name}`, policies: key.policies, current: () => ofKey(name) };
  };
  const anonymous = (): ClientCredential | undefined => {
    const { anonymousPolicies: policies = [] } = applications.find(cachedStorage, application) ?? {};
    return policies.length > 0 ? { name: `apollo-${application}`, policies, current: anonymous } : undefined;
  };
  // A client could omit an invalid signature, so it still gets anonymous access.
  return names.map(ofKey).findLast((credential) => credential !== undefined) ?? anonymous();
}

/** Serves an Apollo client. Errors use a status that clients do not retry. */
export async function forClient(
  mount: ConfigMount,
  call: ClientCall,
  application: string,
  respond: (paths: SubRequests) => Promise<Response | undefined>,
): Promise<Response> {
  const credential = await credentialOf(mount, call, application);
  if (!credential)
    return rejection(
      401,
      "the request is not signed by an access key of the application, or its time is wrong",
    );
  try {
    return (
      (await respond(await call.subRequestsOf(credential))) ??
      rejection(404, "nothing has been released there")
    );
  } catch (error) {
    if (!(error instanceof VaultError) || error.code !== "permission_denied") throw error;
    return rejection(
      401,
      error.message.includes("${secret:") ? error.message : "the policies of the access key do not allow it",
    );
  }
}

function rejection(status: number, message: string): Response {
  return {
    status,
    raw: { contentType: "application/json", body: utf8(`${JSON.stringify({ status, message })}\n`) },
  };
}

// Apollo clients send namespace names in any case, with or without `.properties`.
const PROPERTIES = /\.properties$/i;

export function withoutProperties(name: string): string {
  return name.replace(PROPERTIES, "");
}

/** The stored spelling, or the given one if the namespace does not exist. */
export function storedName(cachedStorage: ReadStorageView, application: string, given: string): string {
  const name = withoutProperties(given);
  if (findDefinition(cachedStorage, { application, name })) return name;
  return findSpelling(cachedStorage, { application, name }) ?? findPublic(cachedStorage, name)?.name ?? name;
}

/** Lowercase. */
export const SIGNATURE_HEADERS = ["authorization", "timestamp"] as const;

const MAX_SKEW_MS = 60_000;
const FORM = /^Apollo [^:]*:([A-Za-z0-9+/]+=*)$/;

interface SignedRequest {
  isSignedWith(secret: string): boolean;
}

/**
 * Apollo's signature is a base64 HMAC-SHA1 of the timestamp, path and query, sent as `Authorization: Apollo
 * <appId>:<signature>`. It is valid for one minute.
 * @param folder path prefix before Apollo's routes, which some clients do not sign
 * @returns undefined if the signature is missing or expired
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
