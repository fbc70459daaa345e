// Builds a core for a test: initialized, unsealed, leading, with the engines and mounts that the test names.

import type { AuditLog } from "#core/model/audit-log.ts";
import type { TokenLeaseRevoker } from "#core/model/lease.ts";
import { writeFirstMounts } from "#core/mounts/namespaces/first-mounts.ts";
import { writeNewMount } from "#core/mounts/write-mount.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import { DEFAULT_MOUNT_CONFIG } from "#core/state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import { seedTokens } from "#core/tokens/token-issuer.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { connectOnlyTo } from "./connect-only-to.ts";
import { type Rules, SimplePolicies } from "./simple-policies.ts";
import { TestCore } from "./test-core.ts";
import type { TestMount } from "./test-mount.ts";
import { TestNode } from "./test-node.ts";
import { noAudit } from "./test-thread.ts";

export interface CoreOptions {
  engines?: readonly AnyEngine[];
  /** Besides `auth/token/`. */
  mounts?: readonly TestMount[];
  policies?: Readonly<Record<string, Rules>>;
  /** HCL by name. These are stored, and the real policies decide instead of `policies`. */
  policyTexts?: Readonly<Record<string, string>>;
  /** Paths with trailing slash, those above first. Each gets the first mounts, the same `mounts` and the same `policyTexts`. */
  namespaces?: readonly string[];
  audit?: AuditLog;
  leases?: readonly TokenLeaseRevoker[];
  /** Default: mounts reach no other server. */
  egress?: () => Egress;
  /** Of the server itself. Default: it has none. */
  ownIdentity?: MountContext["ownIdentity"];
  identityToken?: MountContext["identityToken"];
}

const ROOT_TOKEN = "hvs.RootTokenOfTheTestCore00";
const TOKEN_MOUNT: TestMount = { path: "auth/token/", type: "token" };

/** The core of one request thread; `anotherThread()` gives more. */
export async function aCore(options: CoreOptions = {}): Promise<TestCore> {
  const node = await TestNode.initialised();
  const {
    engines = [],
    mounts = [],
    audit = noAudit,
    leases = [],
    egress = () => connectOnlyTo([]),
  } = options;
  const policies = new SimplePolicies(options.policies);
  const { policyTexts, ownIdentity = {}, identityToken } = options;
  const hasStoredPolicies = policyTexts !== undefined;
  const parts = { engines, policies, hasStoredPolicies, audit, leases, egress, ownIdentity, identityToken };
  const core = new TestCore(node, parts, ROOT_TOKEN);
  await initialise(core, [TOKEN_MOUNT, ...mounts], options);
  return core;
}

/** The records that `sys/init` writes, in one proposal. */
async function initialise(
  { node, thread }: TestCore,
  mounts: readonly TestMount[],
  { policyTexts = {}, namespaces = [] }: CoreOptions,
): Promise<void> {
  const { clock, disk, consensus } = node;
  const { barrier } = thread;
  const transaction = new Transaction({ store: disk.store, barrier, nowMs: clock.logTimeMs() });
  writeNamespace(transaction, { mounts, policyTexts });
  for (const path of namespaces) writeNamespace(transaction, { path, mounts, policyTexts });
  seedTokens(transaction, ROOT_TOKEN);
  const proposal = transaction.proposal(node.nextId());
  const writes = [...proposal.writes, node.keyringWrite()];
  await node.turns.during(consensus.propose({ ...proposal, writes }));
  thread.cache.refresh();
}

interface NewNamespace {
  /** Absent: the root. */
  path?: string;
  mounts: readonly TestMount[];
  policyTexts: NonNullable<CoreOptions["policyTexts"]>;
}

/** Its id is its path without slashes. */
function writeNamespace(
  transaction: Transaction,
  { path: namespacePath, mounts, policyTexts }: NewNamespace,
) {
  const id = namespacePath?.replaceAll("/", "") ?? ROOT_NAMESPACE;
  if (namespacePath !== undefined) {
    const record = { id, uuid: id, path: namespacePath, customMetadata: {} };
    transaction.write(namespaceRecord, namespaceKey(namespacePath), record);
    writeFirstMounts(transaction, id, namespacePath);
  }
  for (const { path, type, options = null, config } of mounts) {
    if (namespacePath !== undefined && path === TOKEN_MOUNT.path) continue;
    const kind = path.startsWith("auth/") ? "auth" : "secret";
    const fullConfig = { ...DEFAULT_MOUNT_CONFIG, ...config };
    writeNewMount(transaction, id, { path, type, kind, options, config: fullConfig, namespacePath });
  }
  for (const [name, text] of Object.entries(policyTexts))
    writePolicy(transaction, id, { name, text, version: 1, casRequired: false, modifiedAtMs: 0 });
}
