// Settings that the old server stores as one record per item, written here through the API.
import { isDeepStrictEqual } from "node:util";
import type { PolicyRecord } from "#core/policies/policy-record.ts";
import { readForChange } from "#core/policies/policy-store.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { tokenType } from "#sdk/framework/token-settings.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { attemptRestriction, exists, type ImportPart, readData, setByRequest } from "./import-part.ts";
import { isVaultPolicy } from "./vault-policies.ts";

/** A kind of setting that Vault stores as one record per item. */
export interface SettingKind {
  readonly folder: string;
  /** Their API path. */
  readonly path: string;
  readonly one: string;
  /** For the report. Default: settings. */
  readonly all?: string;
  /** `undefined`: it has no effect anymore, and is not imported. */
  readonly parametersOf: (stored: StoredJson) => JsonObject | undefined;
  /** It may restrict access, so the import stops if it cannot be written. */
  readonly restricts?: true;
  /** A write keeps the fields that it omits, so an existing item is deleted first. */
  readonly isMerged?: true;
  /** Others refer to it by name, so the import stops if this cluster has a different item of that name. */
  readonly stopsAtClash?: true;
  /** Whether this cluster has changed or deleted what the last import wrote with these parameters. */
  readonly isChangedHere?: (part: ImportPart, name: string, last: JsonObject) => boolean;
  /** Parameters that depend on what this cluster has under the name. */
  readonly presentParameters?: (part: ImportPart, name: string) => Promise<JsonObject>;
  /** Selects the items that are not imported, such as built-in ones. */
  readonly isSkipped?: (name: string, stored: StoredJson | undefined) => boolean;
}

export async function importKind(part: ImportPart, kind: SettingKind): Promise<void> {
  const { core, vault, report } = part;
  for await (const { name } of vault.changes(kind.folder)) {
    const [stored, former] = [vault, vault.before]
      .map((source) => source?.json(kind.folder + name))
      .map((record) => (kind.isSkipped?.(name, record) ? undefined : record));
    const path = kind.path + name;
    const own = kind.stopsAtClash && stored && !former ? await readData(core, path) : undefined;
    await importItem(part, kind, { name, stored, former, isOwn: own !== undefined });
    if (own !== undefined && !isDeepStrictEqual(own, await readData(core, path)))
      report.nameClash(`${kind.one} ${core.namespacePath}${name}`);
  }
}

interface ChangedItem {
  readonly name: string;
  readonly stored: StoredJson | undefined;
  /** At the last import. */
  readonly former: StoredJson | undefined;
  /** This cluster has created an item of this name. Nothing is lost: it is equal, or the import stops. */
  readonly isOwn: boolean;
}

async function importItem(part: ImportPart, kind: SettingKind, item: ChangedItem): Promise<void> {
  const { core, report } = part;
  const { one, all = "settings", parametersOf, restricts, isMerged } = kind;
  const { name, stored, former, isOwn } = item;
  const path = kind.path + name;
  const parameters = stored && parametersOf(stored);
  const last = former && parametersOf(former);
  if (last && kind.isChangedHere?.(part, name, last)) report.overwritten(`${one} ${name}`);
  const isReplaced = parameters && isMerged && (former || (await exists(core, path)));
  if (isReplaced || (former && !parameters))
    await attemptRestriction(report, `the deletion of ${path}`, async () => {
      await core.request("delete", path, {});
      if (!parameters) report.removed(all);
    });
  if (parameters)
    await setByRequest(
      part,
      {
        what: `${one} ${name}`,
        kind: all,
        path,
        parameters: { ...parameters, ...(await kind.presentParameters?.(part, name)) },
        restricts,
        wasImported: Boolean(last),
      },
      isOwn ? async () => void core.takeOverwritten() : undefined,
    );
  else if (core.takeOverwritten()) report.overwritten(path);
}

/** This cluster's policy, unless it has expired. */
export async function presentPolicy(
  core: ImportPart["core"],
  name: string,
): Promise<PolicyRecord | undefined> {
  return (await core.run((transaction) => readForChange(transaction, core.namespace, name))).result;
}

export const POLICIES: Omit<SettingKind, "parametersOf"> = {
  folder: "sys/policy/",
  path: "sys/policies/acl/",
  one: "the policy",
  all: "policies",
  isSkipped: isVaultPolicy,
  // Even without a deny rule: a specific rule overrides a broader one of another policy.
  restricts: true,
  // Either server may have set `cas_required`.
  async presentParameters({ core }, name) {
    const present = await presentPolicy(core, name);
    return { cas: present?.version ?? -1 };
  },
};

/** @param denylists replace the `disallowed_policies` of these roles */
export function importTokenRoles(part: ImportPart, denylists?: ReadonlyMap<string, string[]>): Promise<void> {
  return importKind(part, {
    folder: "sys/token/roles/",
    path: "auth/token/roles/",
    one: "the token role",
    parametersOf: tokenRole,
    async presentParameters(_, name) {
      const denylist = denylists?.get(name);
      return denylist ? { disallowed_policies: denylist } : {};
    },
    isMerged: true,
    stopsAtClash: true,
  });
}

const DURATIONS = /(?:ttl|period)$/;

function tokenRole(role: StoredJson): JsonObject {
  const named = Object.entries(role)
    .filter(([name, value]) => name !== "name" && value !== null && value !== "")
    .map(([name, value]) => [name, DURATIONS.test(name) ? secondsOf(value) : value])
    // Token roles have no such field here, so a role that sets OpenBao's is rejected.
    .filter(([name, value]) => value !== 0 && (value || name !== "token_strictly_bind_ip"));
  const { token_type: type, ...others } = Object.fromEntries(named);
  return { ...others, ...(type !== undefined && { token_type: tokenType(type) }) };
}
