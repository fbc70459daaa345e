// Bugs above Raft that the simulation of the whole cluster must find. The first three undo security fixes.
import type { Patch, PlantedBug } from "#test/mutants/planted-bug.ts";

export interface ClusterBug extends PlantedBug {
  /** The stories that show it. A search runs only these, which is faster. Default: all. */
  readonly needs?: readonly string[];
}

function patch(file: string, find: string, replace: string): Patch {
  return { file: `src/${file}.ts`, find, replace };
}

/** For a bug that only the final checks show: each plan has this story. */
const ANY_STORY = ["key-rotation"];
/** Of the bugs that few whole plans show. */
const NEEDS: Readonly<Record<string, readonly string[]>> = {
  "CSN-29": ["outage", "expiration"],
  "CSN-46": ["abandoned-rekey"],
  "forwarded write repeated": ["unanswered-write"],
  "unknown outcome reported as not executed": ["unanswered-write"],
  "outage not counted": ["outage", "expiration"],
  "one clock decides": ["clock-step", "expiration"],
  "audit failure ignored": ["full-audit-disk", "expiration"],
  "crashing work resumed": ["crashing-work"],
  "health ignores links": ANY_STORY,
  "health ignores disks": ANY_STORY,
  "health accepts two voters": ANY_STORY,
  "health restarts a needed node": ANY_STORY,
  "rollback unnoticed": ["backend-rollback", "counted-writes"],
};

function bug(name: string, story: string, ...patches: Patch[]): ClusterBug {
  return { name, story, patches, needs: NEEDS[name] ?? [] };
}

const FORWARDING = "apps/server/request/forwarding/forwarder";

export const CLUSTER_BUGS: readonly ClusterBug[] = [
  bug(
    "CSN-29",
    "after an outage, a standby serves reads to tokens that have expired meanwhile",
    patch("storage/replicated/replicated-node", "this.isWhole && this.clock.isWarm &&", "this.isWhole &&"),
    patch(
      "storage/shared/log-time",
      'status.get("logTimeWarm") === 1 ||',
      'status.get("leaderHeardAtMs") > 0 ||',
    ),
  ),
  bug(
    "CSN-46",
    "an abandoned rekey replaces newer keys when its node leads again",
    patch("core/sealing/quorum/mandate", "get holds(): boolean {", "get holds(): boolean { return true;"),
    patch("core/sealing/quorum/mandate", "return { ...proposal,", "return proposal ?? { ...proposal,"),
  ),
  bug(
    "CSN-47",
    "a queued signature is made after its token was revoked",
    patch("lib/queues/handler-queue", "caller.authority?.authorizeAfterWait();", ""),
  ),
  bug(
    "standby reads unconfirmed",
    "a standby reads its own state without asking the leader",
    patch("apps/server/request/forwarding/standby-reads", "if (await consensus.followerGate())", "if (true)"),
  ),
  bug(
    "standby reads share a confirmation",
    "a read joins a query that was sent before it began",
    patch(
      "apps/server/request/forwarding/standby-reads",
      "await consensus.followerGate()",
      "await (this.gate ??= Promise.resolve(consensus.followerGate()).finally(() => delete this.gate))",
    ),
  ),
  bug(
    "commit ignores policies",
    "a write commits after its policy was removed",
    patch("core/policies/policies", "this.#authPreconditions = set.authPreconditions;", ""),
  ),
  bug(
    "rotations overwrite each other",
    "their commits do not require the keyring to be unchanged",
    patch("core/sealing/rotation", "transaction.readOnce(", "transaction.peek("),
  ),
  bug(
    "auto-unseal tries once",
    "a node that starts without its peer stays sealed",
    patch(
      "core/sealing/seal-manager",
      "this.#unsealing = undefined;",
      "if (!this.isSealed) this.#unsealing = undefined;",
    ),
  ),
  bug(
    "leader reads unconfirmed",
    "a deposed leader serves reads",
    patch(
      "core/pipeline/proof-of-leadership",
      "readGate: () => consensus.readGate()",
      "readGate: () => status.isOpenLeader",
    ),
  ),
  bug(
    "cached token outlives revocation",
    "a thread keeps the records of tokens that have changed",
    patch(
      "core/state/state-cache",
      "if (this.#drop(key)) this.tally.drops++;",
      "if (!key.startsWith(TOKENS)) this.#drop(key);",
    ),
  ),
  bug(
    "cached ACL outlives policy",
    "a changed policy does not reach the compiled ACLs",
    patch(
      "core/state/state-cache",
      "if (key.startsWith(area)) changed(key);",
      'if (key.startsWith(area) && area !== "policy/") changed(key);',
    ),
  ),
  bug(
    "cache outlives restore",
    "a thread keeps its cache when the whole state is replaced",
    patch("core/state/state-cache", "if (isComplete && generation === this.#generation) return;", "return;"),
  ),
  bug(
    "reads are not checked at commit",
    "concurrent requests overwrite each other",
    patch(
      "core/state/transaction",
      "checks.push({ key, version });",
      'if (!key.startsWith("logical/")) checks.push({ key, version });',
    ),
  ),
  bug(
    "batch token outlives parent",
    "a batch token works after its parent was revoked",
    patch("core/tokens/token-identifier", "if (!entry.parent) return identified;", "return identified;"),
  ),
  bug(
    "token use not counted",
    "a token with several uses never runs out",
    patch("core/tokens/token-uses", "usesLeft: entry.usesLeft - 1", "usesLeft: entry.usesLeft"),
  ),
  bug(
    "secret ID use not counted",
    "a single-use secret ID logs in twice",
    patch("auth/approle/approle-engine", "spendUse(call, found, call.nowMs);", ""),
  ),
  bug(
    "tokens outlive auth method",
    "disabling an auth method leaves its tokens valid",
    patch("apps/server/request/assemble", "dependents: [tokens.mountLogins],", "dependents: [],"),
    patch("core/tokens/token-lineage", "token.expiresAtMs > 0 &&", "false &&"),
  ),
  bug(
    "expired tokens stay",
    "no leader task revokes expired tokens",
    patch(
      "core/tokens/expired-tokens",
      "(isExpired(entry, nowMs) || entry.isLastUse === true)",
      "entry.isLastUse === true",
    ),
  ),
  bug(
    "forwarded write repeated",
    "a standby resends a write whose outcome it does not know",
    patch(
      FORWARDING,
      "return isUnexecuted(error) || (",
      "return error instanceof ForwardError || isUnexecuted(error) || (",
    ),
  ),
  bug(
    "unknown outcome reported as not executed",
    "a client is told that a write had no effect although it may have one",
    patch(FORWARDING, 'new VaultError("outcome_unknown", `write', 'new VaultError("not_executed", `write'),
  ),
  bug(
    "outage not counted",
    "tokens outlive their TTL by the time that the cluster was down",
    patch(
      "storage/replicated/log-clock",
      "reconciled(before, walls, 0)",
      "{ ...before, offset: { ...before.offset, ms: before.logTimeMs - walls.earliestMs } }",
    ),
  ),
  bug(
    "one clock decides",
    "a single wrong clock makes tokens expire early",
    patch(
      "storage/replicated/wall-clocks",
      "const quorum = Math.floor(members / 2) + 1;",
      "const quorum = 1;",
    ),
  ),
  bug(
    "response not audited",
    "only the request has an audit entry",
    patch(
      "core/pipeline/audit-trail",
      "await this.#audit.response(this.#subject, { response: result });",
      "",
    ),
  ),
  bug(
    "unwrapping not audited",
    "an unwrapped response has no audit entry",
    patch(
      "core/audit/audit-broker",
      'return this.#record("response",',
      'if (!subject.request.path.endsWith("/unwrap")) return this.#record("response",',
    ),
  ),
  bug(
    "decryption not audited",
    "a response with a plaintext has no audit entry",
    patch(
      "core/pipeline/pipeline",
      "if (trail) await trail.respond(result);",
      "if (trail && !result.response?.data?.plaintext) await trail.respond(result);",
    ),
  ),
  bug(
    "plaintext in the audit log",
    "what transit encrypts is not hashed",
    patch(
      "core/audit/entry/data-text",
      "valueText(parameter, rules, ",
      'valueText(parameter, rules, name === "plaintext" || ',
    ),
  ),
  bug(
    "audit failure ignored",
    "a request is served although no device has recorded it",
    patch(
      "core/audit/audit-broker",
      "return this.#append(kind, subject, outcome);",
      "return orElse(() => this.#append(kind, subject, outcome), () => {});",
    ),
  ),
  bug(
    "wrapping outlives TTL",
    "a wrapped response never expires",
    patch(
      "core/wrapping/response-wrapping",
      "issue(transaction, wrapping)",
      "issue(transaction, { ...wrapping, ttlSeconds: 86400 })",
    ),
  ),
  bug(
    "expired leases stay",
    "no leader task revokes the expired leases of secrets",
    patch("apps/server/request/leader-tasks", "[tokens.expiry, leases,", "[tokens.expiry,"),
  ),
  bug(
    "token in the log",
    "a rejected token is written to the server's log",
    patch(
      "core/tokens/token-identifier",
      'if (!known) throw invalidToken("unknown token");',
      'if (!known) { process.stderr.write(new TextDecoder().decode(id)); throw invalidToken("unknown token"); }',
    ),
  ),
  bug(
    "crash not reported",
    "a request that has crashed its leader is resent to the next one",
    patch("apps/server/request/forwarding/serve-for-member", "links.crashes.add(member);", ""),
  ),
  bug(
    "crashing work resumed",
    "each new leader resumes the work that ended the last one",
    patch("core/jobs/crash-guard", "if (report) this.#count(report);", ""),
  ),
  bug(
    "health ignores links",
    "health accepts standbys that cannot reach each other",
    patch(
      "apps/server/request/conditions/cluster-observer",
      "withoutRaft: namesOf(withoutRaft)",
      "withoutRaft: []",
    ),
    patch(
      "apps/server/request/conditions/cluster-observer",
      "withoutForwarding: namesOf(withoutForwarding)",
      "withoutForwarding: []",
    ),
  ),
  bug(
    "health ignores disks",
    "health misses a hung disk",
    patch("core/verification/conditions/node-rules", "...ofWrites(facts),", ""),
  ),
  bug(
    "health accepts two voters",
    "health reports nothing after a member was removed",
    patch("core/verification/conditions/member-rules", "...ofNeededNodes(cluster),", ""),
  ),
  bug(
    "health restarts a needed node",
    "a remedy advises a restart whatever the cluster's state",
    patch("core/verification/conditions/remedies", "if (obstacle) return", "if (false) return"),
  ),
  bug(
    "rekey without effect",
    "a rekey is acknowledged, but the old keys stay in force",
    patch(
      "core/sealing/root-key-change",
      "let outcome = await dependencies.commit(proposal);",
      'let outcome = "committed";',
    ),
  ),
  bug(
    "renewal ignores the maximum",
    "each renewal restarts a token's maximum TTL",
    patch("core/tokens/token-renewal", "issuedAtMs: entry.createdAtMs,", "issuedAtMs: call.nowMs,"),
  ),
  bug(
    "renewal not stored",
    "a token ends earlier than its renewal said",
    patch("core/tokens/token-renewal", "this.#options.records.change(call.transaction, entry, renewed);", ""),
  ),
  bug(
    "standby ignores use limits",
    "a standby's reads consume no use",
    patch("core/pipeline/pipeline", "if (principal && principal.entry.usesLeft !== 0) return undefined;", ""),
  ),
  bug(
    "undelete without effect",
    "a deleted version stays deleted",
    patch("engines/kv/v2/deletion", "{ ...info, deletionMs: nextDeletionMs }", "info"),
  ),
  bug(
    "rotation without effect",
    "new records use the old key",
    patch("core/sealing/rotation-paths", "void rotateAtWill(call.transaction)", "undefined"),
  ),
  bug(
    "step-down without effect",
    "the leader acknowledges it, and stays",
    patch("apps/server/main/running-server", "this.cluster.membership.stepDown(to)", "Promise.resolve()"),
    patch("cluster/membership/membership-operations", '.get("votersBeside") === 0', ""),
  ),
  bug(
    "tasks resume only once",
    "a node that leads for the second time runs no background work",
    patch("core/state/leader-task", "this.#current = undefined;", ""),
  ),
  bug(
    "forwarding drops the wrap TTL",
    "a client of a standby gets the secret unwrapped",
    patch("cluster/forwarding/wire/forwarded-request", "request.wrapTtlSeconds ?? 0", "0"),
  ),
  bug(
    "restore keeps later data",
    "records that the snapshot lacks stay",
    patch("backup/snapshot-service", '(needs, "replaced")', '(needs, "kept")'),
  ),
  bug(
    "mount data stays",
    "a disabled mount's records are never deleted",
    patch("core/mounts/mount-removal", "deleteSome(transaction, keys.slice(0, BATCH)) &&", ""),
  ),
  bug(
    "rollback unnoticed",
    "a leader appends to a backend that has lost its last entries",
    patch("storage/shared-log/confirmed-writes", "create(key, value, after)", "create(key, value)"),
  ),
  bug(
    "lease never ends",
    "a leader that has lost the backend's lease serves reads",
    patch("apps/server/links/proposal-channel", "systemClock.monotonicMs() < leaseEndMs", "true"),
  ),
  bug(
    "use consumed twice",
    "the next leader charges a resent request again",
    patch(FORWARDING, "{ ...request, consumedUse: interruption.use }", "request"),
  ),
];
