// The home screen: the user's recent work and what has happened since. Empty sections are hidden, and nothing
// is polled.
import { useEffect } from "preact/hooks";
import { Card } from "../../parts/cards.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { ListGroup, type NamedItem } from "../../parts/name-list.tsx";
import { NamespaceLinks } from "../../parts/namespace-choice.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import { bookmarks, loadBookmarks } from "../../state/bookmarks.ts";
import { knownMounts, loadMounts, mounts } from "../../state/mounts.ts";
import { namespace } from "../../state/namespace.ts";
import { useStore } from "../../state/store.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { LatestActivity } from "../activity/activity-list.tsx";
import { expiringItem } from "../cluster/expiring.tsx";
import { EngineList, useCreation } from "../secrets/engines.tsx";
import { FirstSteps } from "../start/first-steps.tsx";
import { readRecent } from "./recent.ts";
import { readWatched } from "./watched.ts";

export function Home() {
  // Other users may have enabled mounts since the last load.
  const { error } = useLoaded<unknown>(() => (mounts.value ? loadMounts() : knownMounts()), []);
  const { buttons, form } = useCreation(false);
  return (
    <>
      <Head title={t.home}>{buttons}</Head>
      {form}
      <Failure error={error} />
      {/* The steps are cluster-wide: a login in another namespace cannot replace the root token. */}
      {namespace.value === "" && <FirstSteps />}
      <OwnSecrets />
      <NamespaceLinks />
      <WatchedParts />
      <RecentParts />
      <LatestActivity title={t.refusedLately} kind="refused" />
      <LatestActivity title={t.newRights} kind="rights,root-tokens" />
    </>
  );
}

function WatchedParts() {
  const { attention = [], nodes, snapshots } = useLoaded(readWatched, []).value ?? {};
  return (
    <>
      <Items title={t.attention} items={attention} />
      {(nodes || snapshots) && (
        <Group title={t.cluster}>
          <ul class="cards">
            {nodes && <Card to="cluster/" icon="cluster" title={t.nodes} more={nodes} />}
            {snapshots && <Card to="cluster/" icon="download" title={t.snapshots} more={snapshots} />}
          </ul>
        </Group>
      )}
    </>
  );
}

function RecentParts() {
  const { ending = [], changes = [] } = useLoaded(readRecent, []).value ?? {};
  return (
    <>
      <Items title={t.endingSoon} items={ending.map(expiringItem)} />
      <Items title={t.changedLately} items={changes} />
    </>
  );
}

const MAX_ITEMS = 5;

function Items({ title, items }: { title: string; items: readonly NamedItem[] }) {
  if (items.length === 0) return null;
  return <ListGroup title={title} items={items} icon="secret" empty="" most={MAX_ITEMS} />;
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
