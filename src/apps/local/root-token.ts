// Stores the root token of a local cluster in a file, and regenerates it with the recovery key if revoked.
import { Secret } from "#lib/base/secret.ts";
import { isJsonObject, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { type LocalSettings, readLine, writeLine } from "./local-settings.ts";

/** Initializes the cluster and stores its root token and recovery key. */
export async function initialize(settings: LocalSettings, client: VaultClient): Promise<void> {
  const response = await ask(client, "sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  const keys = response.recovery_keys;
  // The recovery key is written first, since it can create a root token.
  writeLine(settings.recoveryKeyPath, textOf(Array.isArray(keys) ? keys[0] : undefined));
  writeLine(settings.rootTokenPath, textOf(response.root_token));
}

/** @returns whether the stored token is valid or a new one was created; `undefined` if neither is possible */
export async function ensureRootToken(
  settings: LocalSettings,
  client: VaultClient,
): Promise<"kept" | "made" | undefined> {
  const kept = readLine(settings.rootTokenPath);
  if (kept !== undefined && (await isValid(client, kept))) return "kept";
  const key = readLine(settings.recoveryKeyPath);
  if (key === undefined) return undefined;
  writeLine(settings.rootTokenPath, await makeRootToken(client, key));
  return "made";
}

async function isValid(client: VaultClient, token: string): Promise<boolean> {
  try {
    await client.with({ token: Secret.ofText(token) }).read("auth/token/lookup-self");
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return false;
    throw error;
  }
}

async function makeRootToken(client: VaultClient, key: string): Promise<string> {
  // Cancels an unfinished attempt, which would block this one.
  await client.json({ method: "DELETE", path: "sys/generate-root/attempt" });
  const { nonce = "", otp = "" } = await ask(client, "sys/generate-root/attempt", {});
  const { encoded_token = "" } = await ask(client, "sys/generate-root/update", { key, nonce });
  const { data } = await ask(client, "sys/decode-token", { encoded_token, otp });
  return textOf(isJsonObject(data) ? data.token : undefined);
}

async function ask(client: VaultClient, path: string, json: JsonObject): Promise<JsonObject> {
  return objectOf(await client.json({ method: "PUT", path, json }));
}

function textOf(value: unknown): string {
  if (typeof value !== "string" || value === "")
    throw new Error("the cluster returned no root token or recovery key");
  return value;
}
