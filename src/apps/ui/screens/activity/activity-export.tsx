// Downloads all activity that matches a filter as CSV, with the API's field names and times in UTC.
import { useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { csvOf } from "../../parts/csv.ts";
import { download } from "../../parts/download.ts";
import { Failure, Notice } from "../../parts/notice.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { type Activity, type ActivityFilter, readActivity } from "../../state/activity.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, momentText, numberText, t } from "../../texts/texts.ts";
import { isMetadataRead } from "./activity-list.tsx";

const HEADER = "time,first_time,count,name,entity_id,kind,namespace_path,path,remote_address,error_code";
/** Of up to 1,000 rows each. */
const MAX_PAGES = 100;

function rowOf(one: Activity): readonly string[] {
  const { time, firstTime, count, who, entityId, kind, namespace, apiPath, address, errorCode } = one;
  return [time, firstTime, String(count), who, entityId, kind, namespace, apiPath, address, errorCode];
}

export function ActivityExport({ filter, withMetadata }: { filter: ActivityFilter; withMetadata: boolean }) {
  const { progress, error, isBusy, transfer, cancel } = useTransfer();
  const [outcome, setOutcome] = useState("");
  const save = (): Promise<void> =>
    transfer(async (how) => {
      setOutcome("");
      const rows: (readonly string[])[] = [];
      const gaps = new Set<string>();
      let before: string | undefined = filter.before ?? "";
      for (let pages = 0; before !== undefined && pages < MAX_PAGES; pages++) {
        const page = await readActivity({ ...filter, before, limit: "1000" }, how.signal);
        rows.push(...page.events.filter((one) => withMetadata || !isMetadataRead(one)).map(rowOf));
        for (const { text } of page.gaps) gaps.add(text);
        before = page.next;
        how.progress(rows.length, 0);
      }
      download("activity.csv", csvOf([HEADER.split(","), ...rows]));
      const missing = gaps.size > 0 ? [t.notSearched, ...gaps] : [];
      const end = before === undefined ? [] : [fill(t.exportStopped, { time: momentText(before) })];
      setOutcome([fill(t.exportedRows, { count: numberText(rows.length) }), ...end, ...missing].join(" "));
    });
  return (
    <>
      <div class="row">
        <Button icon="download" disabled={isBusy} text={t.exportCsv} onClick={save} />
      </div>
      {progress && <ProgressBar label={t.exportCsv} progress={progress} onCancel={cancel} />}
      <Failure error={error} />
      {outcome && <Notice kind="plain">{outcome}</Notice>}
    </>
  );
}
