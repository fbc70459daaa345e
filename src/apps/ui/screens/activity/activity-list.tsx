// Lists activity, newest first. Similar requests share a line.

import { useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Link } from "../../parts/link.tsx";
import { May, Question } from "../../parts/may.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import {
  ACTIVITY,
  type Activity,
  type ActivityFilter,
  type ActivityPage,
  readActivity,
  SEES_ACTIVITY,
} from "../../state/activity.ts";
import { type PartOfList, usePages } from "../../state/use-pages.ts";
import { fill, momentText, t } from "../../texts/texts.ts";
import { ActivityTable } from "./activity-table.tsx";

/** Shown below a secret or entity, and loaded when expanded. */
export function ActivityOf({ title, filter }: { title: string; filter: ActivityFilter }) {
  return (
    <Question title={title} at={ACTIVITY} to={SEES_ACTIVITY}>
      {() => <ActivityList filter={filter} />}
    </Question>
  );
}

/** A long log is searched in several steps. Each takes some seconds at most. */
const MAX_STEPS = 4;
const ENOUGH = 10;

/** Opening a secret reads its metadata, so such reads are half of all rows. Denied ones always count. */
export function isMetadataRead({ kind, isAboutDetails, isRejected }: Activity): boolean {
  return (kind === "read" || kind === "compare") && isAboutDetails && !isRejected;
}

interface ActivityListProps {
  filter: ActivityFilter;
  withMetadata?: boolean;
}

export function ActivityList({ filter, withMetadata = true }: ActivityListProps) {
  const [last, setLast] = useState<ActivityPage | undefined>(undefined);
  const load = async (after: string): Promise<PartOfList<Activity>> => {
    const items: Activity[] = [];
    let next: string | undefined = after;
    for (let step = 0; step < MAX_STEPS && items.length < ENOUGH && next !== undefined; step++) {
      const page: ActivityPage = await readActivity({ ...filter, before: next || (filter.before ?? "") });
      items.push(...page.events.filter((one) => withMetadata || !isMetadataRead(one)));
      const isFirst = next === "";
      setLast((earlier) => withGaps(page, isFirst ? [] : (earlier?.gaps ?? [])));
      next = page.next;
    }
    return { items, next };
  };
  const { items, isWhole, isLoading, error, loadMore } = usePages(
    load,
    JSON.stringify([filter, withMetadata]),
  );
  if (!items || !last) return <LoadingOrFailure error={error} />;
  const hasNoDevice = last.gaps.some(({ reason }) => reason === "no_device");
  return (
    <>
      <Failure error={error} />
      {hasNoDevice ? <NoDevice /> : last.gaps.length > 0 && <Gaps gaps={last.gaps} />}
      {items.length === 0 && !hasNoDevice && <p class="muted">{t.noActivity}</p>}
      {items.length > 0 && <ActivityTable label={t.activity} events={items} />}
      {isWhole ? (
        last.begins && <p class="hint">{fill(t.logBegins, { time: momentText(last.begins) })}</p>
      ) : (
        <p class="row">
          <Button disabled={isLoading} text={t.searchOn} onClick={loadMore} />
          <span class="hint" role="status">
            {fill(t.searchedTo, { time: momentText(last.next ?? "") })}
          </span>
        </p>
      )}
    </>
  );
}

/** The gaps of earlier pages still apply to the list. */
function withGaps(page: ActivityPage, earlier: ActivityPage["gaps"]): ActivityPage {
  return { ...page, gaps: [...new Map([...earlier, ...page.gaps].map((gap) => [gap.text, gap])).values()] };
}

function NoDevice() {
  return (
    <Notice kind="plain">
      <p>{t.noAudit}</p>
      <May to={["write", "sudo"]} at="sys/audit/">
        <Link to="cluster/audit/">{t.newAudit}</Link>
      </May>
    </Notice>
  );
}

function Gaps({ gaps }: Pick<ActivityPage, "gaps">) {
  return (
    <Notice kind="plain">
      <p>{t.notSearched}</p>
      <ul>
        {gaps.map(({ text }) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Notice>
  );
}
