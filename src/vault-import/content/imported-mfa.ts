// MFA methods and enforcements.
import { isDeepStrictEqual } from "node:util";
import {
  allMethods,
  type Enforcement,
  type MfaSettings,
  readMfaSettings,
  type TotpMethod,
  writeMfaSettings,
} from "#core/identity/mfa/factor-settings.ts";
import type { ServiceMethod } from "#core/identity/mfa/services/service-method.ts";
import { encodeHex } from "#lib/base/bytes.ts";
import type { CodeSettings } from "#sdk/framework/totp/one-time-code.ts";
import { Message } from "#sdk/vault-format/message.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportReport } from "../import-report.ts";
import type { ImportPart } from "./import-part.ts";

const METHODS = "sys/login-mfa/method/";
export const ENFORCEMENTS = "sys/login-mfa/enforcement/";
const ALGORITHMS = ["SHA1", "SHA256", "SHA512"] as const;

export async function importMfa(part: ImportPart): Promise<void> {
  const { core, vault, report } = part;
  if (!(await vault.hasChanged(METHODS, ENFORCEMENTS))) return;
  const now = await storedSettings(vault, report);
  const former = vault.before && (await storedSettings(vault.before));
  await core.run((transaction) => {
    const present = readMfaSettings(transaction, core.namespace);
    const merged = {
      methods: merge(part, "MFA method", [present.methods, now.methods, former?.methods]),
      serviceMethods: merge(part, "MFA method", [
        present.serviceMethods,
        now.serviceMethods,
        former?.serviceMethods,
      ]),
      enforcements: merge(part, "MFA enforcement", [
        present.enforcements,
        now.enforcements,
        former?.enforcements,
      ]),
    };
    checkMethodsInUse(part, present, merged);
    checkNames(part, "MFA method", allMethods(merged));
    checkNames(part, "MFA enforcement", merged.enforcements);
    if (!isDeepStrictEqual(merged, present)) writeMfaSettings(transaction, core.namespace, merged);
  });
}

/** As in the API, a method in use cannot be deleted: users could no longer log in. */
function checkMethodsInUse({ core, report }: ImportPart, present: MfaSettings, merged: MfaSettings): void {
  const idsOf = (settings: MfaSettings) => new Set(allMethods(settings).map(({ id }) => id));
  const deleted = idsOf(present).difference(idsOf(merged));
  for (const { name, methodIds } of merged.enforcements)
    if (methodIds.some((id) => deleted.has(id)))
      report.obstacle(
        `the MFA enforcement ${core.namespacePath}${name} uses a method that the old server has deleted: change the enforcement in this cluster, then import again`,
      );
}

/** They are merged by ID, but a later write by name would replace all that share it. */
function checkNames(
  { core, report }: ImportPart,
  kind: string,
  all: readonly { readonly name: string }[],
): void {
  for (const [name, same] of Map.groupBy(all, (one) => one.name))
    if (name !== "" && same.length > 1) report.nameClash(`the ${kind} ${core.namespacePath}${name}`);
}

type Versions<T> = readonly [here: readonly T[], now: readonly T[], former: readonly T[] | undefined];

/** Applies what the old server has changed since the last import, and keeps all other changes. */
function merge<T extends { readonly id: string; readonly name: string }>(
  { vault, report }: ImportPart,
  kind: string,
  [here, now, former = []]: Versions<T>,
): T[] {
  const byId = (list: readonly T[]) => new Map(list.map((one) => [one.id, one]));
  const [merged, wanted, before] = [byId(here), byId(now), byId(former)];
  for (const [id, { name }] of new Map([...before, ...wanted])) {
    const [present, next, last] = [merged.get(id), wanted.get(id), before.get(id)];
    if (vault.isIncremental && isDeepStrictEqual(next, last)) continue;
    if (!isDeepStrictEqual(present, last) && !isDeepStrictEqual(present, next))
      report.overwritten(`the ${kind} ${name || id}`);
    if (next) {
      merged.set(id, next);
      report.imported(`${kind}s`);
    } else if (merged.delete(id)) report.removed(`${kind}s`);
  }
  return [...merged.values()];
}

/** @param report gets the enforcements that cannot be imported */
async function storedSettings(vault: StoredVault, report?: ImportReport): Promise<MfaSettings> {
  const methods: TotpMethod[] = [];
  const serviceMethods: ServiceMethod[] = [];
  const others = new Map<string, string>();
  for await (const [, value] of vault.entries(METHODS)) {
    const method = new Message(value);
    const totp = method.message(6);
    if (totp) methods.push(methodOf(method, totp));
    else {
      const found = serviceMethodOf(method);
      if (found) serviceMethods.push(found);
      else others.set(method.text(3), method.text(1));
    }
  }
  const enforcements: Enforcement[] = [];
  for (const enforcement of await storedEnforcements(vault)) {
    const known = enforcement.methodIds.filter((id) => !others.has(id));
    if (known.length > 0) enforcements.push({ ...enforcement, methodIds: known });
    else {
      const types = enforcement.methodIds.map((id) => others.get(id) ?? "unknown");
      report?.obstacle(
        `the MFA enforcement ${enforcement.name} only has methods that Coffer does not support (${types.join(", ")}), so logins would no longer require MFA: change it on the old server and take a new snapshot`,
      );
    }
  }
  return { methods, serviceMethods, enforcements };
}

export async function storedEnforcements(vault: StoredVault): Promise<Enforcement[]> {
  const stored = await Array.fromAsync(vault.entries(ENFORCEMENTS));
  return stored.map(([, value]) => enforcementOf(new Message(value)));
}

/** A method and a user's enrollment have the same field numbers. */
export function codeSettingsOf(totp: Message): CodeSettings {
  return {
    periodSeconds: totp.number(2) || 30,
    algorithm: ALGORITHMS[totp.number(3)] ?? "SHA1",
    digits: totp.number(4) === 8 ? 8 : 6,
  };
}

function methodOf(method: Message, totp: Message): TotpMethod {
  return {
    id: method.text(3),
    name: method.text(2),
    issuer: totp.text(1),
    ...codeSettingsOf(totp),
    skew: totp.number(5) === 0 ? 0 : 1,
    keyBytes: totp.number(6) || 20,
    qrPixels: totp.number(7),
    maxAttempts: totp.number(8) || 5,
  };
}

/** `undefined`: the method has another type. */
function serviceMethodOf(method: Message): ServiceMethod | undefined {
  const common = { id: method.text(3), name: method.text(2), usernameFormat: method.text(5) };
  const [okta, duo, pingid] = [method.message(7), method.message(8), method.message(9)];
  if (okta) {
    // A setting of old versions chose between two hosts.
    const baseUrl = okta.text(4) || (okta.isSet(3) ? "okta.com" : "oktapreview.com");
    const [orgName, apiToken, byPrimaryEmail] = [okta.text(1), okta.text(2), okta.isSet(5)];
    return { ...common, type: "okta", orgName, apiToken, baseUrl, byPrimaryEmail };
  }
  if (duo) {
    const [integrationKey, secretKey, apiHostname] = [duo.text(1), duo.text(2), duo.text(3)];
    const [pushInfo, usesPasscode] = [duo.text(4), duo.isSet(5)];
    return { ...common, type: "duo", integrationKey, secretKey, apiHostname, pushInfo, usesPasscode };
  }
  if (!pingid) return undefined;
  return {
    ...common,
    type: "pingid",
    base64Key: pingid.text(1),
    usesSignature: pingid.isSet(2),
    token: pingid.text(3),
    idpUrl: pingid.text(4),
    orgAlias: pingid.text(5),
    adminUrl: pingid.text(6),
    authenticatorUrl: pingid.text(7),
  };
}

function enforcementOf(message: Message): Enforcement {
  return {
    id: message.text(8) || encodeHex(message.bytes(1)),
    name: message.text(1),
    methodIds: message.texts(3),
    mountAccessors: message.texts(4),
    mountTypes: message.texts(5),
    groupIds: message.texts(6),
    entityIds: message.texts(7),
  };
}
