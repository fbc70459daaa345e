// Recovers individual items from a loaded snapshot. Differences are shown without their values.
import { useState } from "preact/hooks";
import { shellWord } from "#lib/base/shell-word.ts";
import { send } from "../../api/client.ts";
import { objectOf, textOf, textsOf } from "../../api/json.ts";
import { fetchList } from "../../api/read.ts";
import { uploadFile } from "../../api/transfer-file.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Field, Form } from "../../parts/field.tsx";
import { FileButton } from "../../parts/file-button.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, momentText, sizeText, t } from "../../texts/texts.ts";

const LOADED = "sys/storage/raft/snapshot-load";

interface Loaded {
  readonly id: string;
  readonly expires: string;
  /** Empty if the snapshot is usable. */
  readonly problem: string;
}

async function loadedSnapshot(): Promise<Loaded | "none"> {
  const [id] = textsOf((await fetchList({ method: "LIST", path: LOADED })).keys);
  if (id === undefined) return "none";
  const { data } = await send({ method: "GET", path: `${LOADED}/${id}` });
  return { id, expires: textOf(data.expires_at), problem: textOf(data.error) };
}

export function Recover() {
  const { value, error, reload } = useLoaded(loadedSnapshot, []);
  return (
    <>
      <Head title={t.recoverData} above={[[t.cluster, "cluster/"]]} text={t.recoverDataHint} />
      {!value && <LoadingOrFailure error={error} />}
      {value === "none" && <Load onDone={reload} />}
      {value && value !== "none" && <Compare loaded={value} onUnloaded={reload} />}
    </>
  );
}

function Load({ onDone }: { onDone(): void }) {
  const { progress, error, transfer, cancel } = useTransfer();
  const load = (file: File): Promise<void> =>
    transfer(async (how) => {
      await uploadFile(file, {
        ...how,
        path: LOADED,
        command: "vault operator raft snapshot load backup.snap",
      });
      onDone();
    });
  return (
    <section class="panel" aria-label={t.loadSnapshot}>
      <Failure error={error} />
      {progress && (
        <ProgressBar
          label={t.loadSnapshot}
          progress={progress}
          atEnd={t.clusterTakesIt}
          format={sizeText}
          onCancel={cancel}
        />
      )}
      <FileButton text={t.loadSnapshot} accept=".snap" onFile={(file) => void load(file)} />
    </section>
  );
}

interface Difference {
  readonly path: string;
  readonly text: string;
  /** Whether the snapshot contains the item. */
  readonly isThere: boolean;
  /** Recovering it replaces a current value. */
  readonly isChanged?: boolean;
}

async function differences(id: string, path: string): Promise<readonly Difference[]> {
  const { data } = await send({ method: "GET", path: `${LOADED}/${id}/compare`, query: { path } });
  if (data.deleted_mount) return [{ path: textOf(data.deleted_mount), text: t.deletedSince, isThere: true }];
  const changed = Object.entries(objectOf(data.changed));
  return [
    ...textsOf(data.deleted).map((one) => ({ path: one, text: t.deletedSince, isThere: true })),
    ...changed.map(([one, names]) => ({
      path: one,
      text: fill(t.changedSince, { names: textsOf(names).join(", ") }),
      isThere: true,
      isChanged: true,
    })),
    ...textsOf(data.added).map((one) => ({ path: one, text: t.newSince, isThere: false })),
  ];
}

/** @returns false if the user canceled */
async function recover(id: string, { path, isChanged }: Difference): Promise<boolean> {
  if (isChanged && !(await confirmed(fill(t.replaceValueQuestion, { name: path }), t.replaceValue)))
    return false;
  const command = `vault recover ${shellWord(path)}`;
  await send({ method: "POST", path, query: { recover_snapshot_id: id }, command });
  return true;
}

function Compare({ loaded, onUnloaded }: { loaded: Loaded; onUnloaded(): void }) {
  const { id, expires, problem } = loaded;
  const [path, setPath] = useState("");
  const [found, setFound] = useState<readonly Difference[] | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const [recovered, setRecovered] = useState("");
  const compare = () =>
    run(async () => {
      setFound(undefined);
      setRecovered("");
      setFound(await differences(id, path));
    });
  const recoverOne = (one: Difference) =>
    run(async () => {
      if (!(await recover(id, one))) return;
      setRecovered(one.path);
      setFound(await differences(id, path));
    });
  const unload = () =>
    run(async () => {
      await send({ method: "DELETE", path: `${LOADED}/${id}` });
      onUnloaded();
    });
  return (
    <section class="panel" aria-label={t.compare}>
      {problem !== "" && <Notice kind="bad">{problem}</Notice>}
      <p class="muted">{fill(t.loadedUntil, { time: momentText(expires) })}</p>
      <Form onSubmit={compare}>
        <Field label={t.path} value={path} onValue={setPath} required isCode placeholder="shop/" />
        <div class="row">
          <Button type="submit" class="primary" disabled={isBusy} text={t.compare} />
          <Button disabled={isBusy} text={t.unloadSnapshot} onClick={unload} />
        </div>
      </Form>
      <Failure error={error} />
      {recovered !== "" && <Notice kind="good">{fill(t.wasRecovered, { name: recovered })}</Notice>}
      {found?.length === 0 && <p class="empty">{t.nothingDiffers}</p>}
      {found && found.length > 0 && (
        <ul class="rows">
          {found.map((one) => (
            <li key={one.path}>
              <span class="code">{one.path}</span>
              <span class="muted grow">{one.text}</span>
              {one.isThere && (
                <Button
                  disabled={isBusy}
                  text={one.isChanged ? t.replaceValue : t.bringBack}
                  onClick={() => recoverOne(one)}
                />
              )}
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
