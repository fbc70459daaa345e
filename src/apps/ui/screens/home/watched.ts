// The operator's summary: pending requests, problems, and the state of snapshots. Each part is read
// only with permission.
import { send } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, textOf } from "../../api/json.ts";
import { orEmpty } from "../../api/read.ts";
import type { NamedItem } from "../../parts/name-list.tsx";
import { isAllowed } from "../../state/capabilities.ts";
import { knownMounts } from "../../state/mounts.ts";
import { fill, t } from "../../texts/texts.ts";
import { ALL_REQUESTS, waitingRequests } from "../access/access-request.ts";
import { isOverdue } from "../cluster/expiring.tsx";
import { keptCredentials } from "../cluster/expiring-items.ts";
import { AUTO, schedules } from "../cluster/snapshots.tsx";
import { requestText } from "../mounts/broker.tsx";

/** `undefined`: unknown, or not visible to this user. */
export interface Watched {
  /** The findings of the last integrity check that are also live conditions. */
  readonly checkedConditions: readonly NamedItem[];
  readonly attention: readonly NamedItem[];
  /** Access requests and broker approvals that await this user. */
  readonly waiting: number | undefined;
  readonly overdueCredentials: number | undefined;
  /** Time of the newest scheduled snapshot; empty if there is none. */
  readonly snapshot: string | undefined;
}

/** Never rejects: a part that cannot be read is left out. */
export async function readWatched(): Promise<Watched> {
  const [isApprover, requests = [], approvals = [], findings = [], count, snapshot] = await Promise.all([
    isAllowed(`${ALL_REQUESTS}/`, ["write"]),
    orNothing(waitingRequests()),
    orNothing(waitingApprovals()),
    orNothing(findingsOfNodes()),
    orNothing(countOverdueCredentials()),
    orNothing(newestSnapshot()),
  ]);
  const pending = [...requests, ...approvals];
  const more = fill(t.overdue, { count: count ?? 0 });
  const old = count ? [{ name: t.ending, more, to: "cluster/ending/", icon: "certificate" } as const] : [];
  const others = findings.filter(({ condition }) => !condition);
  return {
    checkedConditions: findings.filter(({ condition }) => condition).flatMap(itemOfFinding),
    attention: [...others.flatMap(itemOfFinding), ...pending, ...old],
    waiting: isApprover || pending.length > 0 ? pending.length : undefined,
    overdueCredentials: count,
    snapshot,
  };
}

function orNothing<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch(() => undefined);
}

async function waitingApprovals(): Promise<readonly NamedItem[]> {
  const brokers = (await knownMounts()).filter(({ type }) => type === "broker");
  const found = brokers.map(async ({ path }): Promise<readonly NamedItem[]> => {
    const list = `${path}approvals`;
    if (!(await isAllowed(list, ["list"]))) return [];
    const data = await orEmpty(send({ method: "LIST", path: list, isQuiet: true }));
    return Object.entries(objectOf(data.key_info)).flatMap(([id, given]) => {
      const info = objectOf(given);
      const tag = { text: t.waits, kind: "bad" } as const;
      const item = { name: requestText(info), more: textOf(info.display_name), tag, icon: "people" } as const;
      return info.decision === "" ? [{ ...item, to: `secrets/${list}/${id}` }] : [];
    });
  });
  return (await Promise.all(found)).flat();
}

/** The nodes check themselves every day. */
async function findingsOfNodes(): Promise<readonly JsonObject[]> {
  const path = "sys/verification";
  if (!(await isAllowed(path, ["read"]))) return [];
  return listOf((await orEmpty(send({ method: "GET", path, isQuiet: true }))).findings).map(objectOf);
}

function itemOfFinding({ status, concerns, message, advice }: JsonObject): readonly NamedItem[] {
  if (status !== "fail" && status !== "warn") return [];
  const tag = status === "fail" ? ({ text: t.fault, kind: "bad" } as const) : undefined;
  const more = `${textOf(message)}. ${textOf(advice)}`;
  return [{ name: textOf(concerns), more, tag, to: "cluster/", icon: "cluster" }];
}

async function countOverdueCredentials(): Promise<number | undefined> {
  if (!(await isAllowed("sys/internal/ui/credentials", ["read"]))) return undefined;
  return (await keptCredentials()).filter(isOverdue).length;
}

export async function newestSnapshot(): Promise<string | undefined> {
  if (!(await isAllowed(`${AUTO}/config/daily`, ["read", "sudo"]))) return undefined;
  const ends = (await schedules()).map(({ newest }) => newest).sort();
  return ends.at(-1) ?? "";
}
