// Service accounts and their keys
// (https://cloud.google.com/iam/docs/reference/rest/v1/projects.serviceAccounts).
import { ServiceRejection, unlessAbsent } from "../service-call.ts";
import type { GoogleApi } from "./google-api.ts";

const IAM = "https://iam.googleapis.com/v1/projects";

export const KEY_FILE = "TYPE_GOOGLE_CREDENTIALS_FILE";
export const RSA_2048 = "KEY_ALG_RSA_2048";

export interface NewKey {
  readonly id: string;
  /** As Google sends it: base64. */
  readonly data: string;
  readonly algorithm: string;
  readonly type: string;
}

const urlOf = (account: string): string =>
  `${IAM}/${projectOf(account)}/serviceAccounts/${encodeURIComponent(account)}`;

/** `-` is only for accounts without an email: with it, Google returns 403 for missing objects. */
function projectOf(account: string): string {
  const [, domain = ""] = /@([a-z0-9.-]+)\.iam\.gserviceaccount\.com$/.exec(account) ?? [];
  const [name, ...organization] = domain.split(".");
  if (!name) return "-";
  return encodeURIComponent([organization.join("."), name].filter(Boolean).join(":"));
}

/** An existing account counts as the result of an earlier attempt. */
export async function createAccount(
  google: GoogleApi,
  { project, id, displayName }: { project: string; id: string; displayName: string },
  signal: AbortSignal,
): Promise<void> {
  const body = { accountId: id, serviceAccount: { displayName } };
  const url = `${IAM}/${encodeURIComponent(project)}/serviceAccounts`;
  await google.call({ method: "POST", url, body, signal }).catch((error: unknown) => {
    if (!(error instanceof ServiceRejection && error.status === 409)) throw error;
  });
}

export async function findAccount(
  google: GoogleApi,
  account: string,
  signal: AbortSignal,
): Promise<{ email: string; project: string }> {
  const { email, projectId } = await google.call({ method: "GET", url: urlOf(account), signal });
  return { email: String(email), project: String(projectId) };
}

/** @returns whether it existed */
export async function deleteAccount(
  google: GoogleApi,
  account: string,
  signal: AbortSignal,
): Promise<boolean> {
  return await unlessAbsent(deleteKnownAccount(google, account, signal));
}

/** @throws ServiceRejection also if it is not found */
export async function deleteKnownAccount(
  google: GoogleApi,
  account: string,
  signal: AbortSignal,
): Promise<void> {
  await google.call({ method: "DELETE", url: urlOf(account), signal, isRepeatable: true });
}

export async function createKey(
  google: GoogleApi,
  account: string,
  {
    algorithm = RSA_2048,
    type = KEY_FILE,
    signal,
  }: { algorithm?: string | undefined; type?: string | undefined; signal: AbortSignal },
): Promise<NewKey> {
  const body = { keyAlgorithm: algorithm, privateKeyType: type };
  const { name, privateKeyData } = await google.call({
    method: "POST",
    url: `${urlOf(account)}/keys`,
    body,
    signal,
  });
  if (typeof name !== "string" || typeof privateKeyData !== "string")
    throw new TypeError("the Google Cloud response contains no key");
  return { id: name.slice(name.lastIndexOf("/") + 1), data: privateKeyData, algorithm, type };
}

/** @returns whether it existed */
export async function deleteKey(
  google: GoogleApi,
  { account, id }: { account: string; id: string },
  signal: AbortSignal,
): Promise<boolean> {
  const url = `${urlOf(account)}/keys/${encodeURIComponent(id)}`;
  return await unlessAbsent(google.call({ method: "DELETE", url, signal, isRepeatable: true }));
}

export async function hasKey(
  google: GoogleApi,
  { account, id }: { account: string; id: string },
  signal: AbortSignal,
): Promise<boolean> {
  const url = `${urlOf(account)}/keys/${encodeURIComponent(id)}`;
  return await unlessAbsent(google.call({ method: "GET", url, signal }));
}
