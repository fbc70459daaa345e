// Tokens keep working: the old records contain their IDs, and the tokens' leases their expiry times.
import type { StagedCore } from "#backup/staging/staged-core.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { revocationStamp } from "#core/state/revoked-paths.ts";
import { type TokenEntry, tokenKey } from "#core/state/token-entry.ts";
import { TokenRecords } from "#core/tokens/token-records.ts";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { cubbyholeRecord } from "#sdk/framework/cubbyhole-record.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { listOf, secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson, StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type ImportPart, withLastRenewal } from "./import-part.ts";

const WRAPPED_DETAILS = utf8('{"status":200,"contentType":"application/json"}');

export interface TokenImportOptions extends ImportPart {
  /** The old mounts by accessor. */
  readonly mounts: ReadonlyMap<string, MountEntry>;
  readonly engineOf: (entry: MountEntry) => AnyEngine | undefined;
  readonly nameOf: (id: Uint8Array) => string;
  /** The new path of a login, by which its tokens are revoked. */
  readonly renamed: (path: string) => string | undefined;
  /** The cubbyholes' location in the old storage. */
  readonly cubbyholes: { readonly prefix: string; readonly uuid: string } | undefined;
}

export const TOKENS = "sys/token/id/";
const LEASES = "sys/expire/id/";

export async function importTokens(options: TokenImportOptions): Promise<void> {
  const { core, vault, report, nameOf } = options;
  const records = new TokenRecords({ nameOf });
  const gone: string[] = [];
  const children: Child[] = [];
  const suffix = suffixIn(core);
  for await (const name of changedTokens(vault, suffix)) {
    const token = vault.json(TOKENS + name);
    const former = vault.before?.json(TOKENS + name);
    const lease = token && vault.json(`${LEASES}${token.path}/${name}${suffix}`);
    const problem = token ? problemOf(token, lease, core.namespace) : "";
    if (problem) report.skipped(`a token of ${token.display_name || "unknown"}`, problem);
    if (problem !== undefined && former) gone.push(nameOf(utf8(former.id)));
    if (problem !== undefined) continue;
    const entry = entryOf(options, token, { name, lease });
    if (!(await writeToken(options, records, entry, { former, lease }))) continue;
    report.imported("tokens");
    if (entry.parent) children.push([entry.name, entry.parent]);
  }
  await dropWithoutParent(options, records, children);
  // Last, because children that have become orphans are kept.
  for (const name of gone) await revokeToken(options, name);
  await importCubbyholes(options);
}

async function revokeToken({ core, report }: ImportPart, name: string): Promise<void> {
  if (core.isChangedHere(tokenKey(name))) report.overwritten("token renewals and uses");
  const { result: isRevoked } = await core.run((transaction) =>
    core.parts.tokens.revokeByName(transaction, name),
  );
  if (isRevoked) report.removed("tokens");
}

/** @returns false if the token was revoked in this cluster since the last import */
async function writeToken(
  { core, vault, mounts }: TokenImportOptions,
  records: TokenRecords,
  entry: TokenEntry,
  { former, lease }: Readonly<Record<"former" | "lease", StoredJson | undefined>>,
): Promise<boolean> {
  const wasImported = former !== undefined && vault.isIncremental;
  const isOfLiveMount = mounts.has(lease?.auth?.alias?.mount_accessor ?? "");
  const { result } = await core.run((transaction) => {
    const present = records.byName(transaction, entry.name);
    if (present ? present.revoking : wasImported) return false;
    // Disabling an earlier auth method at the same path must not invalidate the tokens of this one.
    const stamp = present ? present.revocationStamp : isOfLiveMount && revocationStamp(transaction, entry);
    const merged = {
      ...(present ? withUsesOf(present, withLastRenewal(present, entry, transaction.nowMs), former) : entry),
      ...(stamp && { revocationStamp: stamp }),
    };
    if (present) records.change(transaction, present, merged);
    records.add(transaction, merged);
    return true;
  });
  return result;
}

/** Uses on both servers count. @param former the old server's record at the last import */
export function withUsesOf(
  { usesLeft, isLastUse }: TokenEntry,
  entry: TokenEntry,
  former?: StoredJson,
): TokenEntry {
  if (isLastUse) return { ...entry, usesLeft, isLastUse };
  if (usesLeft === 0) return entry;
  const spentThere = Math.max(0, (former?.num_uses || former?.NumUses || 0) - entry.usesLeft);
  const left = Math.min(usesLeft - spentThere, entry.usesLeft || usesLeft);
  return left > 0 ? { ...entry, usesLeft: left } : { ...entry, usesLeft: 1, isLastUse: true };
}

type Child = readonly [name: string, parent: string];

/** A token whose parent was not imported would outlive it, so it is revoked with its descendants. */
async function dropWithoutParent(
  { core, report }: ImportPart,
  records: TokenRecords,
  children: readonly Child[],
): Promise<void> {
  const childrenOf = Map.groupBy(children, ([, parent]) => parent);
  const dropped: string[] = [];
  for (const [parent, below] of childrenOf) {
    const { result: isMissing } = await core.run((transaction) => !records.byName(transaction, parent));
    if (isMissing) for (const [name] of below) dropped.push(name);
  }
  for (const name of dropped) for (const [child] of childrenOf.get(name) ?? []) dropped.push(child);
  for (const name of dropped.toReversed())
    await core.run((transaction) => core.parts.tokens.revokeByName(transaction, name));
  if (dropped.length === 0) return;
  report.imported("tokens", -dropped.length);
  report.skipped(`${dropped.length} child token(s)`, "their parent token was not imported");
}

/** OpenBao adds the ID of a namespace to the names of leases in it. */
function suffixIn({ namespace }: StagedCore): string {
  return namespace === ROOT_NAMESPACE ? "" : `.${namespace}`;
}

/** Names of tokens that have changed since the last import. A renewal changes the lease alone. */
async function* changedTokens(vault: StoredVault, suffix: string): AsyncGenerator<string> {
  if (!vault.isIncremental) {
    for await (const { name } of vault.changes(TOKENS)) yield name;
    return;
  }
  const names = new Set<string>();
  for await (const { name } of vault.changes(TOKENS)) names.add(name);
  for await (const { name } of vault.changes(LEASES)) {
    const id = name.slice(name.lastIndexOf("/") + 1);
    names.add(suffix !== "" && id.endsWith(suffix) ? id.slice(0, -suffix.length) : id);
  }
  yield* names;
}

/** Why a token is not imported; "" for tokens that are no longer usable. */
export function problemOf(
  token: StoredJson,
  lease: StoredJson | undefined,
  namespace: string,
): string | undefined {
  const uses = token.num_uses || token.NumUses || 0;
  if (uses < 0) return "";
  if (token.namespace_id && token.namespace_id !== namespace) return "it belongs to another namespace";
  if (token.inline_policy || token.no_identity_policies)
    return "it has an inline policy, which Coffer does not support";
  // Its cubbyhole has an empty response, so an unwrap would succeed without running the request.
  if (lease && token.internal_meta?.control_group)
    return "its request awaits a control group: send the request again after the cutover";
  const isEndless = !lease && !token.ttl && listOf(token.policies).includes("root");
  return lease || isEndless ? undefined : "";
}

interface Found {
  readonly name: string;
  readonly lease: StoredJson | undefined;
}

function entryOf(options: TokenImportOptions, token: StoredJson, { name, lease }: Found): TokenEntry {
  const { core, nameOf, cubbyholes } = options;
  const parent = token.parent || token.Parent;
  const login = loginOf(options, lease);
  const createdAtMs = Number(token.creation_time ?? token.CreationTime ?? 0) * 1000;
  return {
    name: nameOf(utf8(token.id)),
    accessor: token.accessor,
    policies: listOf(token.policies),
    path: options.renamed(token.path) ?? token.path,
    metadata: token.meta ?? null,
    displayName: token.display_name ?? token.DisplayName ?? "",
    usesLeft: token.num_uses || token.NumUses || 0,
    createdAtMs,
    creationTtlSeconds: secondsOf(token.ttl),
    expiresAtMs: timeMsOf(lease?.expire_time),
    lastRenewalAtMs: timeMsOf(lease?.last_renewal_time),
    explicitMaxTtlSeconds: secondsOf(token.explicit_max_ttl || token.ExplicitMaxTTL),
    periodSeconds: secondsOf(token.period ?? token.Period),
    renewable: lease?.auth?.renewable === true && (login !== undefined || isOfTokenStore(lease)),
    boundCidrs: listOf(token.bound_cidrs).map(String),
    entityId: token.entity_id ?? "",
    cubbyholeId: token.cubbyhole_id || sha1Hex((cubbyholes?.uuid ?? "") + name),
    namespace: core.namespace,
    ...(core.namespacePath && { namespacePath: core.namespacePath }),
    type: "service",
    isImported: true,
    ...(parent && { parent: nameOf(utf8(parent)) }),
    ...(token.role && { role: token.role }),
    ...(login && { login }),
  };
}

function isOfTokenStore({ path }: StoredJson): boolean {
  return String(path).startsWith("auth/token/");
}

/** Logins of CEL roles and plugins may have no alias. */
function mountOf({ mounts, renamed }: TokenImportOptions, lease: StoredJson): MountEntry | undefined {
  if (lease.auth.alias) return mounts.get(lease.auth.alias.mount_accessor);
  const path = renamed(String(lease.path));
  return mounts.values().find((entry) => path?.startsWith(entry.path));
}

/** A renamed mount rarely has a different number of segments. */
function belowMount(path: string, mount: string): string {
  if (path.startsWith(mount)) return path.slice(mount.length);
  return path
    .split("/")
    .slice(mount.split("/").length - 1)
    .join("/");
}

/** `undefined`: the token is not from a login, or its auth method cannot renew it. */
function loginOf(options: TokenImportOptions, lease: StoredJson | undefined): TokenEntry["login"] {
  const auth = lease?.auth;
  const mount = auth && !isOfTokenStore(lease) ? mountOf(options, lease) : undefined;
  const convert = mount && options.engineOf(mount)?.vaultImport?.login;
  const internal = convert?.({
    name: auth.alias?.name ?? "",
    policies: listOf(auth.token_policies ?? auth.policies),
    metadata: auth.metadata ?? auth.alias?.metadata ?? {},
    internal: auth.internal_data ?? {},
    path: belowMount(String(lease?.path), mount?.path ?? ""),
    issuedAtMs: timeMsOf(lease?.issue_time),
    stored: auth,
  });
  return mount && internal && { mountAccessor: mount.accessor, mountUuid: mount.uuid, internal };
}

/** Includes the cubbyholes of wrapped responses. */
async function importCubbyholes({ core, vault, report, cubbyholes }: TokenImportOptions): Promise<void> {
  const mount = core.parts.mounts.at(core.namespace, "cubbyhole/");
  if (!mount || !cubbyholes) return;
  for await (const { name: path, isGone } of vault.changes(cubbyholes.prefix)) {
    const value = vault.bytes(cubbyholes.prefix + path);
    await core.run((transaction) => {
      const { storage } = viewsOfMount(transaction, { namespace: core.namespace, uuid: mount.uuid });
      if (isGone) storage.delete(path);
      if (!value) return;
      storage.write(cubbyholeRecord, path, new RawJson(value));
      storage.write(cubbyholeRecord, path.slice(0, path.indexOf("/")), new RawJson(utf8("{}")));
      // A wrapped response, which old servers always stored as JSON.
      if (path.endsWith("/response"))
        storage.write(cubbyholeRecord, path.replace(/response$/, "details"), new RawJson(WRAPPED_DETAILS));
    });
    if (core.takeOverwritten()) report.overwritten("cubbyhole data");
  }
}

function sha1Hex(text: string): string {
  return encodeHex(digestOf("sha1", utf8(text)));
}
