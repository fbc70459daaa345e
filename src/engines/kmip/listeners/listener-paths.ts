// <mount>/listener/:name: additional listeners, each with its own certificate and client CAs.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireAuthority, serializeCaChange } from "../certificates/authorities.ts";
import { newServerIdentity } from "../certificates/issue.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { requireCaNamesFit } from "./client-ca-names.ts";
import { readConfig } from "./config-path.ts";
import { warnOfHostNames } from "./listener-fields.ts";
import {
  FOLDER,
  fields,
  type ListenerFields,
  listenerRecord,
  listenerSettings,
  readListeners,
} from "./listener-records.ts";
import { requireFreePorts } from "./shared-ports.ts";

export const listenerPaths: readonly AnyPath<KmipMount>[] = [
  namesPath({
    pattern: "listener",
    summary: "Names of the additional listeners.",
    list: ({ cachedStorage, fields: page }) => cachedStorage.list(FOLDER, page),
  }),
  definePath<KmipMount>()(fields, {
    pattern: "listener/:name",
    keepsOmitted: true,
    changesAccess: true,
    takesBounds: true,
    summary: "An additional listener.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(FOLDER + name),
    operations: {
      read: reads(showListener, { summary: "Read a listener." }),
      update: writes(saveListener, { summary: "Create or update a listener on all nodes." }),
      delete: writes(
        (_mount, { cachedStorage, fields: { name = "" } }) => void cachedStorage.delete(FOLDER + name),
        {
          summary: "Delete a listener and close its connections.",
        },
      ),
    },
  }),
];

function showListener(
  _mount: KmipMount,
  { cachedStorage, fields: { name = "" } }: ReadCall<ListenerFields>,
): Response | undefined {
  const listener = cachedStorage.read(listenerRecord, FOLDER + name);
  return listener && { data: { name, ...listenerSettings.describe(listener) } };
}

async function saveListener(
  mount: KmipMount,
  { cachedStorage, fields: { name = "", ...sent }, warn }: WriteCall<ListenerFields>,
): Promise<undefined> {
  serializeCaChange(cachedStorage);
  const before = cachedStorage.read(listenerRecord, FOLDER + name);
  const listener = listenerSettings.after(before ?? listenerSettings.first, sent);
  if (listener.address === "") throwInvalid("address is required, as host:port");
  if (listener.ca === "") throwInvalid("ca is required: the name of a CA created with ca/:name/generate");
  if (listener.minVersion > listener.maxVersion)
    throwInvalid("tls_min_version is higher than tls_max_version");
  if (listener.address !== before?.address) {
    const named = (await readListeners(cachedStorage)).map(({ address }) => address);
    const siblings = [
      ...(readConfig(cachedStorage)?.addresses ?? []),
      ...named.filter((one) => one !== before?.address),
    ];
    await requireFreePorts(mount, [listener.address], siblings);
  }
  for (const ca of listener.otherCas) requireAuthority(cachedStorage, ca);
  const authority = requireAuthority(cachedStorage, listener.ca);
  if (authority.key === "") throwInvalid("ca must be a generated CA: an imported CA has no private key");
  await requireCaNamesFit(cachedStorage, listener, warn);
  warnOfHostNames(listener.names, warn);
  const identity = await newServerIdentity(mount, authority, {
    names: listener.names,
    addresses: listener.ips,
  });
  cachedStorage.write(listenerRecord, FOLDER + name, { ...listener, identity });
}
