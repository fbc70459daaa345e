// MFA methods and login enforcements, stored as one record because every login reads them.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { CodeSettings } from "#sdk/framework/totp/one-time-code.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { SystemReadCall } from "../../model/system-path.ts";
import { namespacesDownTo, namespacesFrom } from "../../state/namespace-record.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { ServiceMethod } from "./services/service-method.ts";

/** One-time codes from an authenticator app (RFC 6238). */
export interface TotpMethod extends CodeSettings {
  readonly id: string;
  /** "" for none. */
  readonly name: string;
  readonly issuer: string;
  readonly skew: 0 | 1;
  readonly keyBytes: number;
  /** 0: no QR code. */
  readonly qrPixels: number;
  /** Consecutive wrong codes after which a user has to wait. */
  readonly maxAttempts: number;
}

/** A login that matches any of the lists must pass one of the methods. */
export interface Enforcement {
  readonly id: string;
  readonly name: string;
  readonly methodIds: readonly string[];
  readonly mountAccessors: readonly string[];
  readonly mountTypes: readonly string[];
  readonly groupIds: readonly string[];
  readonly entityIds: readonly string[];
}

export interface MfaSettings {
  readonly methods: readonly TotpMethod[];
  /** Earlier releases lack them, and deny a login whose enforcement names one. */
  readonly serviceMethods: readonly ServiceMethod[];
  readonly enforcements: readonly Enforcement[];
}

const settingsRecord = jsonRecord<MfaSettings>("login-factors", 1, { defaults: { serviceMethods: [] } });
const NONE: MfaSettings = { methods: [], serviceMethods: [], enforcements: [] };
export const MAX_METHODS = 1000;

function keyOf(namespace: string): string {
  return storageKey("factor", namespace, "settings");
}

export function readMfaSettings(transaction: Transaction, namespace: string): MfaSettings {
  return transaction.read(settingsRecord, keyOf(namespace)) ?? NONE;
}

/** The settings that apply to logins in the namespace at `path`: its own and its ancestors'. */
export function mfaSettingsFor(transaction: Transaction, path: string | undefined): MfaSettings {
  const all = namespacesDownTo(transaction, path).map(({ namespace }) =>
    readMfaSettings(transaction, namespace),
  );
  return {
    methods: all.flatMap(({ methods }) => methods),
    serviceMethods: all.flatMap(({ serviceMethods }) => serviceMethods),
    enforcements: all.flatMap(({ enforcements }) => enforcements),
  };
}

export function writeMfaSettings(transaction: Transaction, namespace: string, settings: MfaSettings): void {
  transaction.write(settingsRecord, keyOf(namespace), settings);
}

export type MfaMethodRecord = TotpMethod | ServiceMethod;

/** Whether an external service, such as Duo, verifies the method. */
export function isOfService(method: MfaMethodRecord): method is ServiceMethod {
  return "type" in method;
}

export function allMethods({ methods, serviceMethods }: MfaSettings): readonly MfaMethodRecord[] {
  return [...methods, ...serviceMethods];
}

export function findMethod(settings: MfaSettings, nameOrId: string): MfaMethodRecord | undefined {
  const all = allMethods(settings);
  return all.find(({ id }) => id === nameOrId) ?? all.find(({ name }) => name !== "" && name === nameOrId);
}

export async function requireUnused(
  { transaction, request, requests }: Pick<SystemReadCall, "transaction" | "request" | "requests">,
  id: string,
): Promise<void> {
  for await (const place of namespacesFrom(transaction, request)) {
    const { enforcements } = readMfaSettings(transaction, place.namespace);
    const user = enforcements.find(({ methodIds }) => methodIds.includes(id));
    if (!user) continue;
    const path = `identity/mfa/login-enforcement/${user.name}`;
    const where = place.namespace === request.namespace ? "" : " in a child namespace";
    const name = requests.check({ operation: "read", path, namespace: place })
      ? `login enforcement ${JSON.stringify(user.name)}`
      : `a login enforcement${where}`;
    throwInvalid(`${name} uses this method: change it first`);
  }
}
