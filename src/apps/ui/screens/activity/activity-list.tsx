// Lists activity, newest first. Similar requests share a line.
import { useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Link } from "../../parts/link.tsx";
import { May, Question } from "../../parts/may.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import {
  ACTIVITY,
  type Activity,
  type ActivityFilter,
  type ActivityPage,
  readActivity,
  SEES_ACTIVITY,
} from "../../state/activity.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { type PartOfList, usePages } from "../../state/use-pages.ts";
import { agoText, fill, momentText, numberText, t } from "../../texts/texts.ts";

/** Shown below a secret or entity, and loaded when expanded. */
export function ActivityOf({ title, filter }: { title: string; filter: ActivityFilter }) {
  return (
    <Question title={title} at={ACTIVITY} to={SEES_ACTIVITY}>
      {() => <ActivityList filter={filter} />}
    </Question>
  );
}

const MAX_LATEST = 5;

interface LatestProps {
  title: string;
  /** As in the filter. */
  kind: string;
}

/** For the home screen: the latest activity of the past day, if any. */
export function LatestActivity(props: LatestProps) {
  return (
    <May to={SEES_ACTIVITY} at={ACTIVITY}>
      <Latest {...props} />
    </May>
  );
}

function Latest({ title, kind }: LatestProps) {
  const query = { kind, since: "24h" };
  const { value } = useLoaded((signal) => readActivity(query, signal), [kind]);
  const { events = [] } = value ?? {};
  if (events.length === 0) return null;
  return (
    <Group title={title}>
      <Rows events={events.slice(0, MAX_LATEST)} />
      {events.length > MAX_LATEST && (
        <Link to="cluster/activity/" query={query}>
          {fill(t.showAllOf, { count: numberText(events.length) })}
        </Link>
      )}
    </Group>
  );
}

function Rows({ events }: Pick<ActivityPage, "events">) {
  return (
    <ul class="rows">
      {events.map((one) => (
        <Row key={`${one.time} ${one.who} ${one.kind} ${one.path} ${one.address}`} one={one} />
      ))}
    </ul>
  );
}

/** A long log is searched in several steps. Each takes some seconds at most. */
const MAX_STEPS = 4;
const ENOUGH = 10;

export function ActivityList({ filter }: { filter: ActivityFilter }) {
  const [last, setLast] = useState<ActivityPage | undefined>(undefined);
  const load = async (after: string): Promise<PartOfList<Activity>> => {
    const items: Activity[] = [];
    let next: string | undefined = after;
    for (let step = 0; step < MAX_STEPS && items.length < ENOUGH && next !== undefined; step++) {
      const page: ActivityPage = await readActivity({ ...filter, before: next });
      items.push(...page.events);
      const isFirst = next === "";
      setLast((earlier) => withGaps(page, isFirst ? [] : (earlier?.gaps ?? [])));
      next = page.next;
    }
    return { items, next };
  };
  const { items, isWhole, isLoading, error, loadMore } = usePages(load, JSON.stringify(filter));
  if (!items || !last) return <LoadingOrFailure error={error} />;
  const hasNoDevice = last.gaps.some(({ reason }) => reason === "no_device");
  return (
    <>
      {hasNoDevice ? <NoDevice /> : last.gaps.length > 0 && <Gaps gaps={last.gaps} />}
      {items.length === 0 && !hasNoDevice && <p class="muted">{t.noActivity}</p>}
      <Rows events={items} />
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

const DEEDS: Readonly<Record<Activity["kind"], string>> = {
  read: t.didRead,
  write: t.didWrite,
  delete: t.didDelete,
  login: t.didLogIn,
};

/** For example "5 minutes ago · 400 times, first 2 hours ago · 10.0.0.1". */
function aboutOf({ count, time, firstTime, address }: Activity): string {
  const [last, first] = [agoText(time), agoText(firstTime)];
  const often = fill(first === last ? t.times : t.timesSince, { count: numberText(count), time: first });
  return [last, count > 1 && often, address].filter(Boolean).join(" · ");
}

function Row({ one }: { one: Activity }) {
  const { who, entityId, path, to, namespace } = one;
  const ofPerson = entityId === "" ? undefined : `access/identity/entity/id/${entityId}`;
  return (
    <li>
      <span class="grow">
        {who === "" ? (
          t.somebody
        ) : (
          <Link to={ofPerson ?? "cluster/activity/"} {...(!ofPerson && { query: { person: who } })}>
            {who}
          </Link>
        )}{" "}
        <span class="muted">{DEEDS[one.kind]}</span>{" "}
        {to === undefined ? <span class="code">{path}</span> : <Link to={to}>{path}</Link>}
        <span class="muted">
          {one.isAboutDetails && ` (${t.details})`}
          {namespace !== "" && ` · /${namespace}`}
        </span>
      </span>
      {one.hasFailed && <span class="tag bad">{one.isRejected ? t.wasRefused : t.hasFailed}</span>}
      <span class="muted" title={momentText(one.time)}>
        {aboutOf(one)}
      </span>
    </li>
  );
}
