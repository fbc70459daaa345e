import { useCallback, useEffect, useMemo, useState } from "preact/hooks";
import type { ApiError } from "../../api/client.ts";
import { hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { crumbsOf, Head } from "../../parts/crumbs.tsx";
import { download } from "../../parts/download.ts";
import { Icon } from "../../parts/icon.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { Link } from "../../parts/link.tsx";
import { LongList } from "../../parts/long-list.tsx";
import { AddButton, May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { Failure, LoadingOrFailure } from "../../parts/notice.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { useOpenPanel } from "../../parts/open-panel.ts";
import { Pin } from "../../parts/pin.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import type { Mount } from "../../state/mounts.ts";
import { namesFromPolicies } from "../../state/names-from-policies.ts";
import { useRedirect } from "../../state/place.ts";
import { useKept } from "../../state/screen-memory.ts";
import { useAction } from "../../state/use-loaded.ts";
import { useMedia } from "../../state/use-media.ts";
import { type Pages, type PartOfList, useAllPages, usePages } from "../../state/use-pages.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, numberText, t } from "../../texts/texts.ts";
import { LookInSnapshot } from "../cluster/look-in-snapshot.tsx";
import { MountSettings } from "../mount-settings.tsx";
import { EnvironmentsPanel, stagesIn } from "./environments-panel.tsx";
import { Facts, factsLoader } from "./folder-facts.tsx";
import { valuesPath } from "./kv.ts";
import { listAll, listPage } from "./names.ts";
import { NewSecret } from "./new-secret.tsx";
import { exportFolder, removeAll } from "./transfer.ts";
import { TransferPanel } from "./transfer-panel.tsx";

const AccessPanel = laterScreen("AccessPanel");
const ImportPanel = laterScreen("ImportPanel");

export function Folder({ mount, folder }: { mount: Mount; folder: string }) {
  const { open, show, close } = useOpenPanel<
    "new" | "transfer" | "import" | "settings" | "compare" | "access"
  >();
  const found = useNames(mount, folder);
  const title = folder === "" ? mount.path : `${folder.split("/").at(-2)}/`;
  const isMount = folder === "" && mount.type === "kv";
  const { items: names = NO_NAMES } = found;
  const hasStages = useMemo(() => stagesIn(names).length > 1, [names]);
  const compare = () => show("compare");
  return (
    <>
      <Head title={title} above={crumbsOf([t.secrets, "secrets/"], mount.path, folder)} isCode>
        <AddButton isMain at={valuesPath(mount, folder)} text={t.newSecret} onClick={() => show("new")} />
        {hasStages && <Button text={t.compareEnvironments} onClick={compare} />}
        <FolderMenu
          mount={mount}
          folder={folder}
          onTransfer={() => show("transfer")}
          onImport={() => show("import")}
          onAccess={() => show("access")}
          onCompare={!hasStages && names.length > 1 ? compare : undefined}
          onSettings={isMount ? () => show("settings") : undefined}
          onChange={found.reload}
        />
      </Head>
      {open === "new" && <NewSecret mounts={[mount]} folder={folder} onClose={close} />}
      {open === "transfer" && <TransferPanel mount={mount} path={folder} onClose={close} />}
      {open === "import" && (
        <ImportPanel mount={mount} folder={folder} onImported={found.reload} onClose={close} />
      )}
      {open === "access" && <AccessPanel mount={mount} folder={folder} onClose={close} />}
      {open === "settings" && <MountSettings mount={mount} to="secrets/" onClose={close} />}
      {open === "compare" && (
        <EnvironmentsPanel mount={mount} folder={folder} names={names} onClose={close} />
      )}
      <NameList path={mount.path + folder} hasFacts={mount.version === 2} title={title} found={found} />
    </>
  );
}

const NO_NAMES: readonly string[] = [];

interface FolderNames extends Pages<string> {
  /** The folder may not be listed: the names are those in the policies. */
  readonly rejection: ApiError | undefined;
}

function useNames(mount: Mount, folder: string): FolderNames {
  const [rejection, setRejection] = useState<ApiError | undefined>(undefined);
  const load = async (after: string, signal: AbortSignal): Promise<PartOfList<string>> => {
    try {
      return await listPage(mount, folder, { after, signal });
    } catch (error) {
      if (!hasStatus(error, 403) || after !== "") throw error;
      const items = await namesFromPolicies(mount, folder);
      setRejection(error);
      return { items, next: undefined };
    }
  };
  return { ...usePages(load, mount.path + folder), rejection };
}

interface NameListProps {
  /** With its mount. */
  path: string;
  hasFacts: boolean;
  title: string;
  found: FolderNames;
}

const MANY = 8;

/** As in content.css, where the facts of a row are below its name. */
const NARROW = "(max-width: 60rem)";
const NARROW_ROW_PX = 64;

/** The arrow key leads from the filter, or from a screen that was just opened, into the list. */
function enterList(event: KeyboardEvent): void {
  const isOutside = (event.target as HTMLElement).matches("body, main, main > [type=search]");
  const first = document.querySelector<HTMLElement>(".long a");
  if (event.key !== "ArrowDown" || !isOutside || !first || first.getBoundingClientRect().top < 0) return;
  event.preventDefault();
  first.focus();
}

function useRow(path: string, names: readonly string[] | undefined) {
  const factsOf = useMemo(() => names && factsLoader(path, names), [names]);
  return useCallback(
    (name: string) => (
      <div class="pick secret-row">
        <Link to={`secrets/${path}${name}`} class="name">
          <Icon name={name.endsWith("/") ? "folder" : "secret"} />
          <span class="code">{name}</span>
        </Link>
        {factsOf && !name.endsWith("/") && <Facts name={name} factsOf={factsOf} />}
        {!name.endsWith("/") && <Pin path={path + name} />}
      </div>
    ),
    [factsOf],
  );
}

function NameList({ path, hasFacts, title, found }: NameListProps) {
  const [filter, setFilter] = useKept("filter", "");
  const { items: names, isWhole, isLoading, error, rejection, loadMore } = found;
  const wanted = filter.toLowerCase();
  useAllPages(found, wanted !== "");
  const shown = useMemo(
    () => (names ?? []).filter((name) => name.toLowerCase().includes(wanted)),
    [names, wanted],
  );
  const row = useRow(path, hasFacts && !rejection ? names : undefined);
  const rowPx = useMedia(NARROW) && hasFacts ? NARROW_ROW_PX : undefined;
  useEffect(() => {
    document.addEventListener("keydown", enterList);
    return () => document.removeEventListener("keydown", enterList);
  }, []);
  if (!names) return <LoadingOrFailure error={error} />;
  const count = numberText(names.length);
  return (
    <>
      <Failure error={error} />
      {rejection && (
        <>
          <MissingList
            error={rejection}
            to={(name) => `secrets/${name.startsWith(path) ? "" : path}${name}`}
          />
          <p class="muted">{names.length > 0 ? t.fromPolicies : t.maybeMore}</p>
        </>
      )}
      {names.length > MANY && (
        <input
          type="search"
          aria-label={t.filter}
          placeholder={fill(isWhole ? t.filterOf : t.filterOfMore, { count })}
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
      )}
      {filter !== "" && (
        <p class="hint" role="status">
          {fill(isWhole ? t.filtered : t.filteredSoFar, { found: numberText(shown.length), count })}
        </p>
      )}
      {names.length === 0 && !rejection && (
        <p class="empty">
          {t.emptyFolder} <LookInSnapshot path={path} />
        </p>
      )}
      {shown.length > 0 && (
        <LongList items={shown} label={title} keyOf={asItIs} row={row} rowPx={rowPx} onEnd={loadMore} />
      )}
      {!isWhole && <Button disabled={isLoading} text={t.showMore} onClick={loadMore} />}
    </>
  );
}

function asItIs(name: string): string {
  return name;
}

interface FolderMenuProps {
  mount: Mount;
  folder: string;
  onTransfer(): void;
  onImport(): void;
  onAccess(): void;
  onCompare?: (() => void) | undefined;
  /** The first folder of a mount also has the settings of the mount. */
  onSettings?: (() => void) | undefined;
  onChange(): void;
}

function FolderMenu({
  mount,
  folder,
  onTransfer,
  onImport,
  onAccess,
  onCompare,
  onSettings,
  onChange,
}: FolderMenuProps) {
  const redirect = useRedirect();
  const { error, run } = useAction();
  const { progress, error: failure, transfer, cancel } = useTransfer();
  const save = (): Promise<void> =>
    transfer(async (options) => {
      const secrets = await exportFolder(mount, folder, options);
      const name = (mount.path + folder).replace(/\/$/, "").replaceAll("/", "-");
      download(`${name}.json`, JSON.stringify(secrets, null, 2));
    });
  const remove = (): Promise<void> =>
    run(async () => {
      const names = await listAll(mount, folder);
      const path = mount.path + folder;
      const question = fill(t.removeFolderQuestion, { path, count: numberText(names.length) });
      if (!(await confirmed(question, t.removeForGood, folder))) return;
      await transfer(async (options) => {
        await removeAll(mount, names, options);
        redirect(`secrets/${mount.path}${folder.replace(/[^/]+\/$/, "")}`);
      });
      onChange();
    });
  return (
    <>
      <Menu>
        <Button text={t.copyOrMove} onClick={onTransfer} />
        {onCompare && <Button text={t.compareEnvironments} onClick={onCompare} />}
        {mount.type !== "cubbyhole" && (
          <May to={["write"]} at="sys/policies/acl/">
            <Button text={t.giveAccess} onClick={onAccess} />
          </May>
        )}
        <Button text={t.exportAll} onClick={save} />
        <May to={["write"]} at={valuesPath(mount, folder)}>
          <Button text={t.importAll} onClick={onImport} />
        </May>
        {folder !== "" && (
          <May to={["delete"]} at={`${mount.path}${mount.version === 2 ? "metadata/" : ""}${folder}`}>
            <Button class="danger" text={t.removeForGood} onClick={remove} />
          </May>
        )}
        {onSettings && <Button text={t.mountSettings} onClick={onSettings} />}
      </Menu>
      {progress && <ProgressBar label={mount.path + folder} progress={progress} onCancel={cancel} />}
      <Failure error={error ?? failure} />
    </>
  );
}
