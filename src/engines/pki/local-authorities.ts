// A repeated import replaces the catalog, but must keep the issuers and keys that this cluster has added.
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { ImportedMount, LocalItems } from "#sdk/logical/vault-import.ts";
import { type Catalogue, catalogueOf, writeCatalogue } from "./issuers/catalog.ts";
import { allIssuers, type Issuer, issuerById, writeIssuer } from "./issuers/stored-issuers.ts";
import { keyById } from "./keys/stored-keys.ts";

/** Reads the catalog, so that `restore` can reduce it to this cluster's entries in the emptied mount. */
export async function keepLocalAuthorities(change: ImportedMount["change"]): Promise<LocalItems> {
  const catalog = await change(({ cachedStorage }) => catalogueOf(cachedStorage));
  const issuers = await change(({ cachedStorage }) => allIssuers(cachedStorage));
  return {
    restore: () => change(({ cachedStorage }) => restore(cachedStorage, catalog, issuers)),
    finish: () => change(({ cachedStorage }) => lostKeys(cachedStorage, issuers)),
  };
}

/** The old server lets its operator delete a key that only this cluster's issuer uses. */
function lostKeys(cachedStorage: StorageView, issuers: readonly Issuer[]): string[] {
  const { localIssuerIds = [] } = catalogueOf(cachedStorage);
  return issuers
    .filter(({ id, keyId }) => keyId !== "" && localIssuerIds.includes(id))
    .filter(({ id }) => issuerById(cachedStorage, id)?.keyId === "")
    .map(
      ({ id, name }) =>
        `the issuer ${name || id} would lose its key, which the old server has deleted: delete the issuer in this cluster`,
    );
}

function restore(cachedStorage: StorageView, catalog: Catalogue, issuers: readonly Issuer[]): void {
  const local = issuers.filter(
    ({ id, keyId }) =>
      issuerById(cachedStorage, id) ||
      // Older imports kept no list, but they never rewrote this cluster's keys.
      (catalog.localIssuerIds?.includes(id) ?? keyById(cachedStorage, keyId)),
  );
  for (const issuer of local) {
    // An imported key may return with another ID, so the import links it again.
    const keyId = keyById(cachedStorage, issuer.keyId) ? issuer.keyId : "";
    if (issuerById(cachedStorage, issuer.id)?.keyId !== keyId)
      writeIssuer(cachedStorage, { ...issuer, keyId });
  }
  const localIssuerIds = local.map(({ id }) => id);
  writeCatalogue(cachedStorage, {
    ...catalog,
    issuers: catalog.issuers.filter(({ id }) => localIssuerIds.includes(id)),
    keys: catalog.keys.filter(({ id }) => keyById(cachedStorage, id)),
    // The old server's defaults take precedence.
    defaultIssuer: "",
    defaultKey: "",
    localIssuerIds,
  });
}
