// The names in a folder of secrets.
import { useCallback, useMemo, useState } from "preact/hooks";
import type { ApiError } from "../../api/client.ts";
import { hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { crumbsOf, Head } from "../../parts/crumbs.tsx";
import { Icon } from "../../parts/icon.tsx";
import { Link } from "../../parts/link.tsx";
import { LongList } from "../../parts/long-list.tsx";
import { AddButton } from "../../parts/may.tsx";
import { Failure, LoadingOrFailure, messageOf, Notice, WayOn } from "../../parts/notice.tsx";
import { Pin } from "../../parts/pin.tsx";
import type { Mount } from "../../state/mounts.ts";
import { namesFromPolicies } from "../../state/names-from-policies.ts";
import { useKept } from "../../state/screen-memory.ts";
import { type Pages, type PartOfList, useAllPages, usePages } from "../../state/use-pages.ts";
import { fill, numberText, t } from "../../texts/texts.ts";
import { MountSettings } from "../mount-settings.tsx";
import { FolderMenu } from "./folder-menu.tsx";
import { ImportPanel } from "./import-panel.tsx";
import { valuesPath } from "./kv.ts";
import { listPage } from "./names.ts";
import { NewSecret } from "./new-secret.tsx";
import { TransferPanel } from "./transfer-panel.tsx";

export function Folder({ mount, folder }: { mount: Mount; folder: string }) {
  const [open, setOpen] = useState<"new" | "transfer" | "import" | "settings" | undefined>(undefined);
  const found = useNames(mount, folder);
  const title = folder === "" ? mount.path : `${folder.split("/").at(-2)}/`;
  const isMount = folder === "" && mount.type === "kv";
  const close = (): void => setOpen(undefined);
  return (
    <>
      <Head title={title} above={crumbsOf([t.secrets, "secrets/"], mount.path, folder)} isCode>
        <AddButton isMain at={valuesPath(mount, folder)} text={t.newSecret} onClick={() => setOpen("new")} />
        <FolderMenu
          mount={mount}
          folder={folder}
          onTransfer={() => setOpen("transfer")}
          onImport={() => setOpen("import")}
          onSettings={isMount ? () => setOpen("settings") : undefined}
          onChange={found.reload}
        />
      </Head>
      {open === "new" && <NewSecret mounts={[mount]} folder={folder} onClose={close} />}
      {open === "transfer" && <TransferPanel mount={mount} path={folder} onClose={close} />}
      {open === "import" && (
        <ImportPanel mount={mount} folder={folder} onImported={found.reload} onClose={close} />
      )}
      {open === "settings" && <MountSettings mount={mount} to="secrets/" onClose={close} />}
      <NameList to={`secrets/${mount.path}${folder}`} title={title} found={found} />
    </>
  );
}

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
  /** URL below /ui/, which equals the API path. */
  to: string;
  title: string;
  found: FolderNames;
}

const MANY = 8;

function NameList({ to, title, found }: NameListProps) {
  const [filter, setFilter] = useKept("filter", "");
  const { items: names, isWhole, isLoading, error, rejection, loadMore } = found;
  const wanted = filter.toLowerCase();
  useAllPages(found, wanted !== "");
  const shown = useMemo(
    () => (names ?? []).filter((name) => name.toLowerCase().includes(wanted)),
    [names, wanted],
  );
  const row = useCallback(
    (name: string) => (
      <div class="pick">
        <Link to={to + name} class="name">
          <Icon name={name.endsWith("/") ? "folder" : "secret"} />
          <span class="code">{name}</span>
        </Link>
        {!name.endsWith("/") && <Pin path={to.slice("secrets/".length) + name} />}
      </div>
    ),
    [to],
  );
  if (!names) return <LoadingOrFailure error={error} />;
  const count = numberText(names.length);
  return (
    <>
      <Failure error={error} />
      {rejection && (
        <Notice kind="plain">
          <p>{messageOf(rejection)}</p>
          <p>{names.length > 0 ? t.fromPolicies : t.maybeMore}</p>
          <WayOn error={rejection} />
        </Notice>
      )}
      {names.length > MANY && (
        <input
          type="search"
          aria-label={t.filter}
          placeholder={fill(isWhole ? t.filterOf : t.filterOfMore, { count })}
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== "ArrowDown") return;
            event.preventDefault();
            document.querySelector<HTMLElement>(".long a")?.focus();
          }}
        />
      )}
      {filter !== "" && (
        <p class="hint" role="status">
          {fill(isWhole ? t.filtered : t.filteredSoFar, { found: numberText(shown.length), count })}
        </p>
      )}
      {names.length === 0 && !rejection && <p class="empty">{t.emptyFolder}</p>}
      {shown.length > 0 && <LongList items={shown} label={title} keyOf={asItIs} row={row} onEnd={loadMore} />}
      {!isWhole && <Button disabled={isLoading} text={t.showMore} onClick={loadMore} />}
    </>
  );
}

function asItIs(name: string): string {
  return name;
}
