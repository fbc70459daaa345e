// Saves and restores snapshots, with progress, and shows their schedules with the age of the newest.
import { useEffect, useState } from "preact/hooks";
import { textOf, textsOf } from "../../api/json.ts";
import { orEmpty } from "../../api/read.ts";
import { downloadFile, forgetDownload, uploadFile } from "../../api/transfer-file.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { download } from "../../parts/download.ts";
import { Check } from "../../parts/field.tsx";
import { FileButton } from "../../parts/file-button.tsx";
import { Link } from "../../parts/link.tsx";
import { May, useMay } from "../../parts/may.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { agoText, fill, sizeText, t } from "../../texts/texts.ts";

const PATH = "sys/storage/raft/snapshot";

export function Snapshots() {
  const maySave = useMay(["read"], PATH);
  const mayRestore = useMay(["write"], PATH);
  return maySave || mayRestore ? <SnapshotPanel /> : null;
}

function SnapshotPanel() {
  const [isForced, setForced] = useState(false);
  const [isRestored, setRestored] = useState(false);
  const { progress, error, isBusy, transfer, cancel } = useTransfer();
  useEffect(() => void forgetDownload(), []);
  const save = (): Promise<void> =>
    transfer(async (how) => {
      const command = "vault operator raft snapshot save backup.snap";
      const archive = await downloadFile({ ...how, path: PATH, command });
      download(`coffer-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.snap`, archive);
    });
  const restore = async (file: File): Promise<void> => {
    const values = { name: file.name, size: sizeText(file.size) };
    if (!(await confirmed(fill(t.restoreQuestion, values), t.restore))) return;
    setRestored(false);
    const command = `vault operator raft snapshot restore${isForced ? " -force" : ""} backup.snap`;
    await transfer(async (how) => {
      await uploadFile(file, { ...how, path: isForced ? `${PATH}-force` : PATH, command });
      setRestored(true);
    });
  };
  return (
    <Panel title={t.snapshots} text={t.snapshotsHint}>
      {progress && (
        <ProgressBar
          label={t.snapshots}
          progress={progress}
          atEnd={t.clusterTakesIt}
          format={sizeText}
          onCancel={cancel}
        />
      )}
      <Failure error={error} />
      {isRestored && <Notice kind="good">{t.restored}</Notice>}
      <SnapshotSchedules />
      <div class="row">
        <May to={["read"]} at={PATH}>
          <Button disabled={isBusy} text={t.saveSnapshot} onClick={save} />
        </May>
        <May to={["write"]} at={isForced ? `${PATH}-force` : PATH}>
          <FileButton text={t.restoreSnapshot} accept=".snap" onFile={(file) => void restore(file)} />
        </May>
        <May to={["write"]} at={`${PATH}-force`}>
          <Check label={t.otherCluster} isOn={isForced} onChange={setForced} />
        </May>
      </div>
    </Panel>
  );
}

export const AUTO = "sys/storage/raft/snapshot-auto";
export const SCHEDULES_PAGE = `cluster/${AUTO}/config/`;

interface Schedule {
  readonly name: string;
  /** "": none yet. */
  readonly newest: string;
  /** Of the last attempt; "": it succeeded. */
  readonly failure: string;
}

export async function schedules(): Promise<readonly Schedule[]> {
  const data = await orEmpty(sendIfAllowed({ method: "LIST", path: `${AUTO}/config`, isQuiet: true }));
  return await Promise.all(
    textsOf(data.keys).map(async (name) => {
      const status = (await sendIfAllowed({ method: "GET", path: `${AUTO}/status/${name}`, isQuiet: true }))
        .data;
      return {
        name,
        newest: textOf(status.last_snapshot_end),
        failure: textOf(status.last_snapshot_error),
      };
    }),
  );
}

function SnapshotSchedules() {
  return useMay(["read", "sudo"], `${AUTO}/config/daily`) ? <Schedules /> : null;
}

function Schedules() {
  const { value = [], error } = useLoaded(schedules, []);
  return (
    <>
      <Failure error={error} />
      {value.length > 0 && (
        <ul class="rows" aria-label={t.snapshotSchedules}>
          {value.map(({ name, newest, failure }) => (
            <li key={name}>
              <Link to={SCHEDULES_PAGE + name}>{name}</Link>
              <span class="muted grow">
                {newest === "" ? t.noSnapshotYet : fill(t.newestSnapshot, { time: agoText(newest) })}
              </span>
              {failure !== "" && <span class="hint wrong">{failure}</span>}
            </li>
          ))}
        </ul>
      )}
      <p>
        <Link to={SCHEDULES_PAGE}>{t.snapshotSchedules}</Link>
      </p>
    </>
  );
}
