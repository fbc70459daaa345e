// `login -method=okta`: if Okta shows several numbers on the phone, the command prints the correct one.
import { setTimeout as pause } from "node:timers/promises";
import type { FlagSet } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { Call } from "../../call.ts";

const POLL_MS = 1000;

/** @param path of the login, such as `auth/okta/login/ann` */
export async function logInAtOkta(
  call: Call<FlagSet>,
  client: VaultClient,
  path: string,
  data: JsonObject,
): Promise<Envelope | undefined> {
  const nonce = randomBase62(20);
  const over = new AbortController();
  const mount = path.slice(0, path.lastIndexOf("/login/"));
  const showing = showNumber(call, client, `${mount}/verify/${nonce}`, over.signal);
  try {
    return await client.write(path, { nonce, ...data });
  } finally {
    over.abort();
    await showing;
  }
}

async function showNumber(
  call: Call<FlagSet>,
  client: VaultClient,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pause(POLL_MS, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    // The login request reports errors.
    const found = await client.read(path).catch(() => undefined);
    if (found?.data?.correct_answer === undefined) continue;
    call.warn(`In Okta Verify, tap the number ${JSON.stringify(String(found.data.correct_answer))}`);
    return;
  }
}
