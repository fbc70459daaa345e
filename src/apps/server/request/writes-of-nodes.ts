// Writes that any node initiates: last use of tokens, and the root key wrapped by its site's seal. Standbys
// send them to the leader.

import type { CoreResources } from "#core/pipeline/core-resources.ts";
import {
  SITE_ROOT_KEY,
  type SiteRootKey,
  siteRootKeyBody,
  writeSiteRootKey,
} from "#core/sealing/site-root-key.ts";
import { LAST_USES, type NotedUses, writeLastUses } from "#core/tokens/last-uses.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { WriteAsNode } from "../listener-certificates/issue-certificate.ts";

export function lastUseWrites(
  { transactor }: Pick<CoreResources, "transactor">,
  writeAsNode: WriteAsNode,
): (uses: NotedUses) => Promise<void> {
  return (uses) =>
    hereOrOnLeader(
      () => transactor.run((transaction) => writeLastUses(transaction, uses)),
      () => writeAsNode(`sys/${LAST_USES}`, { uses: new RawJson(utf8(JSON.stringify(uses))) }),
    );
}

export function siteRootKeyWrites(
  { transactor, store }: Pick<CoreResources, "transactor" | "store">,
  writeAsNode: WriteAsNode,
): (made: SiteRootKey) => Promise<void> {
  return (made) =>
    hereOrOnLeader(
      () => transactor.run((transaction) => writeSiteRootKey(transaction, store, made)),
      () => writeAsNode(`sys/${SITE_ROOT_KEY}`, siteRootKeyBody(made)),
    );
}

async function hereOrOnLeader(here: () => Promise<unknown>, there: () => Promise<unknown>): Promise<void> {
  try {
    await here();
  } catch (error) {
    if (!(error instanceof VaultError && error.code === "standby")) throw error;
    await there();
  }
}
