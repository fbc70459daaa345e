// Cluster-wide activity. The filters are in the URL, so that a search can be shared.
import { useLayoutEffect, useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Check, Choice, Field, Form, fieldsFor } from "../../parts/field.tsx";
import type { ActivityFilter } from "../../state/activity.ts";
import { addressOf, go, place } from "../../state/place.ts";
import { useStore } from "../../state/store.ts";
import { t } from "../../texts/texts.ts";
import { ActivityExport } from "./activity-export.tsx";
import { ActivityList } from "./activity-list.tsx";

const KINDS = [
  { value: "", text: t.kindsAll },
  { value: "read", text: t.kindsRead },
  { value: "write,delete", text: t.kindsChange },
  { value: "secrets", text: t.kindsSecrets },
  { value: "login", text: t.kindsLogin },
  { value: "refused", text: t.kindsRefused },
  { value: "rights", text: t.kindsRights },
  { value: "root-tokens", text: t.kindsRoot },
];
const TIMES = [
  { value: "", text: t.anyTime },
  { value: "1h", text: t.lastHour },
  { value: "24h", text: t.lastDay },
  { value: "168h", text: t.lastWeek },
  { value: "range", text: t.dateRange },
];

const NAMES = ["path", "person", "kind", "since", "from", "to", "metadata"] as const;
type Filter = Readonly<Record<(typeof NAMES)[number], string>>;

/** The start of a day in the user's time zone; empty if `day` is not a date. */
function startOf(day: string, daysLater = 0): string {
  const date = new Date(`${day}T00:00`);
  date.setDate(date.getDate() + daysLater);
  return date.toJSON() ?? "";
}

function queryOf({ path, person, kind, since, from, to }: Filter): ActivityFilter {
  return {
    path: path.trim(),
    person: person.trim(),
    kind,
    ...(since === "range" ? { since: startOf(from), before: startOf(to, 1) } : { since }),
  };
}

export function ActivityScreen() {
  const { query } = useStore(place);
  const filter = Object.fromEntries(NAMES.map((name) => [name, query.get(name) ?? ""])) as Filter;
  const asked = { filter: queryOf(filter), withMetadata: filter.metadata !== "" };
  return (
    <>
      <Head title={t.activity} above={[[t.cluster, "cluster/"]]} text={t.activityHint} />
      <Filters filter={filter} />
      <section class="panel" aria-label={t.activity}>
        <ActivityExport key={query.toString()} {...asked} />
        <ActivityList {...asked} />
      </section>
    </>
  );
}

function Filters({ filter }: { filter: Filter }) {
  const [typed, setTyped] = useState(filter);
  // Links and the Back button also change the filter.
  useLayoutEffect(() => setTyped(filter), [JSON.stringify(filter)]);
  /** The focus stays where it is. */
  const show = (next: Filter): void => {
    const { activeElement } = document;
    const set = Object.entries(next).filter(([, value]) => value !== "");
    go(addressOf("cluster/activity/", Object.fromEntries(set)), "replace");
    if (activeElement instanceof HTMLElement) activeElement.focus();
  };
  const choose = (change: Partial<Filter>): void => {
    setTyped({ ...typed, ...change });
    show({ ...typed, ...change });
  };
  const partOf = fieldsFor(typed, (change) => setTyped({ ...typed, ...change }));
  const choiceOf = fieldsFor(typed, choose);
  return (
    <Form onSubmit={() => show(typed)}>
      <div class="pair">
        <Field label={t.path} type="search" {...partOf("path")} />
        <Field label={t.who} type="search" {...partOf("person")} />
        <Choice label={t.what} {...choiceOf("kind")} options={KINDS} />
        <Choice label={t.when} {...choiceOf("since")} options={TIMES} />
      </div>
      {typed.since === "range" && (
        <div class="pair">
          <Field label={t.dateFrom} type="date" {...partOf("from")} />
          <Field label={t.dateTo} type="date" {...partOf("to")} />
        </div>
      )}
      <div class="row">
        <Button type="submit" text={t.show} />
        <Check
          label={t.withMetadataReads}
          isOn={typed.metadata !== ""}
          onChange={(isOn) => choose({ metadata: isOn ? "true" : "" })}
        />
      </div>
    </Form>
  );
}
