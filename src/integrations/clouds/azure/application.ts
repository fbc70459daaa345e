// Passwords of one application (https://learn.microsoft.com/graph/api/application-addpassword).
import { ServiceRejection } from "../service-call.ts";
import { type AzureClient, valuesOf } from "./azure-client.ts";

export interface NewPassword {
  /** Used to find the password again. */
  readonly displayName: string;
  readonly endsAtMs: number;
}

export async function addPassword(
  graph: AzureClient,
  application: string,
  { displayName, endsAtMs }: NewPassword,
): Promise<{ id: string; secret: string }> {
  const passwordCredential = { displayName, endDateTime: new Date(endsAtMs).toISOString() };
  const path = `/applications/${application}/addPassword`;
  const { keyId, secretText } = await graph({ method: "POST", path, body: { passwordCredential } });
  if (typeof keyId !== "string" || typeof secretText !== "string")
    throw new TypeError("the Azure response contains no password");
  return { id: keyId, secret: secretText };
}

/** @returns whether it existed */
export async function removePassword(
  graph: AzureClient,
  application: string,
  keyId: string,
): Promise<boolean> {
  const path = `/applications/${application}/removePassword`;
  try {
    await graph({ method: "POST", path, body: { keyId }, isRepeatable: true });
    return true;
  } catch (error) {
    // The list was stale, or the responding server does not know the password yet.
    const isAbsent =
      error instanceof ServiceRejection && error.message.includes("No password credential found");
    if (!isAbsent) throw error;
    return false;
  }
}

interface KnownPassword {
  readonly application: string;
  readonly displayName: string;
  readonly keyId?: string;
}

/** The ids of the passwords that have this id, or else this name. */
export async function passwordsOf(
  graph: AzureClient,
  { application, displayName, keyId }: KnownPassword,
): Promise<string[]> {
  const { passwordCredentials } = await graph({ method: "GET", path: `/applications/${application}` });
  const passwords = valuesOf({ value: passwordCredentials });
  const isMeant = (one: Record<string, unknown>): boolean =>
    keyId === undefined ? one.displayName === displayName : one.keyId === keyId;
  return passwords.filter(isMeant).map((one) => String(one.keyId));
}
