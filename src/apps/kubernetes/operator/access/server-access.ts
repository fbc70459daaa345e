// How a resource connects to the server and logs in.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { authMountOf } from "#lib/base/slashes.ts";
import type { AuthInfo } from "#lib/client/envelope.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import { tokenIn } from "#lib/client/login-session.ts";
import type { RejectedLogins } from "#lib/client/rejected-logins.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { ClusterClient } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";

export interface ServerAccess {
  readonly address: string;
  readonly namespace: string | undefined;
  readonly headers: readonly (readonly [string, string])[];
  readonly tls: TlsSettings;
  readonly timeoutMs: number | undefined;
  /** Resources with equal keys share a login. */
  readonly key: string;
  readonly logIn: (client: VaultClient, guard?: LoginGuard) => Promise<AuthInfo>;
}

/** Resources with separate sessions can share credentials, and therefore a lockout. */
interface LoginGuard {
  readonly rejected: RejectedLogins;
  readonly namespace: string | undefined;
}

/** A value for the login, read again each time. */
export type Credential = () => Promise<string>;

/** @param path below `auth/`, such as `kubernetes/login` */
export function loginAt(
  path: string,
  texts: Readonly<Record<string, string>>,
  credentials: Readonly<Record<string, Credential>>,
): ServerAccess["logIn"] {
  return loginWith(path, async () => {
    const entries = Object.entries(credentials).map(async ([name, read]) => [name, await read()] as const);
    return { ...texts, ...Object.fromEntries(await Promise.all(entries)) };
  });
}

/** @param body called for each login */
export function loginWith(path: string, body: () => Promise<JsonObject>): ServerAccess["logIn"] {
  return async (client, guard) => {
    const full = `auth/${authMountOf(path)}`;
    const login = { path: `${client.origin}/${guard?.namespace ?? ""}/${full}`, body: await body() };
    const send = (fields: JsonObject) => client.post(full, fields as Json);
    return tokenIn(await (guard ? guard.rejected.attempt(login, send) : send(login.body)), full);
  };
}

/** The token of the operator's own service account. */
export function ownToken({ endpoint }: ClusterClient): Credential {
  return async () => (await readFile(join(endpoint.serviceAccount, "token"), "utf8")).trim();
}

interface SecretReference {
  readonly namespace: string;
  readonly name: string;
}

/** @returns a Secret's fields, `undefined` for missing ones. @throws Rejection if the Secret is absent */
export async function secretFields(
  cluster: ClusterClient,
  { namespace, name }: SecretReference,
  fields: readonly string[],
): Promise<readonly (string | undefined)[]> {
  const secret = await cluster.secret(namespace, name);
  if (!secret) throw new Rejection("MissingSecret", `the Secret ${namespace}/${name} does not exist`);
  return fields.map((field) => {
    const value = secret.data?.[field];
    return value === undefined ? undefined : Buffer.from(value, "base64").toString().trim();
  });
}

/** @returns a field of a Secret as text. @throws Rejection */
export async function secretField(
  cluster: ClusterClient,
  { field, ...reference }: SecretReference & { readonly field: string },
): Promise<string> {
  const [value] = await secretFields(cluster, reference, [field]);
  if (value !== undefined) return value;
  throw new Rejection(
    "MissingSecret",
    `the Secret ${reference.namespace}/${reference.name} has no field "${field}"`,
  );
}
