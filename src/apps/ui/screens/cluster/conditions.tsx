// Shows the cluster's live conditions: incidents in the server's order, and apart from them, setup advice.
import { useState } from "preact/hooks";
import { Link } from "../../parts/link.tsx";
import { ShowAll } from "../../parts/name-list.tsx";
import { Group } from "../../parts/panel.tsx";
import { agoText, instantText, t } from "../../texts/texts.ts";
import { type ConditionList, incidentsOf, type LiveCondition } from "./watch-conditions.ts";

const MAX_SHOWN = 5;
const STYLES = { failure: "bad", warning: "warn", setup: "plain" } as const;
const SCHEDULES = "cluster/sys/storage/raft/snapshot-auto/config/";

/** The pages on which conditions are fixed, by the first match of their name. */
const PAGES: readonly (readonly [RegExp, string])[] = [
  [/audit/, "cluster/audit/"],
  [/snapshot/, SCHEDULES],
  [/^(leases-irrevocable|revocations-overdue|on-hold|work-)/, "cluster/leases/"],
];

interface ListProps {
  list: ConditionList | undefined;
  /** The page that shows the list, to which it does not link. */
  here?: string;
}

export function Incidents({ list, here }: ListProps) {
  const [isWhole, setWhole] = useState(false);
  const groups = grouped(incidentsOf(list));
  const shown = isWhole ? groups : groups.slice(0, MAX_SHOWN);
  return (
    <>
      {shown.map(([key, group]) => (
        <Entry key={key} group={group} here={here} />
      ))}
      {shown.length < groups.length && <ShowAll count={groups.length} onShow={() => setWhole(true)} />}
    </>
  );
}

export function SetupAdvice({ list, here }: ListProps) {
  const groups = grouped(list?.conditions.filter(({ kind }) => kind === "setup") ?? []);
  if (groups.length === 0) return null;
  return (
    <Group title={t.setupAdvice}>
      {groups.map(([key, group]) => (
        <Entry key={key} group={group} here={here} />
      ))}
    </Group>
  );
}

/** Nodes with the same condition and remedy share an entry. */
function grouped(conditions: readonly LiveCondition[]): [string, readonly LiveCondition[]][] {
  const groups = new Map<string, readonly LiveCondition[]>();
  for (const one of conditions) {
    const key = JSON.stringify([one.name, one.kind, one.mount, one.subject, one.remedy]);
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  return [...groups];
}

function Entry({ group, here }: { group: readonly LiveCondition[]; here: string | undefined }) {
  const [first] = group;
  if (!first) return null;
  const { kind, name, title, mount, subject, start_time: start, remedy, manual } = first;
  const nodes = group.map(({ node }) => node).sort();
  const place = [nodes.join(", "), mount, subject].filter(Boolean);
  const causes = [...new Set(group.map(({ cause }) => cause))];
  const page = pageOf(first);
  return (
    <div class={`notice condition ${STYLES[kind]}`} role="status" data-condition={name}>
      <p>
        <strong lang="en">{title}</strong>
        {place.map((part) => ` · ${part}`)}
        {kind !== "setup" && (
          <>
            {" · "}
            <time dateTime={start} title={instantText(start)}>
              {agoText(start)}
            </time>
          </>
        )}
      </p>
      <p lang="en">
        {withCode(causes.join(" "))} {withCode(remedy)}
      </p>
      <p class="fix">
        {page !== here && <Link to={page}>{t.goToFix}</Link>}
        <span lang="en">{[name, manual].filter(Boolean).join(" · ")}</span>
      </p>
    </div>
  );
}

function pageOf({ name, mount }: LiveCondition): string {
  if (mount !== "") return `${mount.startsWith("auth/") ? "access" : "secrets"}/${mount}`;
  return PAGES.find(([names]) => names.test(name))?.[1] ?? "cluster/";
}

/** Odd parts were between backticks. */
function withCode(text: string) {
  return text.split("`").map((part, at) => (at % 2 === 1 ? <code key={part}>{part}</code> : part));
}
