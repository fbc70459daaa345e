// ldap/creds/:name: dynamic accounts.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { DIRECTORY, orRejected } from "#sdk/framework/directory/bind-password.ts";
import { comparableDn } from "#sdk/framework/directory/names.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { renewalRole } from "#sdk/framework/imported-lease.ts";
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { type Directory, type DirectoryChange, EgressError } from "#sdk/logical/egress.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { LdapMount } from "../ldap-mount.ts";
import { accountName, changesOf, type RoleRecord, storedRoles } from "./role-path.ts";

/** Stored with the lease. */
interface LeasedAccount extends JsonObject {
  readonly username: string;
  readonly displayName: string;
  readonly role: string;
  readonly issuedAtMs: number;
  /** DNs of the entries created for this account. */
  readonly entries: readonly string[];
  /** Fallback if the role is deleted. */
  readonly deletion: string;
  /** Set on imported leases, which the old server renews only while their role exists. */
  readonly needsRole?: true;
}

interface AccountPlan {
  readonly role: RoleRecord;
  readonly password: string;
}

const nameFields = { name: text("Name of the role.") };
/** Active Directory replicates between sites every three hours by default. */
const KNOWN_AFTER_MS = 4 * 3_600_000;

/** Attributes that hold account names. */
const NAMES = ["uid", "cn", "sAMAccountName"];

export const account = defineExternalSecret<LdapMount>()({
  name: "creds",
  knownAfterMs: KNOWN_AFTER_MS,
  terms(_mount, { role: name, needsRole }: LeasedAccount, cachedStorage) {
    return renewalRole(storedRoles.find(cachedStorage, name), needsRole === true);
  },
  async create(
    mount,
    wanted: { internal: LeasedAccount; plan: AccountPlan; untilWallMs: number },
    externalCall,
  ) {
    const { internal, plan, untilWallMs: untilMs } = wanted;
    const { role, password } = plan;
    const facts = { ...internal, password, untilMs };
    const changes = await changesOf("creation_ldif", role.creation, facts);
    const rollback = role.rollback === "" ? [] : await changesOf("rollback_ldif", role.rollback, facts);
    await mount.withDirectory(externalCall, async (directory) => {
      const [first, ...others] = changes;
      if (first) await make(directory, first);
      try {
        await afterFirstStep(async () => {
          for (const change of others) await make(directory, change);
        });
      } catch (error) {
        if (error instanceof RejectedCallError) await takeBack(directory, rollback);
        throw error;
      }
    });
    return { username: internal.username, password, distinguished_names: changes.map(({ name }) => name) };
  },
  exists: (mount, { entries }, externalCall) =>
    mount.withDirectory(externalCall, async (directory) => {
      for (const entry of entries) if (await isThere(directory, entry)) return true;
      // Changes to existing entries cannot be detected.
      return entries.length === 0;
    }),
  listing: {
    connections: () => [DIRECTORY],
    names: (mount, _connection, externalCall) =>
      mount.withDirectory(
        externalCall,
        async (directory, { directory: { userdn, max_page_size: pageSize } }) => {
          const filter = `(|${NAMES.map((name) => `(${name}=v_*)`).join("")})`;
          const found = await directory.search(userdn, { filter, attributes: NAMES, pageSize });
          const names = found.flatMap(({ attributes }) => [...attributes.values()].flat());
          return names.filter(isGeneratedName);
        },
      ),
  },
  async revoke(mount, facts, externalCall) {
    const changes = await deletionOf(facts, storedRoles.find(externalCall.cachedStorage, facts.role));
    return mount.withDirectory(externalCall, (directory) => applyAll(directory, changes, facts.entries));
  },
});

export const credsPath = definePath<LdapMount>()(nameFields, {
  pattern: "creds/:name*",
  orLowercase: (view, name) => storedRoles.find(view, name),
  summary: "Generate dynamic credentials for a role.",
  operations: {
    read: makesSecret(account, { prepare }, { summary: "Create an account. It is deleted with its lease." }),
  },
});

async function prepare(
  mount: LdapMount,
  { cachedStorage, fields: { name = "" }, caller }: WriteCall<typeof nameFields>,
) {
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throw new VaultError("not_found", "there is no such role");
  const password = mount.newPassword(cachedStorage);
  const { displayName = "" } = caller ?? {};
  const issuedAtMs = mount.context.wallMs();
  const facts = { displayName, role: name, issuedAtMs };
  const username = await accountName(role, facts);
  const changes = await changesOf("creation_ldif", role.creation, { ...facts, username, password });
  const entries = changes.filter(({ kind }) => kind === "add").map((change) => change.name);
  return {
    connection: DIRECTORY,
    account: username,
    ttlSeconds: role.ttlSeconds,
    maxTtlSeconds: role.maxTtlSeconds,
    renewable: true,
    internal: { ...facts, username, entries, deletion: role.deletion },
    plan: { role, password },
  };
}

/** Uses the role's current LDIF, unless the role now creates its accounts elsewhere. */
async function deletionOf(facts: LeasedAccount, role: RoleRecord | undefined): Promise<DirectoryChange[]> {
  if (!role || role.deletion === facts.deletion) return ownDeletionOf(facts);
  const now = await changesOf("deletion_ldif", role.deletion, facts);
  const named = new Set(now.map(({ name }) => comparableDn(name)));
  const isNamed = (name: string) => named.has(comparableDn(name));
  if (facts.entries.length > 0) return facts.entries.some(isNamed) ? now : ownDeletionOf(facts);
  const before = await ownDeletionOf(facts).catch(() => []);
  return before.every(({ name }) => isNamed(name)) ? now : before;
}

/** An imported lease may have LDIF that only the old server accepts. */
async function ownDeletionOf(facts: LeasedAccount): Promise<DirectoryChange[]> {
  try {
    return await changesOf("deletion_ldif", facts.deletion, facts);
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    const advice = `write the role ${JSON.stringify(facts.role)} with a deletion_ldif for this account`;
    throw new RejectedCallError("refused", `${error.message}; ${advice}`, { cause: error });
  }
}

async function make(directory: Directory, change: DirectoryChange): Promise<void> {
  const outcome = await orRejected(directory.change(change));
  if (outcome === "exists" && change.kind === "add")
    throw new RejectedCallError("taken", `the directory already has an entry ${change.name}`);
  if (outcome === "absent")
    throw new RejectedCallError("refused", `the directory has no entry ${change.name}`);
}

/**
 * Continues after a rejection: a group may have to keep its last member, but the account is still deleted.
 * @param entries created for the account; empty if it only got permissions. @returns whether one is absent
 * @throws EgressError at the end: an unknown outcome, or the first rejection unless the account is gone
 */
async function applyAll(
  directory: Directory,
  changes: readonly DirectoryChange[],
  entries: readonly string[],
): Promise<"absent" | undefined> {
  const own = new Set(entries.map(comparableDn));
  const left = new Set(own);
  const failures: EgressError[] = [];
  let isAbsent = false;
  for (const change of changes) {
    const name = comparableDn(change.name);
    try {
      const outcome = await directory.change(change);
      if (outcome === "absent" && (own.size === 0 || own.has(name))) isAbsent = true;
      if (outcome === "done" && change.kind === "delete") left.delete(name);
    } catch (error) {
      if (!(error instanceof EgressError)) throw error;
      failures.push(error);
    }
  }
  const unknown = failures.find(({ failure }) => failure !== "refused");
  if (unknown) throw unknown;
  if (isAbsent) return "absent";
  const [first] = failures;
  if (first && (left.size > 0 || own.size === 0)) throw first;
  return undefined;
}

/** Best effort: revoking the lease removes the rest. */
async function takeBack(directory: Directory, changes: readonly DirectoryChange[]): Promise<void> {
  for (const change of changes) await directory.change(change).catch(() => undefined);
}

async function isThere(directory: Directory, name: string): Promise<boolean> {
  const search = { scope: "entry", filter: "(objectClass=*)", attributes: ["1.1"], pageSize: 0 } as const;
  return (await directory.search(name, search)).length > 0;
}
