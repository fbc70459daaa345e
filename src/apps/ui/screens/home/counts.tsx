// The counters of the home screen. A figure appears only if the user may read its source.
import { Link } from "../../parts/link.tsx";
import type { ActivityPage } from "../../state/activity.ts";
import { agoText, numberText, t } from "../../texts/texts.ts";
import { hasExpired } from "../cluster/expiring-items.ts";
import type { Recent } from "./recent.ts";
import type { Watched } from "./watched.ts";

export const DENIED = { kind: "refused", since: "24h" };

/** The default schedule runs daily. */
const OLD_SNAPSHOT_MS = 2 * 86_400_000;

interface CountProps {
  title: string;
  figure: string;
  isUrgent: boolean;
  to: string;
  query?: Readonly<Record<string, string>>;
}

function Count({ title, figure, isUrgent, ...link }: CountProps) {
  return (
    <li>
      <Link {...link} class={isUrgent ? "card urgent" : "card"}>
        <strong>{figure}</strong> {title}
      </Link>
    </li>
  );
}

/** @param isWhole false: there may be more */
function counted(count: number, isWhole = true): Pick<CountProps, "figure" | "isUrgent"> {
  return { figure: numberText(count) + (isWhole ? "" : "+"), isUrgent: count > 0 };
}

interface CountsProps {
  watched: Watched | undefined;
  recent: Recent | undefined;
  denied: ActivityPage | undefined;
}

export function Counts({ watched, recent, denied }: CountsProps) {
  if (!watched) return null;
  const { waiting, overdueCredentials, snapshot } = watched;
  const overdue = (overdueCredentials ?? 0) + (recent?.ending.filter(hasExpired).length ?? 0);
  const showsOverdue = overdue > 0 || overdueCredentials !== undefined;
  // Without an audit log, zero would claim that nothing was denied.
  const isAudited =
    denied && !denied.gaps.some(({ reason }) => reason === "no_device" || reason === "no_file");
  const denials = denied?.events.reduce((sum, { count }) => sum + count, 0) ?? 0;
  if (waiting === undefined && !showsOverdue && !denied && snapshot === undefined) return null;
  return (
    <ul class="counts" aria-label={t.summary}>
      {waiting !== undefined && <Count title={t.countWaiting} to="access/requests/" {...counted(waiting)} />}
      {showsOverdue && (
        <Count
          title={t.overdueTitle}
          to="cluster/ending/"
          {...counted(overdue, recent?.isWhole)}
          {...(!recent && { figure: "…" })}
        />
      )}
      {denied && (
        <Count
          title={t.refusedLately}
          to="cluster/activity/"
          query={DENIED}
          {...counted(denials, !denied.next && denied.gaps.length === 0)}
          {...(!isAudited && denials === 0 && { figure: "–" })}
        />
      )}
      {snapshot !== undefined && (
        <Count
          title={t.countSnapshot}
          to="cluster/"
          figure={snapshot ? agoText(snapshot) : t.noSnapshotYet}
          isUrgent={!(Date.now() - Date.parse(snapshot) < OLD_SNAPSHOT_MS)}
        />
      )}
    </ul>
  );
}
