// Keeps the secrets in the response to a write that no later request returns.
import type { ApiResponse } from "../../api/client.ts";
import { textsOf } from "../../api/json.ts";
import { session } from "../../api/session.ts";
import { addShownOnce } from "../../state/shown-once.ts";

/** @param isSettings the stored settings replace the form and its response */
export function keepOneTimeSecrets(path: string, { data }: ApiResponse, isSettings = false): void {
  const owner = session.value?.identity ?? "";
  for (const [field, given] of Object.entries(data)) {
    const value = textsOf([given].flat()).join("\n");
    // Unlike other credentials, key shares, unlock keys and exported CA keys cannot be requested again.
    const isKey =
      /^(keys_base64|unlock_key)$/.test(field) || (field === "private_key" && path.endsWith("/exported"));
    if (value && (isKey || (isSettings && (/^(secret|otp)$/.test(field) || value.startsWith("otpauth:")))))
      addShownOnce({ name: `${path} (${field})`, value, file: `${field}.txt`, owner });
  }
}
