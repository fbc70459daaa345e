// Activity as a table. Identical requests share a row, which has the time of the last one.
import { Link } from "../../parts/link.tsx";
import { type Column, Table, timeColumn } from "../../parts/table.tsx";
import type { Activity } from "../../state/activity.ts";
import { fill, instantText, numberText, t } from "../../texts/texts.ts";

/** Nouns, because a denied request did not happen. */
const ACTIONS: Readonly<Record<Activity["kind"], string>> = {
  read: t.actionRead,
  write: t.actionWrite,
  delete: t.actionDelete,
  login: t.actionLogin,
  compare: t.actionCompare,
};

/** By kind and KV v2 path segment. The path column omits the segment, so the operation must name it. */
const KV_ACTIONS: Readonly<Record<string, string>> = {
  "read config": t.actionReadConfig,
  "write config": t.actionWriteConfig,
  "write delete": t.actionDelete,
  "write undelete": t.undelete,
  "write destroy": t.destroy,
  "write metadata": t.actionWriteMetadata,
  "delete metadata": t.removeForGood,
};

function actionText({ kind, path, isAboutDetails, part }: Activity): string {
  if (kind === "read" && path.endsWith("/")) return t.actionList;
  if (kind === "read" && isAboutDetails) return t.actionReadMetadata;
  return KV_ACTIONS[`${kind} ${part}`] ?? ACTIONS[kind];
}

function resultText({ errorCode, isRejected }: Activity): string {
  if (errorCode === "") return t.resultOk;
  if (errorCode === "not_found") return t.resultNotFound;
  if (errorCode === "awaits_approval") return t.resultHeld;
  if (errorCode === "mfa_required") return t.resultMfaRequired;
  return isRejected ? t.resultDenied : t.resultFailed;
}

function User({ who, entityId, hasEntity }: Activity) {
  if (who === "") return t.unknownUser;
  if (hasEntity) return <Link to={`access/identity/entity/id/${entityId}`}>{who}</Link>;
  return (
    <Link to="cluster/activity/" query={{ person: entityId || who }}>
      {who}
    </Link>
  );
}

const COLUMNS: readonly Column<Activity>[] = [
  timeColumn(
    t.columnTime,
    ({ time }) => time,
    ({ time }) => <time>{instantText(time)}</time>,
  ),
  { title: t.columnUser, value: ({ who }) => who, cell: User },
  { title: t.columnAction, value: actionText },
  {
    title: t.path,
    value: ({ namespace, path }) => namespace + path,
    cell: ({ namespace, path, to }) => (
      <span class="code">{to === undefined ? namespace + path : <Link to={to}>{path}</Link>}</span>
    ),
    isLong: true,
  },
  {
    title: t.result,
    value: resultText,
    cell: (one) => (
      <span class={one.errorCode && `tag ${one.isRejected ? "bad" : ""}`}>{resultText(one)}</span>
    ),
  },
  {
    title: t.columnCount,
    value: ({ count }) => count,
    cell: ({ count, firstTime }) => (
      <span title={fill(t.firstAt, { time: instantText(firstTime) })}>{numberText(count)}</span>
    ),
  },
  { title: t.columnAddress, value: ({ address }) => address },
];

export function ActivityTable({ label, events }: { label: string; events: readonly Activity[] }) {
  return <Table label={label} items={events} columns={COLUMNS} />;
}
