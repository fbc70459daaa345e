// Previews and imports a file of secrets into a folder.

import { useState } from "preact/hooks";
import type { AmbiguousFile, LeftOut, ReadOptions, SecretFile } from "#lib/secret-files/secret-file.ts";
import { Button } from "../../parts/button.tsx";
import { Check, Field, Form } from "../../parts/field.tsx";
import { FileButton } from "../../parts/file-button.tsx";
import { ShowAll } from "../../parts/name-list.tsx";
import { Failure, messageOf, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useAction } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, numberText, t } from "../../texts/texts.ts";
import { AmbiguousFileError, LockedFileError, readFile } from "./file-reader.ts";
import { listAll } from "./names.ts";
import { pathOfTyped, tidied } from "./new-secret.tsx";
import { importInto, type Rejected } from "./transfer.ts";

interface ImportPanelProps {
  mount: Mount;
  folder: string;
  onImported(): void;
  onClose(): void;
}

/** The content of a file, and the paths of the folder that are taken. */
interface Plan extends SecretFile {
  readonly taken: ReadonlySet<string>;
}

export function ImportPanel({ mount, folder, onImported, onClose }: ImportPanelProps) {
  const [file, setFile] = useState<File | undefined>(undefined);
  const [password, setPassword] = useState("");
  const [plan, setPlan] = useState<Plan | undefined>(undefined);
  const [decided, setDecided] = useState<ReadOptions>({});
  const { isBusy, error, run } = useAction();
  const look = (chosen: File, options: ReadOptions = {}): Promise<void> =>
    run(async () => {
      setFile(chosen);
      setPlan(undefined);
      setDecided(options);
      if (chosen !== file) setPassword("");
      const content = await readFile(chosen, { ...options, password: chosen === file ? password : "" });
      // `importInto` checks each secret again, so the user needs no permission to list.
      const names = await listAll(mount, folder).catch(() => []);
      setPlan({ ...content, taken: new Set(names.map((name) => name.slice(folder.length))) });
    });
  const isLocked = !plan && (error instanceof LockedFileError || password !== "");
  return (
    <Panel title={t.importAll} text={t.importHint}>
      <Form onSubmit={() => file && void look(file)} isOpened>
        <div class="row">
          <FileButton text={t.chooseFile} onFile={(chosen) => void look(chosen)} />
          {file && <span class="code">{file.name}</span>}
        </div>
        {isLocked && (
          <Field label={t.filePassword} type="password" value={password} onValue={setPassword} autoFocus />
        )}
        <Failure error={error} />
        {file && error instanceof AmbiguousFileError && (
          <Choices of={error.cause} onChoice={(choice) => void look(file, { ...decided, ...choice })} />
        )}
        {isLocked && <SubmitRow submit={t.show} isBusy={isBusy} onCancel={onClose} />}
        {!isLocked && !plan && (
          <div class="row">
            <Button text={t.cancel} onClick={onClose} />
          </div>
        )}
      </Form>
      {plan && <Planned key={file?.name} {...{ mount, folder, plan, onImported, onClose }} />}
    </Panel>
  );
}

function labelOf({ option }: AmbiguousFile, choice: string | boolean): string {
  if (option === "shortRows") return t.fileShortRows;
  if (option === "escapes") return choice ? t.fileEscapesDecoded : t.fileEscapesKept;
  if (typeof choice === "boolean") return choice ? t.fileWithHeader : t.fileWithoutHeader;
  if (option === "firstColumn") return choice === "names" ? t.fileFirstNames : t.fileFirstValues;
  if (option === "format") return `.${choice}`;
  return fill(t.fileDelimiter, { delimiter: choice === "\t" ? "Tab" : `"${choice}"` });
}

function Choices({ of, onChoice }: { of: AmbiguousFile; onChoice(choice: ReadOptions): void }) {
  return (
    <div class="row">
      {of.choices.map((choice) => (
        <Button
          key={String(choice)}
          text={labelOf(of, choice)}
          onClick={() => onChoice({ [of.option]: choice })}
        />
      ))}
    </div>
  );
}

const MAX_SHOWN = 20;

function Planned({ mount, folder, plan, onImported, onClose }: ImportPanelProps & { plan: Plan }) {
  const { taken, format } = plan;
  /** A file with a single secret, such as `.env`, has only its file name to go by. */
  const [name, setName] = useState(plan.secrets.length === 1 ? plan.secrets[0]?.path : undefined);
  const secrets =
    name === undefined ? plan.secrets : plan.secrets.map((one) => ({ ...one, path: tidied(name) }));
  const [replaces, setReplaces] = useState(false);
  const [isWhole, setWhole] = useState(false);
  const [rejected, setRejected] = useState<readonly Rejected[] | undefined>(undefined);
  const { progress, cancelled, isBusy, error, transfer, cancel } = useTransfer();
  const clashes = secrets.filter(({ path }) => taken.has(path));
  const wanted = replaces ? secrets : secrets.filter(({ path }) => !taken.has(path));
  const count = numberText(wanted.length);
  const write = (): Promise<void> =>
    transfer(async (options) => {
      if (name !== undefined && /^$|\/$/.test(pathOfTyped(name))) throw new Error(t.nameMissing);
      const replaced = new Set(replaces ? clashes.map(({ path }) => path) : []);
      setRejected(await importInto(mount, folder, wanted, { ...options, replaced }));
    }).finally(onImported);
  const isDone = rejected !== undefined || cancelled !== undefined;
  return (
    <Form onSubmit={() => void write()}>
      <h3>{fill(t.importFound, { format, count: numberText(secrets.length) })}</h3>
      {name !== undefined && !isDone && <Field label={t.secretName} value={name} onValue={setName} isCode />}
      <ul class="rows">
        {(isWhole ? secrets : secrets.slice(0, MAX_SHOWN)).map((secret) => (
          <Found
            key={secret.path}
            path={secret.path}
            keys={Object.keys(secret.data)}
            isTaken={taken.has(secret.path)}
          />
        ))}
      </ul>
      {!isWhole && secrets.length > MAX_SHOWN && (
        <ShowAll count={secrets.length} onShow={() => setWhole(true)} />
      )}
      <Warnings plan={plan} />
      {clashes.length > 0 && !isDone && (
        <Check
          label={fill(t.replaceExisting, { count: numberText(clashes.length) })}
          isOn={replaces}
          onChange={setReplaces}
          hint={mount.version === 2 ? t.replaceHint : undefined}
        />
      )}
      {progress && <ProgressBar label={t.importAll} progress={progress} onCancel={cancel} />}
      {cancelled && <Notice kind="plain">{fill(t.transferCancelled, { ...cancelled })}</Notice>}
      {rejected && (
        <Notice kind="good">
          {fill(t.imported, { count: numberText(wanted.length - rejected.length) })}
          {` ${fileAdvice(plan, wanted.length - rejected.length)}`}
        </Notice>
      )}
      {rejected && rejected.length > 0 && <NotWritten all={rejected} />}
      <Failure error={error} />
      {isDone ? (
        <div class="row">
          <Button class="primary" text={t.close} onClick={onClose} />
        </div>
      ) : (
        <SubmitRow
          submit={fill(t.importNow, { count })}
          isBusy={isBusy || wanted.length === 0}
          onCancel={isBusy ? undefined : onClose}
        />
      )}
    </Form>
  );
}

/** The file may be the only copy of what was skipped or misread. */
function fileAdvice({ secrets, leftOut, warnings = [] }: SecretFile, imported: number): string {
  const isComplete =
    imported === secrets.length &&
    warnings.length === 0 &&
    leftOut.every(({ why }) => why === "deleted" || why === "empty");
  return isComplete ? t.importedDeleteFile : t.importedPartly;
}

function Found({ path, keys, isTaken }: { path: string; keys: readonly string[]; isTaken: boolean }) {
  return (
    <li>
      <span class="code">{path}</span>
      <span class="muted grow">{keys.join(", ")}</span>
      {isTaken && <span class="tag bad">{t.existsAlready}</span>}
    </li>
  );
}

const REASONS: Readonly<Record<LeftOut["why"], string>> = {
  deleted: t.wasDeleted,
  attachment: t.isAttachment,
  empty: t.isEmpty,
  "no name and value": t.isNoPair,
  "set again later": t.isSetAgain,
  "not supported": t.isNotSupported,
};

function Warnings({ plan: { splitPaths, archivedPaths, leftOut, warnings = [] } }: { plan: Plan }) {
  const lines = [...new Set(warnings.map(({ line }) => line))].sort((a, b) => a - b).join(", ");
  return (
    <>
      {lines !== "" && <Notice kind="plain">{fill(t.checkValue, { place: ` (line ${lines})` })}</Notice>}
      {splitPaths.length > 0 && (
        <Notice kind="plain">{fill(t.fileSplitFields, { paths: splitPaths.join(", ") })}</Notice>
      )}
      {archivedPaths.length > 0 && (
        <Notice kind="plain">{fill(t.fileArchivedItems, { paths: archivedPaths.join(", ") })}</Notice>
      )}
      {leftOut.length > 0 && <NotTaken all={leftOut} />}
    </>
  );
}

function NotTaken({ all }: { all: readonly LeftOut[] }) {
  return (
    // A duplicate key can lose a value, which the user must see.
    <details open={all.some(({ why }) => why === "set again later")}>
      <summary>
        {t.leftOut} <span class="muted">{fill(t.countOf, { count: all.length })}</span>
      </summary>
      <ul class="rows">
        {all.map(({ name, why }, at) => (
          <li key={at}>
            <span class="code">{name}</span> <span class="muted">{REASONS[why]}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}

function NotWritten({ all }: { all: readonly Rejected[] }) {
  return (
    <Notice kind="bad">
      <p>{fill(t.notWritten, { count: numberText(all.length) })}</p>
      <ul>
        {all.map(({ path, error }) => (
          <li key={path}>
            <span class="code">{path}</span>: {messageOf(error)}
          </li>
        ))}
      </ul>
    </Notice>
  );
}
