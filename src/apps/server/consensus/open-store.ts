import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { ConsulStoreOptions } from "#physical/consul/consul-settings.ts";
import { openSharedStore, type SharedStoreOptions, type SharedStoreSettings } from "#physical/store-types.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { cloudContext } from "../cloud-context.ts";

export function storeSettings(options: SharedStoreOptions | undefined): SharedStoreSettings | undefined {
  if (options === undefined) return undefined;
  if (options.kind !== "consul") return revealed(options) as SharedStoreSettings;
  const { tokenFile: _, ...others } = options;
  return revealed({ ...others, token: consulToken(options) }) as SharedStoreSettings;
}

/** @throws the system's error when the token's file cannot be read */
export function consulToken({
  token,
  tokenFile,
}: Pick<ConsulStoreOptions, "token" | "tokenFile">): string | undefined {
  if (tokenFile === undefined) return token && utf8Text(token.reveal());
  return readFileSync(tokenFile, "utf8").trim();
}

function revealed(value: unknown): unknown {
  if (value instanceof Secret) return utf8Text(value.reveal());
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, revealed(part)]));
}

/** Databases and nodes are often started together. */
const START_MS = 30_000;
const AGAIN_MS = 500;
/** System, driver and PostgreSQL error codes for unreachable servers and lost connections. */
const NO_RESPONSE_CODE =
  /^(ECONN\w+|EPIPE|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|TIMEOUT|ENOTFOUND|EAI_AGAIN|UND_\w+|PROTOCOL_\w+|08\w{3}|57P0\d)$/;
/** The PostgreSQL driver has no codes for these. */
const NO_RESPONSE = /timeout|connection terminated|connection (was )?(closed|lost)|socket hang up/i;

/** Tries once, and needs no write access. */
export function inspectStore(settings: SharedStoreSettings): Promise<SharedStore> {
  return open(settings, true, () => {});
}

function open(
  settings: SharedStoreSettings,
  isReadOnly: boolean,
  warn: (message: string) => void,
): Promise<SharedStore> {
  // Programs that only open a store wait for it.
  const context = { ...cloudContext(), pause: (ms: number) => delay(ms) };
  return openSharedStore(settings, { isReadOnly, context, proxy: proxyOfEnvironment(process.env), warn });
}

/** @param notStarted called once if the store does not respond at first. @throws Error with its reason */
export function openStore(
  settings: SharedStoreSettings,
  notStarted: (reason: string) => void,
  warn: (message: string) => void = () => {},
): Promise<SharedStore> {
  return whileStarting(settings.kind, () => open(settings, false, warn), notStarted);
}

/** Retries a step while the store is unreachable or drops connections. @throws Error with its reason */
export async function whileStarting<T>(
  type: string,
  step: () => Promise<T>,
  notStarted: (reason: string) => void,
): Promise<T> {
  const untilMs = performance.now() + START_MS;
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await step();
    } catch (error) {
      const { code = "", message } = error as Error & { readonly code?: string };
      const isStarting = NO_RESPONSE_CODE.test(code) || NO_RESPONSE.test(message);
      if (!isStarting || performance.now() > untilMs) {
        throw new Error(`storage ${type}: ${message || code}`, { cause: error });
      }
      if (isFirst) notStarted(message || code);
    }
    await delay(AGAIN_MS);
  }
}
