// sys/internal/ui/activity: who did what in the cluster, from the audit logs of its nodes.
import { parseDurationMs } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { idsFrom, namespaceCreatedAtMs, namespacesDownTo } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import type { ActivityPlace } from "./activity-place.ts";
import { ACTIVITY_KINDS, type ActivityKind, type ActivityQuery } from "./activity-query.ts";
import { type GapReason, type LogFindings, mergeFindings, type RepeatedEvent } from "./found-events.ts";
import type { AccessPaths } from "./permission-paths.ts";

export interface NodeFindings extends LogFindings {
  readonly node: string;
}

export interface ActivityPathOptions {
  /** Queries all nodes. Never rejects. */
  search(query: ActivityQuery): Promise<readonly NodeFindings[]>;
  /** The API paths of one item, such as `kv/data/a` and `kv/metadata/a` for `kv/a`. */
  placeOf(request: Request, path: string): ActivityPlace;
  /** The entity IDs of the users who are shown by this name. @param namespace an ID */
  entitiesNamed(transaction: Transaction, namespace: string, name: string): Promise<readonly string[]>;
  nameOfEntity(transaction: Transaction, namespacePath: string, id: string): string | undefined;
  /** @param namespace an ID */
  hasEntity(transaction: Transaction, namespace: string, id: string): boolean;
  rightsPaths(): AccessPaths;
  wallMs(): number;
}

const KINDS = Object.keys(ACTIVITY_KINDS) as ActivityKind[];

const FIELDS = {
  path: text("Filter by path or path prefix."),
  person: text("Filter by caller: entity name or ID, display name, AppRole name or token accessor."),
  kind: textList(`Filter by kind: ${KINDS.join(", ")}.`),
  since: text("Start time: a date, or a duration such as 24h. Default: the start of the logs."),
  before: text("End time, such as `next` of the previous response. Default: now."),
  limit: integer("Maximum number of distinct events. Default: 100, at most 1,000."),
};
type Call = SystemReadCall<typeof FIELDS>;

const DEFAULT_LIMIT = 100;
const MAX_LIMIT = 1000;

export function activityPath(options: ActivityPathOptions): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "internal/ui/activity",
    // Policies that grant read on all of `sys/internal/ui/` were not meant to expose the audit log.
    access: "sudo",
    summary: "Search the audit logs of all nodes.",
    operations: { read: systemReads((call) => readActivity(options, call)) },
  });
}

async function readActivity(options: ActivityPathOptions, call: Call): Promise<Response> {
  const query = { ...(await queryOf(options, call)), tenancy: await tenancyOf(call) };
  const found = await options.search(query);
  const { events, completeFromMs } = mergeFindings(found, query.limit);
  const isOver = completeFromMs === undefined || completeFromMs <= query.sinceMs;
  return {
    data: {
      events: events.map((one) => shownEvent(options, call, one)),
      ...(!isOver && { next: formatRfc3339(completeFromMs) }),
      nodes: found.map(({ node, beginsMs }) => ({
        name: node,
        log_begins: beginsMs === undefined ? null : formatRfc3339(beginsMs),
      })),
      gaps: found.flatMap(({ node, gaps }) =>
        gaps.map(({ reason, file = "", timeMs }) => ({
          node,
          // File paths are hidden from tenants.
          file: query.namespacePath === "" ? file : "",
          reason,
          advice: timeMs === undefined ? ADVICE[reason] : `${formatRfc3339(timeMs)}: ${ADVICE[reason]}`,
        })),
      ),
    },
  };
}

async function tenancyOf({ transaction, request }: Call): Promise<ActivityQuery["tenancy"]> {
  if (!request.namespacePath) return undefined;
  const ids = await Array.fromAsync(idsFrom(transaction, request));
  return {
    ids: Object.fromEntries(ids.map((id) => [id, true])),
    createdAtMs: namespaceCreatedAtMs(transaction, request),
  };
}

async function queryOf(options: ActivityPathOptions, call: Call): Promise<ActivityQuery> {
  const { placeOf, rightsPaths, wallMs } = options;
  // A path with a leading slash would match nothing, as if nobody had used it.
  const path = (call.fields.path ?? "").replace(/^\/+/, "");
  const { person = "", kind = [], since = "", before = "", limit = 0 } = call.fields;
  const { request, transaction } = call;
  const { namespacePath = "" } = request;
  const unknown = kind.find((one) => !Object.hasOwn(ACTIVITY_KINDS, one));
  if (unknown !== undefined) throwInvalid(`kind must be one of ${KINDS.join(", ")}`);
  // Events name an AppRole "ci (approle)", and the web UI names an entity "ann @ userpass" or
  // "ci @ approle (entity_1a2b)".
  const user =
    / @ [^ ]+ \((entity_[\da-f]+)\)$/.exec(person)?.[1] ??
    person.replace(/(?<=.) (\(approle\)|@ [^ ]+)$/, "");
  const names = [...new Set([person, user])].filter((name) => name !== "");
  // Callers may belong to an ancestor namespace.
  const ancestry = namespacesDownTo(transaction, namespacePath).map(({ namespace }) => namespace);
  const people = [user, ...(await entitiesIn(options, call, ancestry, names))];
  const below = await entitiesIn(options, call, idsFrom(transaction, request), names);
  return {
    namespacePath,
    place: path === "" ? undefined : placeOf(request, path),
    people: people.filter((one) => one !== ""),
    entityIds: Object.fromEntries(below.map((id) => [id, true])),
    kinds: kind as readonly ActivityKind[],
    rightsPaths: kind.includes("rights") ? rightsPaths() : undefined,
    sinceMs: since === "" ? 0 : timeOf("since", since, wallMs()),
    beforeMs: before === "" ? wallMs() + 1 : timeOf("before", before, wallMs()),
    limit: limit > 0 ? Math.min(limit, MAX_LIMIT) : DEFAULT_LIMIT,
  };
}

async function entitiesIn(
  { entitiesNamed }: ActivityPathOptions,
  { transaction }: Call,
  namespaces: Iterable<string> | AsyncIterable<string>,
  names: readonly string[],
): Promise<readonly string[]> {
  if (names.length === 0) return [];
  const pause = timeSlices();
  const ids: string[] = [];
  for await (const namespace of namespaces) {
    await pause();
    for (const name of names) ids.push(...(await entitiesNamed(transaction, namespace, name)));
  }
  return ids;
}

function timeOf(name: string, given: string, nowMs: number): number {
  const timeMs = parseRfc3339(/^\d{4}-\d\d-\d\d$/.test(given) ? `${given}T00:00:00Z` : given);
  if (timeMs !== undefined) return timeMs;
  const ago = parseDurationMs(given);
  return typeof ago === "number"
    ? nowMs - ago
    : throwInvalid(`${name} must be a time or a duration such as 24h`);
}

function shownEvent(
  { nameOfEntity, hasEntity }: ActivityPathOptions,
  { transaction, request }: Call,
  { event, times }: RepeatedEvent,
): JsonObject {
  const { deed, path, namespacePath, mountType, displayName, entityId, remoteAddress, errorCode } = event;
  const name = entityId === "" ? undefined : nameOfEntity(transaction, namespacePath, entityId);
  return {
    time: formatRfc3339(times[0] ?? 0),
    first_time: formatRfc3339(times.at(-1) ?? 0),
    count: times.length,
    kind: deed,
    path,
    ...(event.isTruncated && { truncated: true }),
    ...(namespacePath !== (request.namespacePath ?? "") && { namespace_path: namespacePath }),
    mount_type: mountType,
    name: name ?? displayName,
    entity_id: entityId,
    ...(entityId !== "" && !hasEntity(transaction, request.namespace, entityId) && { entity_missing: true }),
    remote_address: remoteAddress,
    error_code: errorCode,
  };
}

const ADVICE: Readonly<Record<GapReason, string>> = {
  no_device: "no audit device is enabled: enable a file audit device",
  no_file: "the node has no file audit device: search your log collector, or enable a file device",
  unreadable: "the file cannot be read: check that it exists and that the server may read it",
  unknown_format:
    "only plain and gzip files with a rotation suffix such as .1 are searched: decompress or rename it, or use other tools",
  too_large:
    "the archive was not searched completely in time: use zgrep, or restore its modification time if you copied it",
  entry_too_large: "an entry exceeds 16 MiB and was skipped: read it in the log file",
  damaged: "the archive is damaged: restore it from a backup",
  unreachable: "the node did not respond: retry when it is reachable",
  sealed: "the node is sealed: unseal it and retry",
  busy: "the node is busy with other searches: retry shortly",
};
