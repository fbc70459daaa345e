// Recovers individual items from a snapshot: first the choice of a snapshot, then its comparison.
import { send } from "../../api/client.ts";
import { listOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { fetchList, orEmpty } from "../../api/read.ts";
import { uploadFile } from "../../api/transfer-file.ts";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { FileButton } from "../../parts/file-button.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { type Column, Table, timeColumn } from "../../parts/table.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { agoText, momentText, sizeText, t } from "../../texts/texts.ts";
import { LOADED } from "./look-in-snapshot.tsx";
import { type LoadedSnapshot, SnapshotComparison } from "./snapshot-comparison.tsx";
import { AUTO } from "./snapshots.tsx";

async function loadedSnapshot(): Promise<LoadedSnapshot | "none"> {
  const [id] = textsOf((await fetchList({ method: "LIST", path: LOADED }, sendIfAllowed)).keys);
  if (id === undefined) return "none";
  const { data } = await sendIfAllowed({ method: "GET", path: `${LOADED}/${id}` });
  return { id, taken: textOf(data.taken_at), expires: textOf(data.expires_at), problem: textOf(data.error) };
}

export function Recover() {
  const { value, error, reload } = useLoaded(loadedSnapshot, []);
  return (
    <>
      <Head title={t.recoverData} above={[[t.cluster, "cluster/"]]} text={t.recoverDataHint} />
      {!value && <LoadingOrFailure error={error} />}
      {value && value !== "none" && value.problem !== "" && <Notice kind="bad">{value.problem}</Notice>}
      {value &&
        (value === "none" || value.problem !== "" ? (
          <Load onDone={reload} />
        ) : (
          <SnapshotComparison loaded={value} onUnloaded={reload} />
        ))}
    </>
  );
}

interface Scheduled {
  readonly schedule: string;
  readonly url: string;
  readonly taken: string;
}

const COLUMNS: readonly Column<Scheduled>[] = [
  timeColumn(
    t.columnTime,
    ({ taken }) => taken,
    ({ taken }) => `${momentText(taken)} (${agoText(taken)})`,
  ),
  { title: t.columnSchedule, value: ({ schedule }) => schedule },
];

/** Newest first. A schedule whose storage fails does not hide the others. */
async function scheduledSnapshots(): Promise<{ all: readonly Scheduled[]; failure: unknown }> {
  const read = (method: "GET" | "LIST", path: string) =>
    orEmpty(sendIfAllowed({ method, path, isQuiet: true }));
  const all: Scheduled[] = [];
  let failure: unknown;
  const add = async (schedule: string): Promise<void> => {
    const { snapshots } = await read("GET", `${AUTO}/snapshot-load/${schedule}`);
    for (const { url, taken_at } of listOf(snapshots).map(objectOf))
      all.push({ schedule, url: textOf(url), taken: textOf(taken_at) });
  };
  const names = textsOf((await read("LIST", `${AUTO}/config`)).keys);
  for (const result of await Promise.allSettled(names.map(add)))
    if (result.status === "rejected") failure = result.reason;
  return { all: all.sort((a, b) => b.taken.localeCompare(a.taken)), failure };
}

function Load({ onDone }: { onDone(): void }) {
  const { progress, error, isBusy, transfer, cancel } = useTransfer();
  const scheduled = useLoaded(scheduledSnapshots, []);
  const { all = [], failure = scheduled.error } = scheduled.value ?? {};
  const upload = (file: File): Promise<void> =>
    transfer(async (how) => {
      await uploadFile(file, {
        ...how,
        path: LOADED,
        command: "vault operator raft snapshot load backup.snap",
      });
      onDone();
    });
  const load = ({ schedule, url }: Scheduled): Promise<void> =>
    transfer(async ({ signal }) => {
      await send({
        method: "POST",
        path: `${AUTO}/snapshot-load/${schedule}`,
        body: { url },
        open: ["url"],
        signal,
      });
      onDone();
    });
  const button = (one: Scheduled) => (
    <Button
      class="small"
      disabled={isBusy}
      text={t.loadIt}
      aria-label={`${t.loadIt}: ${momentText(one.taken)}`}
      onClick={() => load(one)}
    />
  );
  return (
    <Panel title={t.chooseSnapshot} text={t.chooseSnapshotHint}>
      <Failure error={error ?? failure} />
      {progress && (
        <ProgressBar
          label={t.loadSnapshot}
          progress={progress}
          atEnd={t.loading}
          format={sizeText}
          onCancel={cancel}
        />
      )}
      {all.length > 0 && (
        <Table label={t.snapshotSchedules} items={all} columns={COLUMNS} most={10} action={button} />
      )}
      <div class="row">
        <FileButton text={t.loadSnapshot} accept=".snap" onFile={(file) => void upload(file)} />
      </div>
    </Panel>
  );
}
