// The OIDC provider of the old server. Clients keep their IDs and secrets, so users can still log in to them.
import {
  ALLOW_ALL,
  assignments,
  deleteClient,
  providers,
  saveClient,
  scopes,
} from "#core/identity/oidc/provider/provider-records.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { jsonOf, type StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";

interface Kind {
  readonly folder: string;
  readonly title: string;
  write(storage: StorageView, name: string, stored: StoredJson): void;
  remove(storage: StorageView, name: string): void;
  /** Reports what Coffer does not support. @returns whether the record is imported */
  admits?(report: ImportPart["report"], name: string, stored: StoredJson): boolean;
}

const KINDS: readonly Kind[] = [
  {
    folder: "assignment/",
    title: "OIDC assignments",
    write: (storage, name, { entity_ids, group_ids }) =>
      assignments.write(storage, name, { entityIds: listOf(entity_ids), groupIds: listOf(group_ids) }),
    remove: (storage, name) => assignments.delete(storage, name),
  },
  {
    folder: "scope/",
    title: "OIDC scopes",
    write: (storage, name, { description = "", template = "" }) =>
      scopes.write(storage, name, { description, template }),
    remove: (storage, name) => scopes.delete(storage, name),
  },
  {
    folder: "client/",
    title: "OIDC clients",
    write: (storage, name, stored) =>
      saveClient(storage, name, {
        clientId: stored.client_id,
        secret: stored.client_secret ?? "",
        key: stored.key,
        redirectUris: listOf(stored.redirect_uris),
        assignments: listOf(stored.assignments),
        idTokenSeconds: secondsOf(stored.id_token_ttl),
        accessTokenSeconds: secondsOf(stored.access_token_ttl),
      }),
    remove: deleteClient,
    // OpenBao's clients choose their flows. Coffer's all have the authorization code flow, and no other.
    admits(report, name, { authorization_code: hasCodeFlow = true, client_credentials }) {
      if (!hasCodeFlow)
        report.skipped(`the OIDC client ${name}`, "it may not use the authorization code flow");
      else if (client_credentials)
        report.skipped(
          `the client credentials flow of the OIDC client ${name}`,
          "Coffer does not support it",
        );
      return hasCodeFlow;
    },
  },
  {
    folder: "provider/",
    title: "OIDC providers",
    write: (storage, name, { issuer = "", allowed_client_ids, scopes_supported }) =>
      providers.write(storage, name, {
        issuer,
        allowedClientIds: listOf(allowed_client_ids),
        scopes: listOf(scopes_supported),
      }),
    remove: (storage, name) => providers.delete(storage, name),
  },
];

/** @param identityPrefix prefix of the identity store in the old storage */
export async function importApplications(
  { core, vault, report }: ImportPart,
  identityPrefix: string,
): Promise<void> {
  const mount = core.parts.mounts.at(core.namespace, "identity/");
  if (!mount) return;
  for (const { folder, title, write, remove, admits } of KINDS) {
    const prefix = `${identityPrefix}oidc_provider/${folder}`;
    for await (const { name, value, isGone } of vault.changedEntries(prefix)) {
      // This assignment is built in.
      if (folder === "assignment/" && name === ALLOW_ALL) continue;
      const isImported = !isGone && admits?.(report, name, jsonOf(value)) !== false;
      await core.run((transaction) => {
        const { storage } = viewsOfMount(transaction, { namespace: core.namespace, uuid: mount.uuid });
        if (isImported) write(storage, name, jsonOf(value));
        else if (vault.before?.has(prefix + name)) remove(storage, name);
      });
      if (core.takeOverwritten(vault.before?.has(prefix + name)))
        report.overwritten(`identity/oidc/${folder}${name}`);
      if (isImported) report.imported(title);
    }
  }
}
