// Writes a service with a credential that the user typed in. These are two writes, and neither a failure nor
// a request between them may send a credential to the hosts of another one.

import type { FlagSet } from "#lib/base/flags/flag.ts";
import { type JsonObject, textOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { printWarnings } from "../../output/print.ts";
import { DEFAULT_MOUNT, ignoreFailure } from "./policies.ts";

/** A kv mount for credentials that users type in. */
export const CREDENTIALS = "broker-credentials";

export interface NewService {
  readonly mount: string;
  readonly name: string;
  readonly settings: JsonObject;
}

export async function writeService(
  call: Call<FlagSet>,
  { mount, name, settings }: NewService,
): Promise<void> {
  const written = await call.post(`Error writing the service ${name}`, `${mount}/services/${name}`, settings);
  printWarnings(call, written?.warnings);
}

/**
 * Overwrites a credential only for the same service and hosts. Otherwise the service moves to a new secret.
 */
export async function writeWithCredential(
  call: Call<FlagSet>,
  service: NewService,
  credential: JsonObject,
): Promise<void> {
  const { mount, name, settings } = service;
  const usual = `${CREDENTIALS}/data/${mount === DEFAULT_MOUNT ? "" : `${mount}/`}${name}`;
  const field = "credential" in credential ? { source_field: "credential" } : {};
  const pointTo = (source: string) =>
    writeService(call, { ...service, settings: { source, ...field, ...settings } });
  const before = (await call.read("", `${mount}/services/${name}`).catch(ignoreFailure))?.data ?? {};
  const current = textOf(before.source);
  if ([current, current.replace(/@\d+$/, "")].includes(usual) && keepsDestination(before, settings)) {
    await pointTo(current);
    await call.post(`Error writing ${current}`, current, { data: credential });
    return;
  }
  const source = await createSecret(call, usual, credential);
  await pointTo(source).catch(async (error: unknown) => {
    // After a timeout the service may be using it. After a rejection it would only occupy the usual path.
    if (!(isRejection(error) && (await deleteSecret(call, source))))
      call.warn(`The credential remains in ${source}.`);
    throw error;
  });
  if (source !== usual) call.say(`Stored the credential in ${source}, because ${usual} already exists`);
}

function isRejection(error: unknown): boolean {
  return (
    error instanceof CliError && error.cause instanceof ApiError && [400, 403].includes(error.cause.status)
  );
}

/** @returns whether the caller was allowed to */
async function deleteSecret(call: Call<FlagSet>, source: string): Promise<boolean> {
  const deleting = call.delete("", source.replace("/data/", "/metadata/"));
  return (await deleting.then(() => true, ignoreFailure)) ?? false;
}

function keepsDestination(before: JsonObject, settings: JsonObject): boolean {
  const list = (value: JsonObject[string] | undefined): string =>
    typeof value === "string" ? value : textsOf(value).join();
  return ["template", "hosts", "place"].every(
    (field) => settings[field] === undefined || list(settings[field]) === list(before[field]),
  );
}

/** @returns its path */
async function createSecret(call: Call<FlagSet>, usual: string, data: JsonObject): Promise<string> {
  const create = async (path: string): Promise<string> => {
    await call.post(`Error writing ${path}`, path, { data, options: { cas: 0 } });
    return path;
  };
  return await create(usual).catch((error: unknown) => {
    if (error instanceof CliError && error.message.includes("check-and-set"))
      return create(`${usual}@${Date.now()}`);
    throw error;
  });
}
