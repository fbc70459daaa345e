// Rules refer to objects by name, pattern or template, so no check can prove that merging two servers' access
// rules widens nothing. A first full import therefore needs the operator's confirmation if this cluster has
// rules or clients of its own.
import { ROLES } from "#core/identity/oidc/oidc-role.ts";
import { clients } from "#core/identity/oidc/provider/provider-records.ts";
import { storedNames } from "#core/policies/policy-store.ts";
import { pathFromRoot, storedMounts } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { revokeBatchTokens } from "#core/tokens/batch-cutoff.ts";
import { DEFAULT_POLICY, ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import { BUILT_IN } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { presentPolicy } from "../content/imported-settings.ts";
import type { ImportChoice } from "../import-choice.ts";
import { listed } from "./live-cluster.ts";
import { storedNamespaces, tokenRoles } from "./own-objects.ts";

const RISK =
  "a full import merges them with the old server's, so the clients of either server can gain access";

/** Call before anything is imported. */
export async function checkOwnAccess(root: ImportPart, { allowsMerge }: ImportChoice): Promise<void> {
  const { core, vault, report } = root;
  if (vault.before) return;
  const found = (await storedMounts(core.thread.store, core.thread.cache))
    .filter(({ kind, type }) => kind === "auth" && !BUILT_IN.has(type))
    .map(pathFromRoot);
  for (const within of [core, ...(await storedNamespaces(core)).map((one) => core.in(one))]) {
    const place = within.namespacePath && ` in ${within.namespacePath}`;
    for (const what of await accessIn({ ...root, core: within })) found.push(what + place);
  }
  if ((await core.run(hasClientTokens)).result) found.push("tokens other than root tokens");
  // Without policies, a batch token can do nothing that is worth keeping.
  if (found.length === 0) return void (await core.run(revokeBatchTokens));
  const problem = `this cluster has its own access rules or clients (${listed(found)}), and ${RISK}`;
  if (allowsMerge) report.warning(`${problem}: import with -allow-merge only after you have reviewed both`);
  else
    report.obstacle(
      `${problem}: import into a new cluster, select mounts with -only, or review both and add -allow-merge`,
    );
}

async function accessIn(part: ImportPart): Promise<string[]> {
  const { core } = part;
  const identity = core.parts.mounts.at(core.namespace, "identity/");
  const isDefaultEdited = ((await presentPolicy(core, DEFAULT_POLICY))?.version ?? 0) > 1;
  const roles = await tokenRoles(part);
  const { result } = await core.run(async (transaction) => {
    const policies = await storedNames(transaction, core.namespace, "");
    const { entities, groups } = core.parts.identity.records(transaction, core.namespace);
    const views = identity && viewsOfMount(transaction, { namespace: core.namespace, uuid: identity.uuid });
    const hasRecords = async (folder: string) => Boolean((await views?.storage.list(folder))?.length);
    const kinds = {
      entities: await hasAny(entities.all()),
      groups: await hasAny(groups.all()),
      "OIDC clients": await hasRecords(clients.folder),
      "identity token roles": await hasRecords(ROLES),
    };
    return [
      ...policies
        .filter((name) => name !== DEFAULT_POLICY || isDefaultEdited)
        .map((name) => `policy ${name}`),
      ...roles.map((name) => `token role ${name}`),
      ...Object.entries(kinds).flatMap(([kind, isPresent]) => (isPresent ? [kind] : [])),
    ];
  });
  return result;
}

async function hasAny(items: AsyncIterable<unknown>): Promise<boolean> {
  for await (const _ of items) return true;
  return false;
}

/** The names that a token holds may belong to imported policies afterward. */
async function hasClientTokens(transaction: Transaction): Promise<boolean> {
  for await (const keys of transaction.allKeys(tokenKey("")))
    for (const key of keys)
      if (transaction.peek(tokenRecord, key)?.policies.some((name) => name !== ROOT_POLICY)) return true;
  return false;
}
