// An overview of everything that expires or needs rotation, since an expired certificate or password can stop
// a service.

import { useMemo, useState } from "preact/hooks";
import { Head } from "../../parts/crumbs.tsx";
import { Link } from "../../parts/link.tsx";
import { ListGroup, type NamedItem } from "../../parts/name-list.tsx";
import { Failure, LoadingOrFailure, Waiting } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import { type Column, Table, timeColumn } from "../../parts/table.tsx";
import { useKept } from "../../state/screen-memory.ts";
import { type Loaded, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, numberText, t, whenText } from "../../texts/texts.ts";
import { UnusedTokens } from "../access/tokens.tsx";
import { displayName, listIdentities } from "../identity/names.ts";
import {
  type DatedSecrets,
  datedSecrets,
  type ExpiringItem,
  expiringCertificates,
  hasExpired,
  type KeptCredential,
  keptCredentials,
  type OldSecret,
  type RotatedKind,
} from "./expiring-items.ts";

const DAY_MS = 86_400_000;
const SOON_MS = 7 * DAY_MS;
/** A common maximum age for passwords. */
const OLD_MS = 90 * DAY_MS;
/** Scheduled rotations start a little after they are due. */
const LATE_MS = 3_600_000;

export function Expiring() {
  const kept = useLoaded(keptCredentials, []);
  const [found, setFound] = useState<DatedSecrets>({ items: [], old: [], checked: 0 });
  const secrets = useLoaded((signal) => datedSecrets(signal, setFound), []);
  return (
    <>
      <Head title={t.ending} above={[[t.cluster, "cluster/"]]} text={t.endingHint} />
      <ExpiringTables found={found} secrets={secrets} />
      {kept.value?.length !== 0 && (
        <Group title={t.keptFor}>
          {kept.value ? (
            <Table label={t.keptFor} items={kept.value} columns={KEPT_COLUMNS} most={MAX_OLD} />
          ) : (
            <LoadingOrFailure error={kept.error} />
          )}
        </Group>
      )}
      {secrets.value && (
        <Group title={t.oldSecrets}>
          {found.old.length === 0 ? (
            <p class="muted">{t.noOldSecrets}</p>
          ) : (
            <Table
              label={t.oldSecrets}
              items={found.old.toSorted((a, b) => a.changed.localeCompare(b.changed))}
              columns={OLD_COLUMNS}
              most={MAX_OLD}
            />
          )}
        </Group>
      )}
      <UnusedTokens />
      <AbsentUsers />
    </>
  );
}

const ABSENT_MS = 90 * DAY_MS;

/** Links to each inactive user's screen, where it can be disabled or deleted. */
function AbsentUsers() {
  const { value } = useLoaded(() => listIdentities("entity"), []);
  // The user may lack permission to list them.
  if (!value) return null;
  const absent = value
    .filter(({ lastLogin }) => Date.now() - Date.parse(lastLogin) > ABSENT_MS)
    .sort((a, b) => a.lastLogin.localeCompare(b.lastLogin))
    .map((one): NamedItem => {
      const tag = { text: fill(t.lastLogin, { time: agoText(one.lastLogin) }), kind: "plain" } as const;
      return { name: displayName(one), to: `access/identity/entity/id/${one.id}`, tag };
    });
  return (
    <ListGroup title={t.absentPeople} items={absent} icon="user" empty={t.noAbsentPeople} most={MAX_OLD} />
  );
}

/** Keeps the sections below within reach. */
const MAX_OLD = 20;

const CHANGED_COLUMN = timeColumn<{ changed: string }>(
  t.columnChanged,
  ({ changed }) => changed,
  ({ changed }) => agoText(changed),
);

function linkColumn<T>(title: string, name: (item: T) => string, to: (item: T) => string): Column<T> {
  const cell = (item: T) => (
    <Link to={to(item)} class="code">
      {name(item)}
    </Link>
  );
  return { title, value: name, cell, isLong: true };
}

export const OLD_COLUMNS: readonly Column<OldSecret>[] = [
  linkColumn(
    t.path,
    ({ path }) => path,
    ({ path }) => `secrets/${path}`,
  ),
  CHANGED_COLUMN,
];

interface ExpiringListProps {
  found: DatedSecrets;
  secrets: Loaded<unknown>;
}

/** Shows what was found so far, since there can be very many secrets. */
function ExpiringTables({ found: { items, checked }, secrets }: ExpiringListProps) {
  const certificates = useLoaded(expiringCertificates, []);
  const [typed, setTyped] = useKept("filter", "");
  const all = useMemo(
    () => [...(certificates.value ?? []), ...items].sort((a, b) => Date.parse(a.ends) - Date.parse(b.ends)),
    [certificates.value, items],
  );
  const shown = all.filter(({ name, owner }) =>
    `${name} ${owner}`.toLowerCase().includes(typed.toLowerCase()),
  );
  const isWhole = certificates.value !== undefined && secrets.value !== undefined;
  const error = certificates.error ?? secrets.error;
  return (
    <>
      {all.length > MAX_OLD && (
        <input
          type="search"
          aria-label={t.filter}
          placeholder={fill(t.filterOf, { count: numberText(all.length) })}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      )}
      <ExpiringTable title={t.overdueTitle} items={shown.filter(hasExpired)} most={MAX_OLD} />
      <ExpiringTable title={t.upcoming} items={shown.filter((one) => !hasExpired(one))} most={MAX_OLD} />
      {isWhole && shown.length === 0 && <p class="empty">{typed ? t.nothingFiltered : t.noneEndsSoon}</p>}
      <p class="hint">{t.secretDateHint}</p>
      <Failure error={error} />
      {!isWhole && checked === 0 && error === undefined && <Waiting />}
      {!secrets.value && checked > 0 && (
        <p class="hint" role="status">
          {fill(t.secretsChecked, { count: numberText(checked) })}
        </p>
      )}
    </>
  );
}

function Deadline({ ends }: Pick<ExpiringItem, "ends">) {
  const left = Date.parse(ends) - Date.now();
  return (
    <time class={`tag ${left < 0 ? "bad" : left < SOON_MS ? "soon" : ""}`} dateTime={ends}>
      {whenText(ends)}
    </time>
  );
}

const EXPIRING_COLUMNS: readonly Column<ExpiringItem>[] = [
  linkColumn(
    t.name,
    ({ name }) => name,
    ({ to }) => to,
  ),
  { title: t.type, value: ({ kind }) => (kind === "secret" ? t.typeSecret : t.certificateFile) },
  { title: t.columnOwnerOrRole, value: ({ owner }) => owner },
  timeColumn(t.columnExpires, ({ ends }) => ends, Deadline),
];

/** Shows nothing without items. */
export function ExpiringTable({
  title,
  ...rows
}: {
  title: string;
  items: readonly ExpiringItem[];
  most: number;
}) {
  if (rows.items.length === 0) return null;
  return (
    <Group title={title}>
      <Table label={title} columns={EXPIRING_COLUMNS} {...rows} />
    </Group>
  );
}

const ABOUT = {
  login: t.rootCredential,
  account: t.staticCredential,
  barrier: t.rotatedBarrier,
  unseal: t.rotatedUnseal,
  recovery: t.rotatedRecovery,
  key: t.rotatedKey,
  token: t.rotatedToken,
} as const satisfies Record<RotatedKind, string>;

/** Whether an operator should rotate it, or check why rotation fails. */
export function isOverdue({ changed, next, isRejected }: KeptCredential): boolean {
  // An unreachable server rejects nothing: the rotation only stays due.
  return isRejected || Date.now() - Date.parse(next || changed) > (next ? LATE_MS : OLD_MS);
}

function NextRotation(one: KeptCredential) {
  const text = one.next === "" ? t.changesNever : whenText(one.next);
  return <span class={isOverdue(one) ? "tag bad" : ""}>{one.isRejected ? t.changeRefused : text}</span>;
}

const KEPT_COLUMNS: readonly Column<KeptCredential>[] = [
  linkColumn(
    t.name,
    ({ name, kind }) => name || ABOUT[kind],
    ({ to }) => to,
  ),
  {
    title: t.type,
    value: ({ kind }) => ABOUT[kind],
    cell: ({ kind, renew }) => (
      <>
        {ABOUT[kind]}
        <code class="below">{renew}</code>
      </>
    ),
    isLong: true,
  },
  CHANGED_COLUMN,
  timeColumn(t.columnNextRotation, ({ next }) => next, NextRotation),
];
