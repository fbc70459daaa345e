// Compares a path with the loaded snapshot, and recovers what differs. Values are never shown.
import { useEffect, useRef, useState } from "preact/hooks";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { send } from "../../api/client.ts";
import { listOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { hasStatus, unless } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed, withNames } from "../../parts/confirm.tsx";
import { Field, Form } from "../../parts/field.tsx";
import { Failure, messageOf, Notice } from "../../parts/notice.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { type Column, Table } from "../../parts/table.tsx";
import { isAllowedNow } from "../../state/capabilities.ts";
import { namespace } from "../../state/namespace.ts";
import { place } from "../../state/place.ts";
import { useAction } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, momentText, numberText, t } from "../../texts/texts.ts";
import { LOADED } from "./look-in-snapshot.tsx";

export interface LoadedSnapshot {
  readonly id: string;
  /** Empty if unknown. */
  readonly taken: string;
  readonly expires: string;
  /** Empty if the snapshot is usable. */
  readonly problem: string;
}

interface Difference {
  readonly path: string;
  readonly text: string;
  /** Absent if there is nothing to recover. */
  readonly way?: "recover" | "replace";
  /** The secret has metadata but no versions, and a recovery replaces that metadata. */
  readonly hasMetadata?: boolean;
  /** Selects the page of the comparison that has this row. */
  readonly after?: string;
}

interface Compared {
  readonly path: string;
  readonly all: readonly Difference[];
  readonly isWhole: boolean;
  /** Selects the next page; empty if there is none. */
  readonly next?: string;
  readonly hasPages?: boolean;
}

/** The API recovers a mount at `sys/mounts/NAME`, but compares it at its own path. */
function comparedPath(typed: string): string {
  const path = typed.trim().replace(/^\/+/, "");
  if (/^sys\/(mounts|auth)\/?$/.test(path)) throw new Error(t.enterMountPath);
  return path.replace(/^sys\/(?:mounts\/|(auth\/))(.+?)\/?$/, "$1$2/");
}

async function compare(id: string, path: string, after = ""): Promise<Compared> {
  // Snapshots belong to the root namespace, so the paths of the request and the response start there.
  const query = { path: namespace.value + path, ...(after && { after }) };
  const relative = (one: string): string => one.slice(namespace.value.length);
  const endpoint = `${LOADED}/${id}/compare`;
  const { data } = await send({ method: "GET", path: endpoint, query }).catch(async (error: unknown) => {
    // The server does not say whether it denied the endpoint or a compared path.
    const isDenied = hasStatus(error, 403) && error.message === PERMISSION_DENIED;
    throw isDenied && (await isAllowedNow(endpoint, ["read"]))
      ? new Error(fill(t.compareDenied, { path }))
      : error;
  });
  const withMetadata = new Set(textsOf(data.metadata_only));
  const deleted = (one: string): Difference => ({
    path: relative(one),
    text: t.deletedSince,
    way: "recover",
    hasMetadata: withMetadata.has(one),
    after,
  });
  if (data.deleted_mount) return { path, all: [deleted(textOf(data.deleted_mount))], isWhole: true };
  const listed = (given: unknown, text: string): Difference[] =>
    Object.entries(objectOf(given)).map(([one, names]) => ({
      path: relative(one),
      text: fill(text, { names: listOf(names).join(", ") }),
    }));
  const all = [
    ...textsOf(data.deleted).map(deleted),
    ...listed(data.changed, t.changedSince).map((one): Difference => ({ ...one, way: "replace" })),
    ...listed(data.lost_versions, t.versionsLostSince),
    ...textsOf(data.added).map((one) => ({ path: relative(one), text: t.newSince })),
  ];
  return { path, all, isWhole: data.is_complete !== false, next: textOf(data.next) };
}

/**
 * The rows on the screen can be hours old, and a recovery overwrites what was created in the meantime.
 * @returns the rows that still apply
 */
async function currentRows(id: string, path: string, rows: readonly Difference[]): Promise<Difference[]> {
  const deletedIn = (all: readonly Difference[]) => all.filter(({ way }) => way === "recover");
  const deleted = new Map<string, Difference>();
  for (const page of new Set(deletedIn(rows).map(({ after }) => after)))
    for (const one of deletedIn((await compare(id, path, page)).all)) deleted.set(one.path, one);
  return rows.flatMap((one) => (one.way === "recover" ? (deleted.get(one.path) ?? []) : one));
}

/** @returns `undefined` if the user declines to replace current metadata */
async function confirmedRows(id: string, path: string, rows: readonly Difference[]) {
  const current = await currentRows(id, path, rows);
  const replaced = current.filter(({ hasMetadata }) => hasMetadata).map((one) => one.path);
  if (replaced.length === 0) return current;
  if (!(await confirmed(withNames(t.replaceMetadataQuestion, replaced), t.replaceValue))) return undefined;
  // Secrets can be written while the question is open.
  const later = await currentRows(id, path, current);
  return later.filter((one) => !one.hasMetadata || replaced.includes(one.path));
}

const COLUMNS: readonly Column<Difference>[] = [
  {
    title: t.path,
    value: ({ path }) => path,
    cell: ({ path }) => <span class="code">{path}</span>,
    isLong: true,
  },
  { title: t.columnDifference, value: ({ text }) => text, isLong: true },
];

const MOUNT = /(^|\/)sys\/(mounts|auth)\//;

function recoveredText(done: readonly string[]): string {
  const warning = done.some((path) => MOUNT.test(path)) ? ` ${t.mountReverted}` : "";
  const text = (done.length === 1 ? t.wasRecovered : t.recoveredCount) + warning;
  return fill(text, { name: done.join(), count: numberText(done.length) });
}

function useRecovery(id: string) {
  const [found, setFound] = useState<Compared | undefined>(undefined);
  const [outcome, setOutcome] = useState({ done: "", failures: [] as readonly string[] });
  const { transfer, ...state } = useTransfer();
  const show = (typed: string): Promise<void> =>
    transfer(async () => {
      setFound(undefined);
      setOutcome({ done: "", failures: [] });
      setFound(await compare(id, comparedPath(typed)));
    });
  const recover = (rows: readonly Difference[]): Promise<void> =>
    transfer(async ({ signal, progress }) => {
      const wanted = await confirmedRows(id, found?.path ?? "", rows);
      if (!wanted) return;
      const skipped = new Set(rows.map(({ path }) => path));
      for (const { path } of wanted) skipped.delete(path);
      const done: string[] = [];
      const failures = [...skipped].map((path) => `${path}: ${t.existsAlready}`);
      for (const { path } of wanted) {
        if (signal.aborted) break;
        const command = commandLine("vault recover", { "snapshot-id": id }, path);
        const query = { recover_snapshot_id: id };
        await send({ method: "POST", path, at: namespace.value, query, command }).then(
          () => done.push(path),
          (error: unknown) => failures.push(`${path}: ${messageOf(error)}`),
        );
        progress(done.length + failures.length, rows.length);
      }
      setOutcome({ done: recoveredText(done), failures });
      // Comparing again would discard the later pages.
      const gone = new Set([...done, ...skipped]);
      if (found?.hasPages)
        return setFound({ ...found, all: found.all.filter(({ path }) => !gone.has(path)) });
      setFound(undefined);
      // Of the mounts that exist, only KV can be compared as a whole.
      setFound(await unless([400], compare(id, found?.path ?? "")));
    });
  const showMore = ({ path, all, next }: Compared): Promise<void> =>
    transfer(async () => {
      const page = await compare(id, path, next);
      setFound({ ...page, all: [...all, ...page.all], hasPages: true });
    });
  return { ...state, found, outcome, show, showMore, recover };
}

export function SnapshotComparison({ loaded, onUnloaded }: { loaded: LoadedSnapshot; onUnloaded(): void }) {
  const { id, taken, expires } = loaded;
  const [path, setPath] = useState(place.value.query.get("path") ?? "");
  const { found, outcome, show, showMore, recover, isBusy, error, progress, cancel } = useRecovery(id);
  const unloading = useAction();
  const report = useRef<HTMLDivElement>(null);
  useEffect(() => void (path && show(path)), []);
  // The button that had the focus is gone.
  useEffect(() => void (outcome.done && report.current?.focus()), [outcome]);
  const unload = () =>
    unloading.run(async () => {
      if (!(await confirmed(t.unloadQuestion, t.unloadSnapshot))) return;
      await send({ method: "DELETE", path: `${LOADED}/${id}` });
      onUnloaded();
    });
  return (
    <section class="panel" aria-label={t.compare}>
      <p class="muted">
        {taken && fill(t.snapshotTaken, { time: momentText(taken) })}{" "}
        {fill(t.loadedUntil, { time: momentText(expires) })}
      </p>
      <Form onSubmit={() => show(path)}>
        <Field label={t.path} value={path} onValue={setPath} hint={t.comparePathHint} required isCode />
        <div class="row">
          <Button type="submit" class="primary" disabled={isBusy} text={t.compare} />
          <Button disabled={isBusy} text={t.unloadSnapshot} onClick={unload} />
        </div>
      </Form>
      <Failure error={error ?? unloading.error} />
      {progress && progress.all > 1 && (
        <ProgressBar label={t.bringBack} progress={progress} onCancel={cancel} />
      )}
      {outcome.done && (
        <div ref={report} tabIndex={-1}>
          <Notice kind={outcome.failures.length > 0 ? "bad" : "good"}>
            <p class="value">{[outcome.done, ...outcome.failures].join("\n")}</p>
          </Notice>
        </div>
      )}
      {found && (
        <Differences found={found} isBusy={isBusy} onRecover={recover} onMore={() => showMore(found)} />
      )}
    </section>
  );
}

interface DifferencesProps {
  found: Compared;
  isBusy: boolean;
  onRecover(rows: readonly Difference[]): void;
  onMore(): void;
}

function Differences({ found: { path, all, isWhole, next }, isBusy, onRecover, onMore }: DifferencesProps) {
  const deleted = all.filter(({ way }) => way === "recover");
  const count = numberText(deleted.length);
  const recoverAll = async (): Promise<void> => {
    if (await confirmed(fill(t.recoverAllQuestion, { count, path }), t.bringBack)) onRecover(deleted);
  };
  const recoverOne = async (one: Difference): Promise<void> => {
    const question = fill(t.replaceValueQuestion, { name: one.path });
    if (one.way === "recover" || (await confirmed(question, t.replaceValue))) onRecover([one]);
  };
  const button = (one: Difference) =>
    one.way && (
      <Button
        class="small"
        disabled={isBusy}
        text={one.way === "replace" ? t.replaceValue : t.bringBack}
        onClick={() => recoverOne(one)}
      />
    );
  return (
    <>
      {!isWhole && (
        <Notice kind="plain">
          <p>{t.comparisonIncomplete}</p>
          {next && <Button disabled={isBusy} text={t.compareMore} onClick={onMore} />}
        </Notice>
      )}
      {all.length === 0 && isWhole && <p class="empty">{t.nothingDiffers}</p>}
      {deleted.length > 1 && (
        <div class="row">
          <Button disabled={isBusy} text={fill(t.recoverAll, { count })} onClick={recoverAll} />
        </div>
      )}
      {all.length > 0 && <Table label={t.columnDifference} items={all} columns={COLUMNS} action={button} />}
    </>
  );
}
