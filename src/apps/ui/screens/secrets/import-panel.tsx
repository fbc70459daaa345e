// Previews and imports a file of secrets into a folder.

import { useState } from "preact/hooks";
import type {
  AmbiguousFile,
  FoundSecret,
  LeftOut,
  ReadOptions,
  SecretFile,
} from "#lib/secret-files/secret-file.ts";
import { Button } from "../../parts/button.tsx";
import { Check, Field, Form } from "../../parts/field.tsx";
import { FileButton } from "../../parts/file-button.tsx";
import { ShowAll } from "../../parts/name-list.tsx";
import { Failure, messageOf, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, numberText, t } from "../../texts/texts.ts";
import { AmbiguousFileError, LockedFileError, readFile } from "./file-reader.ts";
import { listAll } from "./names.ts";
import { pathInMount, pathOfTyped, tidied } from "./new-secret.tsx";
import { importInto, type Rejected, type Replaced, readReplaced } from "./transfer.ts";

interface ImportPanelProps {
  mount: Mount;
  folder: string;
  onImported(): void;
  onClose(): void;
}

/** The content of a file, and the paths below the mount that are taken. */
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
      setPlan({ ...content, taken: new Set(names) });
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

const NOTHING: Replaced = new Map();

/** The user's choices, and the secrets that the import writes with them. */
function useChoices({ mount, folder, plan }: ImportPanelProps & { plan: Plan }) {
  /** A file with a single secret, such as `.env`, has only its file name to go by. */
  const proposed = plan.secrets.length === 1 ? plan.secrets[0]?.path : undefined;
  const [name, setName] = useState(proposed);
  const secrets = plan.secrets.map((one) => ({
    ...one,
    path: name === undefined ? folder + one.path : pathInMount(mount, folder, tidied(name)),
  }));
  const [replaces, setReplaces] = useState(false);
  const clashes = secrets.map(({ path }) => path).filter((path) => plan.taken.has(path));
  const paths = replaces ? clashes : [];
  const stored = useLoaded((signal) => readReplaced(mount, paths, signal), [paths]);
  return {
    ...{ name, setName, secrets, replaces, setReplaces, clashes },
    isRenamed: name !== proposed,
    wanted: replaces ? secrets : secrets.filter(({ path }) => !plan.taken.has(path)),
    /** `undefined` until they are read. */
    replaced: paths.length === 0 ? NOTHING : stored.value,
    readError: stored.error,
  };
}

function Planned(props: ImportPanelProps & { plan: Plan }) {
  const { mount, plan, onImported, onClose } = props;
  const { name, setName, secrets, replaces, setReplaces, clashes, wanted, replaced, ...more } =
    useChoices(props);
  const [isWhole, setWhole] = useState(false);
  const [rejected, setRejected] = useState<readonly Rejected[] | undefined>(undefined);
  const { progress, cancelled, isBusy, error, transfer, cancel } = useTransfer();
  const write = (): Promise<void> =>
    transfer(async (options) => {
      if (name !== undefined && (/^$|\/$/.test(pathOfTyped(name)) || secrets[0]?.path === ""))
        throw new Error(t.nameMissing);
      if (replaced) setRejected(await importInto(mount, wanted, { ...options, replaced }));
    }).finally(onImported);
  const isDone = rejected !== undefined || cancelled !== undefined;
  useUnsaved(more.isRenamed && !isDone);
  const imported = rejected ? wanted.length - rejected.length : 0;
  return (
    <Form onSubmit={() => void write()}>
      <h3>{fill(t.importFound, { format: plan.format, count: numberText(secrets.length) })}</h3>
      {name !== undefined && !isDone && <Field label={t.secretName} value={name} onValue={setName} isCode />}
      <ul class="rows">
        {(isWhole ? secrets : secrets.slice(0, MAX_SHOWN)).map((secret) => (
          <Found key={secret.path} mount={mount} secret={secret} taken={plan.taken} replaced={replaced} />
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
      {imported > 0 && (
        <Notice kind={imported === wanted.length ? "good" : "plain"}>
          {`${fill(t.imported, { count: numberText(imported) })} ${fileAdvice(plan, imported)}`}
        </Notice>
      )}
      {rejected && rejected.length > 0 && <NotWritten all={rejected} />}
      <Failure error={error ?? more.readError} />
      {isDone ? (
        <div class="row">
          <Button class="primary" text={t.close} onClick={onClose} />
        </div>
      ) : (
        <SubmitRow
          submit={fill(t.importNow, { count: numberText(wanted.length) })}
          isBusy={isBusy || wanted.length === 0 || !replaced}
          onCancel={isBusy ? undefined : onClose}
        />
      )}
    </Form>
  );
}

/** The file may be the only copy of what was skipped or misread. */
function fileAdvice({ secrets, leftOut, warnings = [] }: SecretFile, imported: number): string {
  const isComplete =
    imported === secrets.length && leftOut.every(({ why }) => why === "deleted" || why === "empty");
  if (!isComplete) return t.importedPartly;
  return warnings.length === 0 ? t.importedDeleteFile : t.importedAmbiguous;
}

interface FoundProps {
  mount: Mount;
  secret: FoundSecret;
  taken: Plan["taken"];
  replaced: Replaced | undefined;
}

function Found({ mount, secret: { path, data }, taken, replaced }: FoundProps) {
  const stored = replaced?.get(path)?.data;
  const lost = Object.keys(stored ?? {}).filter((key) => !Object.hasOwn(data, key));
  return (
    <li>
      <span class="code">{mount.path + path}</span>
      <span class="muted grow">{Object.keys(data).join(", ")}</span>
      {taken.has(path) && <span class="tag bad">{t.existsAlready}</span>}
      {lost.length > 0 && <span class="hint wrong">{fill(t.removesKeys, { names: lost.join(", ") })}</span>}
      {replaced?.has(path) && !stored && <span class="hint wrong">{t.removesOtherKeys}</span>}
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
