// Settings and storage of the named listeners. The mount's first listener is part of its config.

import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { OWN } from "../certificates/authorities.ts";
import type { Identity } from "../certificates/issue.ts";
import { requireHostPort, serverNameFields, tlsLimitFields } from "./listener-fields.ts";

export const fields = {
  name: text("Name of the listener."),
  address: setting("address", text("Address to listen on, as host:port."), { take: requireHostPort }),
  ca: setting("ca", text("Name of the CA that issues the server and client certificates.")),
  additional_client_cas: setting("otherCas", nameList("Names of other CAs whose clients are accepted.")),
  also_use_legacy_ca: setting("letsOwnClientsIn", boolean("Also accept clients of the mount's default CA.")),
  ...serverNameFields,
  ...tlsLimitFields,
};
export type ListenerFields = typeof fields;

export interface Listener extends SettingsOf<ListenerFields> {
  readonly identity: Identity;
}

export type ListenerCas = Pick<Listener, "ca" | "otherCas" | "letsOwnClientsIn">;

/** Names of the CAs whose clients the listener accepts. */
export function clientCasOf({ ca, otherCas, letsOwnClientsIn }: ListenerCas): string[] {
  return [...new Set([ca, ...otherCas, ...(letsOwnClientsIn ? [OWN] : [])])];
}

export const listenerSettings = settingsOf(fields);
export const listenerRecord = jsonRecord<Listener>("kmip-listener", 1);
export const FOLDER = "listener/";

/** Excludes the listener in `config`. */
export async function readListeners(cachedStorage: ReadStorageView): Promise<Listener[]> {
  const names = await cachedStorage.list(FOLDER);
  return (await mapInSlices(names, (name) => cachedStorage.read(listenerRecord, FOLDER + name) ?? [])).flat();
}
