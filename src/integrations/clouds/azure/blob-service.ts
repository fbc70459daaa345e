// What every request to Azure Blob Storage needs
// (https://learn.microsoft.com/rest/api/storageservices/blob-service-rest-api).
import { encodeBase64 } from "#lib/base/bytes.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import type { EgressExchangeResponse } from "#sdk/logical/egress.ts";
import type { CredentialSource } from "../cloud-account.ts";
import { ServiceRejection } from "../service-call.ts";
import { textIn, xmlElements, xmlErrorText, xmlOf, xmlText } from "../xml-text.ts";

// Proves that a request to Azure Storage comes from someone who has the account's key
// (https://learn.microsoft.com/rest/api/storageservices/authorize-with-shared-key).
interface StorageRequest {
  readonly method: string;
  readonly url: string;
  /** With the date in `x-ms-date`. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly bodyBytes: number;
}

interface StorageAccount {
  readonly name: string;
  readonly key: Uint8Array;
}

/** Headers that are signed by position, without their names. */
const PLACES = [
  "content-encoding",
  "content-language",
  "content-length",
  "content-md5",
  "content-type",
  "date",
  "if-modified-since",
  "if-match",
  "if-none-match",
  "if-unmodified-since",
  "range",
];

/** @returns the value of the Authorization header */
function signedByAccount({ name, key }: StorageAccount, request: StorageRequest): string {
  const { method, url, headers, bodyBytes } = request;
  const sent = new Map(headers.map(([header, value]) => [header.toLowerCase(), value.trim()]));
  if (bodyBytes > 0) sent.set("content-length", String(bodyBytes));
  const own = [...sent].filter(([header]) => header.startsWith("x-ms-")).sort(byName);
  const { pathname, searchParams } = new URL(url);
  const query = [...searchParams].map(([field, value]) => [field.toLowerCase(), value] as const).sort(byName);
  const text = [
    method,
    ...PLACES.map((header) => sent.get(header) ?? ""),
    ...own.map(([header, value]) => `${header}:${value}`),
    `/${name}${pathname}`,
    ...query.map(([field, value]) => `${field}:${value}`),
  ].join("\n");
  return `SharedKey ${name}:${encodeBase64(hmacSha256(key, text))}`;
}

function byName([a]: readonly [string, string], [b]: readonly [string, string]): number {
  return a < b ? -1 : 1;
}

/** Proves to the service who sends a request. */
export type AzureProof = { readonly token: string } | { readonly accountKey: Uint8Array };

const API_VERSION = "2021-12-02";

/** @param tokens used if there is no key of the account */
export function azureProofs(
  accountKey: Uint8Array | undefined,
  tokens: CredentialSource<string>,
): CredentialSource<AzureProof> {
  if (accountKey !== undefined) {
    const value = { accountKey };
    return {
      obtain: async () => ({ value, endsAtMs: undefined }),
      files: [],
      isAboutCredentials: () => false,
    };
  }
  const obtain = async () => {
    const { value: token, endsAtMs } = await tokens.obtain();
    return { value: { token }, endsAtMs };
  };
  return { ...tokens, obtain };
}

/** @returns the request's headers with date, version and proof */
export function blobHeaders(
  accountName: string,
  proof: AzureProof,
  request: StorageRequest,
  nowMs = Date.now(),
): StorageRequest["headers"] {
  const dated: StorageRequest["headers"] = [
    ...request.headers,
    ["x-ms-date", new Date(nowMs).toUTCString()],
    ["x-ms-version", API_VERSION],
  ];
  const authorization =
    "token" in proof
      ? `Bearer ${proof.token}`
      : signedByAccount({ name: accountName, key: proof.accountKey }, { ...request, headers: dated });
  return [...dated, ["Authorization", authorization]];
}

/** One page of a listing. `next` is empty on the last. @throws EgressError */
export function blobPage(text: string): { names: string[]; next: string } {
  const xml = xmlOf(text);
  const names = xmlElements(xml, "Name").map((name) =>
    name.attributes.Encoded === "true" ? decodeURIComponent(name.text) : textIn(name),
  );
  return { names, next: xmlText(xml, "NextMarker") ?? "" };
}

export function blobRejection({ status, headers, bytes }: EgressExchangeResponse): ServiceRejection {
  const xml = new TextDecoder().decode(bytes);
  const code = String(headers["x-ms-error-code"] ?? xmlErrorText(xml, "Code"));
  // The second line has the id of the request.
  const said = xmlErrorText(xml, "Message").split("\n")[0] ?? "";
  return new ServiceRejection("Azure Blob Storage", { status, code, said });
}
