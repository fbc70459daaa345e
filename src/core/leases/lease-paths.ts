// sys/leases/*, and the older sys/renew, sys/revoke, …, for leases of engines and for tokens.

import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { prefixesOf, withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { warnIfPageIsFull } from "#sdk/framework/list-names.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { defaultTrue, ignored, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath, Effect } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import { requireStoredPath } from "../model/acl.ts";
import { type Lease, type LeaseSource, secondsLeft, waitForAll } from "../model/lease.ts";
import { findNamespace, mayRevokeIn, nameOf, requireInNoNamespace } from "../model/other-namespaces.ts";
import { pageOfNames } from "../model/restricted-list.ts";
import type { NamespaceRef } from "../model/services.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemEffect,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { mountKey } from "../state/mount-entry.ts";
import { MAX_NAMESPACE_DEPTH, namespaceKey } from "../state/namespace-record.ts";
import { foldLoginName, wasRevoked } from "../state/revoked-paths.ts";
import { shortDisplayName, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

const SCAN_FIELDS = {
  after: apiOnly(text("LIST: return names after this one.")),
  limit: apiOnly(integer("LIST: maximum number of keys, also for SCAN.")),
};
/** Limit per response, since each lease and its token have to be read. */
const MAX_SCANNED = 5000;

async function scanLeases(
  sources: readonly LeaseSource[],
  call: Pick<
    SystemReadCall<typeof SCAN_FIELDS>,
    "transaction" | "request" | "fields" | "subRequests" | "warn"
  >,
  prefix: string,
): Promise<Response> {
  const { transaction, request, fields } = call;
  const others = call.subRequests();
  const { after = "", limit = 0 } = fields;
  const range = { prefix, after, limit: limit > 0 ? Math.min(limit, MAX_SCANNED) : MAX_SCANNED };
  const { namespace } = request;
  const keys: string[] = [];
  const details = new ListDetails();
  const ownerOf = ({ token }: Lease): JsonObject => {
    const owner = token === undefined ? undefined : transaction.peek(tokenRecord, tokenKey(token));
    return { display_name: owner ? shortDisplayName(owner) : "", entity_id: owner?.entityId ?? "" };
  };
  const pause = timeSlices();
  for (const source of sources) {
    const names = (await source.scan?.(transaction, namespace, range)) ?? [];
    warnIfPageIsFull(call, names, { requested: limit, most: range.limit });
    for (const name of names) {
      await pause();
      const lease = source.find(transaction, namespace, prefix + name);
      if (!lease) continue;
      keys.push(name);
      const path = `sys/leases/lookup/${prefix}${name}`;
      const paths = [path, path.slice(0, path.lastIndexOf("/") + 1)];
      if (others.firstDenied((denies) => paths.find((one) => denies(one))) !== undefined) continue;
      const { issuedAtMs, expiresAtMs, renewable, revokeError } = lease;
      details.add(name, {
        ...ownerOf(lease),
        issue_time: formatRfc3339(call.transaction.wallOf(issuedAtMs)),
        expire_time: formatRfc3339(call.transaction.wallOf(expiresAtMs)),
        renewable,
        ...(revokeError !== undefined && { revoke_error: revokeError }),
      });
    }
  }
  return details.response(keys);
}

const BY_ID = {
  lease_id: text("Lease ID."),
  url_lease_id: text("Lease ID, as part of the path."),
  increment: ignored("Only for renewal"),
  sync: defaultTrue("Wait until the revocation is complete. Default: true."),
  ...SCAN_FIELDS,
};
const RENEWAL = {
  ...BY_ID,
  increment: seconds("Requested TTL, counted from now."),
  sync: ignored("Only for revocation"),
};
const BY_PREFIX = { prefix: text("Lease ID prefix."), sync: BY_ID.sync, ...SCAN_FIELDS };
const SCAN = {
  access: "sudo",
  summary: "List all leases under a prefix, with owner, issue time and expiration.",
} as const;
type IdCall = SystemWriteCall<typeof BY_ID>;
type RenewalCall = SystemWriteCall<typeof RENEWAL>;
type PrefixCall = SystemWriteCall<typeof BY_PREFIX>;
type Located = Pick<SystemReadCall, "transaction" | "request">;

/** For a revocation in the background, Vault sends no body. */
const ACCEPTED: Response = { status: 202, raw: { contentType: "application/json", body: EMPTY_BYTES } };

export function leasePaths(
  sources: readonly LeaseSource[],
  isPaused = (): boolean => false,
): AnyPath<unknown>[] {
  const handlers = new LeaseHandlers(sources, isPaused);
  const bases = ["leases/", ""];
  return [
    ...handlers.lookupPaths(),
    ...bases.flatMap((base) => handlers.idPaths(base)),
    ...bases.flatMap((base) => handlers.prefixPaths(base)),
  ];
}

interface Found {
  source: LeaseSource;
  lease: Lease;
}

class LeaseHandlers {
  readonly #sources: readonly LeaseSource[];
  readonly #isPaused: () => boolean;

  constructor(sources: readonly LeaseSource[], isPaused: () => boolean) {
    this.#isPaused = isPaused;
    this.#sources = sources;
  }

  lookupPaths(): AnyPath<unknown>[] {
    return [
      systemPath(BY_ID, {
        pattern: "leases/lookup",
        summary: "Read a lease, or list the paths that have leases.",
        operations: {
          update: systemReads((call) => this.#lookUp(call)),
          list: systemReads((call) => this.#list(call, ""), { access: "sudo" }),
          scan: systemReads((call) => scanLeases(this.#sources, call, ""), SCAN),
        },
      }),
      systemPath(BY_PREFIX, {
        pattern: "leases/lookup/:prefix*",
        access: "sudo",
        summary: "List the leases under a prefix.",
        operations: {
          list: systemReads((call) => {
            return this.#list(call, folder(call.fields.prefix));
          }),
          scan: systemReads((call) => {
            return scanLeases(this.#sources, call, folder(call.fields.prefix));
          }, SCAN),
        },
      }),
    ];
  }

  idPaths(base: string): AnyPath<unknown>[] {
    const renew = systemEffect((call: RenewalCall) => this.#renew(call));
    const revoke = systemWrites((call: IdCall) => this.#revoke(call), { freesSpace: true });
    return ["", "/:url_lease_id*"].flatMap((id) => [
      systemPath(RENEWAL, {
        pattern: `${base}renew${id}`,
        summary: "Renew a lease.",
        operations: { update: renew },
      }),
      systemPath(BY_ID, {
        pattern: `${base}revoke${id}`,
        writeEffect: "destroys",
        summary: "Revoke a lease.",
        operations: { update: revoke },
      }),
    ]);
  }

  prefixPaths(base: string): AnyPath<unknown>[] {
    const declare = (name: string, isForced: boolean): AnyPath<unknown> =>
      systemPath(BY_PREFIX, {
        pattern: `${base}${name}/:prefix*`,
        access: "sudo",
        writeEffect: "destroys",
        summary: "Revoke all leases under a prefix.",
        operations: {
          update: systemWrites((call) => this.#revokeBelow(call, isForced), { freesSpace: true }),
        },
      });
    return [declare("revoke-prefix", false), declare("revoke-force", true)];
  }

  #lookUp(call: SystemReadCall<typeof BY_ID>): Response {
    const found = this.#find(call, idOf(call)) ?? throwInvalid("invalid lease");
    const { id, issuedAtMs, expiresAtMs, lastRenewalAtMs, renewable, revokeError } = found.lease;
    return {
      data: {
        id,
        issue_time: formatRfc3339(call.transaction.wallOf(issuedAtMs)),
        expire_time: formatRfc3339(call.transaction.wallOf(expiresAtMs)),
        last_renewal: lastRenewalAtMs > 0 ? formatRfc3339(call.transaction.wallOf(lastRenewalAtMs)) : null,
        renewable,
        ttl: expiresAtMs <= call.nowMs ? 0 : secondsLeft(found.lease, call.nowMs),
        ...(revokeError !== undefined && { revoke_error: revokeError }),
      },
    };
  }

  async #list(call: SystemReadCall<typeof SCAN_FIELDS>, prefix: string): Promise<Response> {
    const names = await this.#names(call, prefix, call.fields);
    return { data: { keys: await pageOfNames([...names], call.fields) } };
  }

  async #names({ transaction, request }: Located, prefix: string, page: ListOptions): Promise<Set<string>> {
    const names = new Set<string>();
    for (const source of this.#sources) {
      for (const name of await source.list(transaction, request.namespace, prefix, page)) names.add(name);
    }
    return names;
  }

  async #renew(call: RenewalCall): Promise<Effect | Response | undefined> {
    const found = this.#find(call, idOf(call)) ?? throwInvalid("lease not found");
    call.emitEvent("lease/renew", { metadata: { lease_id: found.lease.id } });
    return found.source.renew(call, found.lease, call.fields.increment ?? 0);
  }

  /** A lease that does not exist counts as revoked. */
  async #revoke(call: IdCall): Promise<Response | undefined> {
    const { transaction, request, fields } = call;
    const id = idOf(call);
    const found = this.#find(call, id);
    if (!found) await this.#requireNoSuchLease(call, id);
    const wait = await found?.source.revoke(transaction, request.namespace, found.lease.id);
    if (found) call.emitEvent("lease/revoke", { metadata: { lease_id: found.lease.id } });
    if (this.#isQueued(fields)) return ACCEPTED;
    if (wait !== undefined) call.afterCommit(() => waitForAll([wait]));
    return undefined;
  }

  async #revokeBelow(call: PrefixCall, isForced: boolean): Promise<Response | undefined> {
    const { transaction, request, fields } = call;
    const { namespace } = request;
    const prefix = folder(fields.prefix);
    if (prefix === "") throwInvalid("prefix must be specified");
    rejectBelow(call, prefix);
    // The prefix may also be a complete lease ID, to force the revocation of a single lease.
    const one = this.#find(call, prefix.slice(0, -1));
    if (!one) {
      await this.#requireNoSuchLease(call, prefix.slice(0, -1));
      await this.#requireOwnPrefix(call, prefix);
    }
    const waits = one
      ? [await one.source.revoke(transaction, namespace, one.lease.id, { isForced })]
      : (await this.#spellingsOf(call, prefix)).flatMap((spelling) =>
          this.#sources.map((source) =>
            source.revokeBelow(transaction, namespace, { prefix: spelling, isForced }),
          ),
        );
    call.emitEvent("lease/revoke-prefix", { metadata: { prefix } });
    if (!isForced && this.#isQueued(fields)) return ACCEPTED;
    call.afterCommit(() => waitForAll(waits.filter((wait) => wait !== undefined)));
    return undefined;
  }

  /** During a pause nothing serves the queue, and the wait says so immediately. */
  #isQueued({ sync }: { readonly sync?: boolean | undefined }): boolean {
    return sync === false && !this.#isPaused();
  }

  #requireNoSuchLease(call: IdCall | PrefixCall, id: string): Promise<void> {
    return requireInNoNamespace(call, "lease", (namespace) =>
      this.#sources.some((source) => source.find(call.transaction, namespace, id)),
    );
  }

  /**
   * Rejects a prefix that was never mounted here but matches in a descendant: the caller probably omitted
   * the namespace. Mount names can be guessed, so only namespaces in which the caller may revoke count.
   */
  async #requireOwnPrefix(call: PrefixCall, prefix: string): Promise<void> {
    const { transaction, request } = call;
    const matchesMount = async (place: NamespaceRef): Promise<boolean> =>
      call.findRoute(prefix, place) !== undefined ||
      (await transaction.keys(mountKey(place.namespace, prefix), 1)).length > 0;
    if (wasRevoked(transaction, request.namespace, prefix) || (await matchesMount(request))) return;
    const other = await findNamespace(transaction, request, async (namespace, place) => {
      if (!(await matchesMount(place)) || !mayRevokeIn(call, place)) return false;
      // Batch tokens are not stored, so an auth method always counts.
      return prefix.startsWith("auth/") || (await this.#hasSecretLeases(transaction, namespace, prefix));
    });
    if (!other) return;
    // Leases outlive a disabled mount until they are revoked.
    if ((await this.#names(call, prefix, { limit: 1 })).size > 0) return;
    throwInvalid(`${prefix} is mounted in ${nameOf(other)}, not in this one: nothing was revoked`);
  }

  async #hasSecretLeases(transaction: Transaction, namespace: string, prefix: string): Promise<boolean> {
    for (const source of this.#sources) {
      const found = await source.scan?.(transaction, namespace, { prefix, after: "", limit: 1 });
      if (found && found.length > 0) return true;
    }
    return false;
  }

  /**
   * Lease IDs keep the caller's spelling of a role name that ignores case. Tokens need no search, since their
   * revocation ignores the case of login names.
   * @throws VaultError if policies deny the normalized spelling
   */
  async #spellingsOf(call: PrefixCall, prefix: string): Promise<string[]> {
    const { transaction, request } = call;
    const typed = prefix.slice(0, -1);
    const stored = storedSpelling(call, typed);
    if (stored !== typed)
      requireStoredPath(call, withoutLastSlashes(request.path).slice(0, -typed.length) + stored);
    const route = call.findRoute(typed);
    if (route?.match?.path.orLowercase) return [...new Set([prefix, `${stored}/`])];
    if (route?.mount.entry.kind !== "secret" || !route.match?.path.caseless) return [prefix];
    const parent = typed.slice(0, typed.lastIndexOf("/") + 1);
    const spellings = new Set([prefix]);
    for (const source of this.#sources) {
      for (const name of await source.list(transaction, request.namespace, parent)) {
        if (storedSpelling(call, withoutLastSlashes(parent + name)) === stored) spellings.add(parent + name);
      }
    }
    return [...spellings];
  }

  /** @throws VaultError if the ID belongs to a child namespace */
  #find(call: Located, id: string): Found | undefined {
    for (const source of this.#sources) {
      const lease = source.find(call.transaction, call.request.namespace, id);
      if (lease) return { source, lease };
    }
    rejectBelow(call, id);
    return undefined;
  }
}

function storedSpelling(call: PrefixCall, path: string): string {
  const route = call.findRoute(path);
  const relative = route?.match?.normalizedPath;
  return foldLoginName(route && relative !== undefined ? route.mount.entry.path + relative : path);
}

/** Policies have checked the path, so the ID in it overrides one in the body. */
function idOf({ fields }: SystemReadCall<Pick<typeof BY_ID, "lease_id" | "url_lease_id">>): string {
  return fields.url_lease_id || fields.lease_id || throwInvalid("lease_id must be specified");
}

/** Only the mount's namespace can find a lease. @throws VaultError if the path is in a child namespace */
function rejectBelow({ transaction, request }: Located, path: string): void {
  const { namespacePath: own = "" } = request;
  let below = "";
  for (const prefix of prefixesOf(path, MAX_NAMESPACE_DEPTH)) {
    if (!transaction.has(namespaceKey(own + prefix))) break;
    below = prefix;
  }
  if (below === "") return;
  const rest = path.slice(below.length);
  const there = withoutLastSlashes(own + below);
  throwInvalid(
    `${below} is a namespace, which has its own leases: request ${JSON.stringify(rest)} with -namespace=${there}`,
  );
}

/** With a trailing slash, since a prefix matches whole segments. */
function folder(prefix = ""): string {
  const path = withoutLastSlashes(prefix);
  return path === "" ? "" : `${path}/`;
}
