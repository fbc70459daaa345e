// Environments side by side: one row per key, one column per environment. No value is shown.
import { useRef, useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Check } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { Failure, LoadingOrFailure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { type Column, Table } from "../../parts/table.tsx";
import type { Mount } from "../../state/mounts.ts";
import { usePages } from "../../state/use-pages.ts";
import { fill, numberText, t } from "../../texts/texts.ts";
import { type ComparedKey, compareSecrets, type Environments, listEnvironments } from "./environments.ts";

const MAX_COLUMNS = 6;
const MAX_SUGGESTED = 200;
/** Each is read once per environment, and each read is audited. */
const SECRETS_A_PAGE = 20;

const STAGES = ["dev", "test", "qa", "uat", "stag", "preprod", "prod"];

/** The names that look like environments, in the order of deployment. */
export function stagesIn(names: readonly string[]): readonly string[] {
  const folders = names.filter((name) => name.endsWith("/"));
  const stages = (all: readonly string[]): readonly string[] =>
    STAGES.flatMap((stage) =>
      all
        .filter((name) => name.toLowerCase().startsWith(stage))
        // Prefers `dev/` to `dev-eu/`.
        .sort((a, b) => a.length - b.length)
        .slice(0, 1),
    );
  return stages(stages(folders).length > 0 ? folders : names).slice(-MAX_COLUMNS);
}

interface EnvironmentsPanelProps {
  mount: Mount;
  folder: string;
  /** Those in the folder. */
  names: readonly string[];
  onClose(): void;
}

export function EnvironmentsPanel({ mount, folder, names, onClose }: EnvironmentsPanelProps) {
  const [chosen, setChosen] = useState(() => stagesIn(names));
  const [found, setFound] = useState<Environments | undefined>(undefined);
  const folders = names.filter((name) => name.endsWith("/"));
  const compare = async (): Promise<void> => {
    setFound(undefined);
    const paths = new Set(
      chosen.map(
        (name) => folder + name + (folders.includes(`${name}/`) && !names.includes(name) ? "/" : ""),
      ),
    );
    const kinds = new Set([...paths].map((path) => path.endsWith("/")));
    if (paths.size < 2 || paths.size > MAX_COLUMNS || kinds.size > 1)
      throw new Error(fill(t.environmentsCount, { count: MAX_COLUMNS }));
    setFound(await listEnvironments(mount, [...paths]));
  };
  const options = (folders.length > 1 ? folders : names).slice(0, MAX_SUGGESTED);
  return (
    <Panel title={t.compareEnvironments} text={t.environmentsHint}>
      <SubmitForm submit={t.compare} onSubmit={compare} onCancel={onClose} isOpened>
        <NamesField label={t.environments} names={chosen} onNames={setChosen} options={options} keepsCommas />
      </SubmitForm>
      {found && <Result mount={mount} folder={folder} found={found} />}
    </Panel>
  );
}

function columnsOf(to: string, names: readonly string[]): readonly Column<ComparedKey>[] {
  const textOf = ({ cells }: ComparedKey, at: number): string => {
    const cell = cells[at];
    if (typeof cell !== "number") return cell === "denied" ? t.cellDenied : t.cellMissing;
    if (cell < at) return fill(t.cellSame, { name: names[cell] ?? "" });
    return cells.slice(0, at).some(Number.isInteger) ? t.cellDifferent : t.cellSet;
  };
  const styleOf = ({ cells }: ComparedKey, at: number): string =>
    cells[at] === "missing" ? "bad" : Number(cells[at]) < at ? "good" : "";
  return [
    {
      title: t.columnKey,
      value: ({ secret, key }) => `${secret} ${key}`,
      cell: ({ secret, key }) => (
        <span class="code">
          <span class="muted">{secret}</span> {key}
        </span>
      ),
      isLong: true,
    },
    ...names.map(
      (name, at): Column<ComparedKey> => ({
        title: name,
        value: (row) => textOf(row, at),
        cell: (row) => (
          <Link to={to + name + row.secret} class={`tag ${styleOf(row, at)}`}>
            {textOf(row, at)}
          </Link>
        ),
      }),
    ),
  ];
}

function Result({ mount, folder, found }: { mount: Mount; folder: string; found: Environments }) {
  const { paths, secrets, listed } = found;
  const [hidesSame, setHidesSame] = useState(false);
  const read = useRef(0);
  const names = paths.map((path) => path.slice(folder.length));
  const [columns] = useState(() => columnsOf(`secrets/${mount.path}${folder}`, names));
  const { items, error, isWhole, isLoading, loadMore } = usePages(async (after) => {
    const end = Number(after) + SECRETS_A_PAGE;
    const rows = await compareSecrets(mount, found, secrets.slice(Number(after), end));
    read.current = Math.min(end, secrets.length);
    return { items: rows, next: end < secrets.length ? String(end) : undefined };
  }, "");
  if (!items) return <LoadingOrFailure error={error} />;
  const shown = hidesSame ? items.filter(({ cells }) => cells.some((cell) => cell !== 0)) : items;
  const unlisted = names.flatMap((name, at) => listed[at]?.denied.map((below) => name + below) ?? []);
  return (
    <>
      <Check label={t.onlyDifferences} isOn={hidesSame} onChange={setHidesSame} />
      <Table label={t.environments} items={shown} columns={columns} most={Number.POSITIVE_INFINITY} />
      <Failure error={error} />
      <p class="row">
        {!isWhole && <Button disabled={isLoading} text={t.compareMore} onClick={loadMore} />}
        <span class="hint" role="status">
          {fill(t.secretsCompared, { done: numberText(read.current), all: numberText(secrets.length) })}{" "}
          {unlisted.length > 0 && fill(t.notAllRead, { mounts: unlisted.join(", ") })}
        </span>
      </p>
    </>
  );
}
