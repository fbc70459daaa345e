// A secret: its values, its versions and its metadata.

import { useEffect, useState } from "preact/hooks";
import { formatEnv } from "#lib/secret-files/env-file.ts";
import { send } from "../../api/client.ts";
import { type JsonObject, numberOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { useCopied } from "../../parts/copy.tsx";
import { crumbsOf, Head } from "../../parts/crumbs.tsx";
import { download } from "../../parts/download.ts";
import { Icon } from "../../parts/icon.tsx";
import { May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { Failure, messageOf, Notice, Waiting, WayOn } from "../../parts/notice.tsx";
import { useOpenPanel } from "../../parts/open-panel.ts";
import { Panel } from "../../parts/panel.tsx";
import { Pin } from "../../parts/pin.tsx";
import { ACTIVITY } from "../../state/activity.ts";
import { recordVisit } from "../../state/bookmarks.ts";
import { loadCapabilities } from "../../state/capabilities.ts";
import type { Mount } from "../../state/mounts.ts";
import { place, useRedirect } from "../../state/place.ts";
import { useStore } from "../../state/store.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { RequestState, RequestWriteAccess } from "../access/access-requests.tsx";
import { ActivityOf } from "../activity/activity-list.tsx";
import { LookInSnapshot } from "../cluster/look-in-snapshot.tsx";
import { SUBJECTS, WhoCanRead } from "../policies/who-may.tsx";
import { ShareForm } from "../share/one-time-link.tsx";
import { Details } from "./details.tsx";
import { aclPaths, deleteSecret, readMetadata, readSecret, removeSecret, valuesPath } from "./kv.ts";
import { listPage } from "./names.ts";
import { SecretEditor } from "./secret-editor.tsx";
import { SecretValues } from "./secret-values.tsx";
import { newestOf, queryOfSeen, requireNewest, type Seen } from "./seen-secret.ts";
import { TransferPanel } from "./transfer-panel.tsx";
import { Versions } from "./versions.tsx";

interface SecretProps {
  mount: Mount;
  path: string;
}

function useSecret({ mount, path }: SecretProps) {
  const redirect = useRedirect();
  /** 0 for the newest one. */
  const version = numberOf(useStore(place).query.get("version"));
  // Unlike a reload, a new reason discards the values that a save has replaced.
  const [saves, setSaves] = useState(0);
  const secret = useLoaded(() => readSecret(mount, path, version), [mount.path, path, version, saves]);
  const { value: metadata, ...described } = useLoaded(() => readMetadata(mount, path), [mount.path, path]);
  const reload = (): void => {
    secret.reload();
    described.reload();
  };
  const showNewest = (): void => {
    if (version !== 0) redirect(`secrets/${mount.path}${path}`, "replace");
    reload();
  };
  const { value, error, isLoading } = secret;
  const isMissing = !isLoading && !error && !value;
  const newest: Seen | undefined = (version === 0 ? value : undefined) ?? (metadata && newestOf(metadata));
  return {
    version,
    secret,
    metadata,
    reloadMetadata: described.reload,
    reload,
    showNewest,
    newest,
    discardValues: () => setSaves((count) => count + 1),
    mayNotRead: hasStatus(error, 403),
    isMissing,
    editing: {
      initial: value?.data ?? {},
      newest: isMissing && mount.version === 2 ? 0 : newest?.version,
      isCurrent: version === 0 && value?.data !== undefined,
      isUnread: error !== undefined,
    },
  };
}

/** Records the visit for the home screen and the empty search. */
function useVisit({ mount, path }: SecretProps, isThere: boolean, isMissing: boolean): void {
  useEffect(() => {
    if (isThere || isMissing) void recordVisit(mount.path + path, isThere);
  }, [isThere, isMissing]);
}

/** Opens a folder whose URL lacks the trailing slash. */
function useFolderRedirect({ mount, path }: SecretProps, isMissing: boolean): void {
  const redirect = useRedirect();
  useEffect(() => {
    if (!isMissing) return undefined;
    const ended = new AbortController();
    const look = async (): Promise<void> => {
      const { items } = await listPage(mount, `${path}/`, { signal: ended.signal });
      if (items.length > 0 && !ended.signal.aborted) redirect(`secrets/${mount.path}${path}/`, "replace");
    };
    // Without permission to list, the screen reports only that the secret does not exist.
    look().catch(() => {});
    return () => ended.abort();
  }, [isMissing]);
}

type Part = "share" | "transfer";

interface OpenPanelProps extends SecretProps {
  open: Part | "editor" | undefined;
  found: ReturnType<typeof useSecret>;
  onClose(): void;
}

/** The opened form, shown above the values. */
function OpenPanel({ open, found, ...props }: OpenPanelProps) {
  const { value } = found.secret;
  if (open === "share" && value)
    return <SharePanel key={found.version} {...props} shown={value} onOutdated={found.reload} />;
  return open === "transfer" ? <TransferPanel {...props} /> : null;
}

interface ButtonsProps extends SecretProps {
  found: ReturnType<typeof useSecret>;
  open: Part | "editor" | undefined;
  onOpen(part: Part | "editor"): void;
}

function Buttons({ mount, path, found, open, onOpen }: ButtonsProps) {
  const { secret, mayNotRead, isMissing, version } = found;
  const toEdit = isMissing ? t.createIt : version > 0 ? t.editAsNew : t.edit;
  return (
    <>
      {(secret.value || mayNotRead || isMissing) && (
        <May to={["write"]} at={valuesPath(mount, path)}>
          <Button class="primary" text={toEdit} onClick={() => onOpen("editor")} />
        </May>
      )}
      {secret.value?.data && (
        <Button aria-expanded={open === "share"} text={t.shareOnce} onClick={() => onOpen("share")} />
      )}
      {secret.value && (
        <SecretMenu
          mount={mount}
          path={path}
          data={secret.value.data}
          newest={found.newest}
          isCurrent={found.editing.isCurrent}
          onTransfer={() => onOpen("transfer")}
          onOutdated={found.showNewest}
        />
      )}
    </>
  );
}

export function SecretScreen({ mount, path }: SecretProps) {
  const found = useSecret({ mount, path });
  const { version, secret, metadata, reload, showNewest, mayNotRead, isMissing } = found;
  useFolderRedirect({ mount, path }, isMissing);
  useVisit({ mount, path }, secret.value !== undefined, isMissing);
  // The parts of the screen load one after another, so their capabilities are requested up front.
  useEffect(() => [...aclPaths(mount, path), SUBJECTS, ACTIVITY].forEach(loadCapabilities), []);
  const { open, show, close } = useOpenPanel<Part | "editor">();
  // The editor contains the values of the version that was shown.
  useEffect(close, [version]);
  const [isSaved, setSaved] = useState(false);
  const saved = (): void => {
    close();
    setSaved(true);
    found.discardValues();
    showNewest();
  };
  const isEditing = open === "editor";
  return (
    <>
      <Head
        title={path.split("/").at(-1) ?? path}
        above={crumbsOf([t.secrets, "secrets/"], mount.path, path)}
        isCode
      >
        <Pin path={mount.path + path} />
        {!isEditing && <Buttons mount={mount} path={path} found={found} open={open} onOpen={show} />}
      </Head>
      <RequestState path={valuesPath(mount, path)} />
      {mayNotRead ? (
        <Notice kind="plain">
          <p>{messageOf(secret.error)}</p>
          <WayOn error={secret.error} />
          <May to={["write"]} at={valuesPath(mount, path)}>
            <p>{t.writeOnly}</p>
          </May>
        </Notice>
      ) : (
        <Failure error={secret.error} />
      )}
      {/* Users with read access see the new version instead. */}
      {mayNotRead && isSaved && !isEditing && <Notice kind="good">{t.saved}</Notice>}
      {secret.isLoading && !secret.value && !secret.error && <Waiting />}
      {isMissing && !isEditing && (
        <p class="empty">
          {t.noSecret} <LookInSnapshot path={mount.path + path} />
        </p>
      )}
      <OpenPanel open={open} mount={mount} path={path} found={found} onClose={close} />
      {isEditing ? (
        <SecretEditor
          mount={mount}
          path={path}
          {...found.editing}
          onConflict={found.reloadMetadata}
          onSaved={saved}
          onCancel={() => {
            close();
            secret.reload();
          }}
        />
      ) : (
        secret.value && <SecretValues secret={secret.value} />
      )}
      {metadata?.versions[0]?.isDestroyed && (
        <p>
          <LookInSnapshot path={mount.path + path} />
        </p>
      )}
      {metadata && (
        <>
          <Versions
            mount={mount}
            path={path}
            metadata={metadata}
            shown={version || metadata.current}
            onChange={isEditing ? reload : showNewest}
          />
          <Details mount={mount} path={path} metadata={metadata} onChange={found.reloadMetadata} />
        </>
      )}
      <Reports mount={mount} path={path} isThere={secret.value !== undefined || mayNotRead} />
    </>
  );
}

/** Only its own token can read a cubbyhole, whatever the policies allow, and activity omits its names. */
function Reports({ mount, path, isThere }: SecretProps & { isThere: boolean }) {
  if (mount.type === "cubbyhole") return null;
  return (
    <>
      {isThere && <WhoCanRead path={valuesPath(mount, path)} />}
      <ActivityOf title={t.whoUsedIt} filter={{ path: mount.path + path }} />
    </>
  );
}

interface SharePanelProps extends SecretProps {
  shown: Seen;
  onOutdated(): void;
  onClose(): void;
}

function SharePanel({ shown, onClose, ...secret }: SharePanelProps) {
  const wrap = async (wrapTtl: string) => {
    const query = await queryOfSeen(secret, shown);
    return send({ method: "GET", path: valuesPath(secret.mount, secret.path), query, wrapTtl });
  };
  return (
    <Panel title={t.shareOnce} text={t.shareHint}>
      <ShareForm wrap={wrap} onCancel={onClose} />
    </Panel>
  );
}

interface SecretMenuProps extends SecretProps {
  data: JsonObject | undefined;
  /** `undefined` if it is unknown. */
  newest: Seen | undefined;
  /** Whether `data` is the newest version. */
  isCurrent: boolean;
  onTransfer(): void;
  onOutdated(): void;
}

function SecretMenu({ data, newest, isCurrent, onTransfer, ...secret }: SecretMenuProps) {
  const { mount, path } = secret;
  const redirect = useRedirect();
  const { error, run } = useAction();
  const [isCopied, copyNow] = useCopied();
  const name = path.split("/").at(-1) ?? path;
  const remove = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.removeQuestion, { path: mount.path + path }), t.removeForGood))) return;
      if (newest) await requireNewest(secret, newest, t.changedBeforeDelete);
      await removeSecret(mount, path);
      redirect(`secrets/${mount.path}${path.slice(0, path.lastIndexOf("/") + 1)}`);
    });
  const deleteLatest = (seen: Seen): Promise<void> =>
    run(async () => {
      const question = fill(t.deleteLatestQuestion, { path: mount.path + path, version: seen.version });
      if (!(await confirmed(question, t.delete))) return;
      await requireNewest(secret, seen, t.changedBeforeDelete);
      await deleteSecret(mount, path);
      secret.onOutdated();
    });
  return (
    <>
      {isCopied && (
        <span class="done" role="status">
          <Icon name="check" /> {t.copied}
        </span>
      )}
      <Menu>
        {data && (
          <>
            <Button
              text={t.copyJson}
              onClick={() => run(() => copyNow(JSON.stringify(data, null, 2), true))}
            />
            <Button
              text={t.saveJson}
              onClick={() => download(`${name}.json`, JSON.stringify(data, null, 2))}
            />
            <Button text={t.saveEnv} onClick={() => download(`${name}.env`, formatEnv(data))} />
            <Button text={t.copyOrMove} onClick={onTransfer} />
          </>
        )}
        <RequestWriteAccess path={valuesPath(mount, path)} />
        {mount.version === 2 && isCurrent && newest && (
          <May to={["delete"]} at={valuesPath(mount, path)}>
            <Button text={t.deleteLatest} onClick={() => deleteLatest(newest)} />
          </May>
        )}
        <May to={["delete"]} at={`${mount.path}${mount.version === 2 ? "metadata/" : ""}${path}`}>
          <Button class="danger" text={t.removeForGood} onClick={remove} />
        </May>
      </Menu>
      <Failure error={error} />
    </>
  );
}
