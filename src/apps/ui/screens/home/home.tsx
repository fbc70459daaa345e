// The home screen, ordered by urgency. Empty sections are hidden, and only the cluster's health is
// polled: the rest is loaded again when that changes.

import { useEffect, useRef } from "preact/hooks";
import { Card } from "../../parts/cards.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Link } from "../../parts/link.tsx";
import { ListGroup } from "../../parts/name-list.tsx";
import { NamespaceLinks } from "../../parts/namespace-choice.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import { Table } from "../../parts/table.tsx";
import { ACTIVITY, type ActivityPage, readActivity, SEES_ACTIVITY } from "../../state/activity.ts";
import { bookmarks, loadBookmarks } from "../../state/bookmarks.ts";
import { isAllowed } from "../../state/capabilities.ts";
import { knownMounts, loadMounts, mounts } from "../../state/mounts.ts";
import { namespace } from "../../state/namespace.ts";
import { useStore } from "../../state/store.ts";
import { useCurrentTimes } from "../../state/use-every.ts";
import { refreshScreen, useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { CurrentRequests } from "../access/access-requests.tsx";
import { ActivityTable } from "../activity/activity-table.tsx";
import { Incidents, SetupAdvice } from "../cluster/conditions.tsx";
import { ExpiringTable, OLD_COLUMNS } from "../cluster/expiring.tsx";
import { hasExpired } from "../cluster/expiring-items.ts";
import { Health } from "../cluster/health.tsx";
import { useCluster } from "../cluster/watch-cluster.ts";
import { type ConditionList, useConditions } from "../cluster/watch-conditions.ts";
import { EngineList, useCreation } from "../secrets/engines.tsx";
import { FirstSteps } from "../start/first-steps.tsx";
import { Counts, DENIED } from "./counts.tsx";
import { type Change, readRecent } from "./recent.ts";
import { newestSnapshot, readWatched } from "./watched.ts";

export function Home() {
  // Other users may have enabled mounts since the last load.
  const { error } = useLoaded<unknown>(() => (mounts.value ? loadMounts() : knownMounts()), []);
  const { buttons, form } = useCreation(false);
  const watched = useLoaded(readWatched, []).value;
  const [list, cluster] = [useConditions(), useCluster(NODES_POLL_MS)];
  useRefreshAfterSetup(list, watched?.snapshot);
  // The live list is more recent than the findings that repeat it.
  const attention = [
    ...((list?.scope !== "cluster" && watched?.checkedConditions) || []),
    ...(watched?.attention ?? []),
  ];
  const recent = useLoaded(readRecent, []).value;
  const [denied, granted] = [useActivity(DENIED), useActivity(GRANTED)];
  const { ending = [], changes = [] } = recent ?? {};
  useCurrentTimes();
  return (
    <>
      <Head title={t.home} status={<Health cluster={cluster} list={list} />}>
        {buttons}
      </Head>
      {form}
      <Failure error={error} />
      <Incidents list={list} />
      {attention.length > 0 && (
        <ListGroup title={t.attention} items={attention} icon="secret" empty="" most={MAX_ITEMS} />
      )}
      {/* The steps are cluster-wide: a login in another namespace cannot replace the root token. */}
      {namespace.value === "" && <FirstSteps />}
      <Counts watched={watched} recent={recent} denied={denied} />
      <CurrentRequests />
      <ExpiringTable title={t.overdueTitle} items={ending.filter(hasExpired)} most={MAX_ITEMS} />
      <OwnSecrets />
      <SetupAdvice list={list} />
      <NamespaceLinks />
      <ExpiringTable title={t.endingSoon} items={ending.filter((one) => !hasExpired(one))} most={MAX_ITEMS} />
      <Latest title={t.refusedLately} query={DENIED} page={denied} />
      <Latest title={t.newRights} query={GRANTED} page={granted} />
      {changes.length > 0 && (
        <Group title={t.changedLately}>
          <Table label={t.changedLately} items={changes} columns={CHANGE_COLUMNS} most={MAX_ITEMS} />
        </Group>
      )}
      {recent?.isWhole === false && <p class="hint">{t.homeIncomplete}</p>}
    </>
  );
}

/** Polling every section would fill the audit log. The setup advice tells when there is something new. */
function useRefreshAfterSetup(list: ConditionList | undefined, snapshot: string | undefined): void {
  const advice = list?.conditions.filter(({ kind }) => kind === "setup").map(({ name }) => name);
  const now = list?.scope === "cluster" ? advice?.join() : undefined;
  const before = useRef(now);
  useEffect(() => {
    if (now === undefined) return;
    if (before.current !== undefined && before.current !== now) refreshScreen();
    before.current = now;
  }, [now]);
  // The advice disappears with the schedule, before its first snapshot is saved.
  const awaitsSnapshot = snapshot === "" && now !== undefined && !advice?.includes("no-snapshots");
  useEffect(() => {
    if (awaitsSnapshot)
      newestSnapshot().then(
        (time) => time && refreshScreen(),
        () => {},
      );
  }, [awaitsSnapshot, list]);
}

const NODES_POLL_MS = 3000;
const MAX_ITEMS = 5;
const GRANTED = { kind: "rights,root-tokens", since: "24h" };
const CHANGE_COLUMNS = [...OLD_COLUMNS, { title: t.columnAuthor, value: ({ author }: Change) => author }];

/** `undefined` without permission. */
function useActivity(query: typeof DENIED): ActivityPage | undefined {
  const load = async (signal: AbortSignal): Promise<ActivityPage | undefined> =>
    (await isAllowed(ACTIVITY, SEES_ACTIVITY)) ? readActivity(query, signal) : undefined;
  return useLoaded(load, []).value;
}

function Latest({
  title,
  query,
  page,
}: {
  title: string;
  query: typeof DENIED;
  page: ActivityPage | undefined;
}) {
  if (!page?.events.length) return null;
  return (
    <Group title={title}>
      <ActivityTable label={title} events={page.events.slice(0, MAX_ITEMS)} />
      {page.events.length > MAX_ITEMS && (
        <Link to="cluster/activity/" query={query}>
          {t.showMore}
        </Link>
      )}
    </Group>
  );
}

/** Pinned secrets are all shown. */
const MAX_SECRETS = 8;

function OwnSecrets() {
  const kept = useStore(bookmarks);
  const all = useStore(mounts);
  useEffect(() => void loadBookmarks(), []);
  if (!kept || !all) return null;
  const { pinned, recent } = kept;
  if (pinned.length + recent.length === 0)
    return (
      <Group title={t.secrets}>
        <EngineList all={all} />
      </Group>
    );
  const others = recent
    .filter((path) => !pinned.includes(path))
    .slice(0, Math.max(0, MAX_SECRETS - pinned.length));
  return (
    <Group title={t.ownSecrets}>
      <ul class="cards">
        {[...pinned, ...others].map((path, at) => {
          const name = path.slice(path.lastIndexOf("/") + 1);
          const folder = path.slice(0, -name.length);
          const icon = at < pinned.length ? "star" : "secret";
          return <Card key={path} to={`secrets/${path}`} icon={icon} title={name} more={folder} isCode />;
        })}
      </ul>
    </Group>
  );
}
