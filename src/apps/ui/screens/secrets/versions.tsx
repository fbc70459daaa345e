// The versions of a secret: view, compare, restore, delete and destroy them.
import { useEffect, useState } from "preact/hooks";
import { isConflict } from "../../api/client.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Link } from "../../parts/link.tsx";
import { May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { ShowAll } from "../../parts/name-list.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useAction } from "../../state/use-loaded.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import { type ComparedVersions, Comparison } from "./comparison.tsx";
import { changeVersions, type Metadata, readSecret, type Version, writeSecret } from "./kv.ts";
import { newestOf, outdated, requireNewest, requireVersion, type SecretOnScreen } from "./seen-secret.ts";

interface VersionsProps {
  mount: Mount;
  path: string;
  metadata: Metadata;
  /** The displayed version. */
  shown: number;
  onChange(): void;
}

const MAX_SHOWN = 8;

function useComparison({ current, versions }: Metadata) {
  const [compared, setCompared] = useState<ComparedVersions | undefined>(undefined);
  /** The newest version on the screen when an action found that the secret had changed. */
  const [outdatedAt, setOutdatedAt] = useState<number | undefined>(undefined);
  const comparable = versions.filter((one) => !one.deleted && !one.isDestroyed).map((one) => one.number);
  useEffect(() => {
    if (outdatedAt === undefined || outdatedAt === current) return;
    if ([outdatedAt, current].every((one) => comparable.includes(one)))
      setCompared({ from: outdatedAt, to: current });
  }, [outdatedAt, current]);
  /**
   * Compares the newest version with the previous one, and others with the newest. A second click closes it.
   */
  const compare = (version: number): void => {
    const [to = version, previous = version] = comparable;
    const from = version === to ? previous : version;
    setCompared(compared?.from === from && compared.to === to ? undefined : { from, to });
  };
  return { comparable, compared, setCompared, compare, setOutdatedAt };
}

export function Versions({ mount, path, metadata, shown, onChange }: VersionsProps) {
  const [isWhole, setWhole] = useState(false);
  const { isBusy, error, run } = useAction();
  const { current, versions } = metadata;
  const listed = isWhole ? versions : versions.slice(0, MAX_SHOWN);
  const { comparable, compared, setCompared, compare, setOutdatedAt } = useComparison(metadata);
  const onOutdated = (): void => {
    setOutdatedAt(current);
    onChange();
  };
  const secret = { mount, path, onOutdated };
  const act = (action: () => Promise<unknown>): Promise<void> =>
    run(async () => {
      await action();
      setCompared(undefined);
      setOutdatedAt(undefined);
      onChange();
    });
  return (
    <Panel title={t.versions}>
      <Failure error={error} />
      <ul class="rows">
        {listed.map((version) => (
          <li key={version.number}>
            <Link
              to={`secrets/${mount.path}${path}`}
              {...(version.number !== current && { query: { version: String(version.number) } })}
              isCurrent={version.number === shown}
            >
              {fill(t.version, { version: version.number })}
            </Link>
            <span class="muted grow">{describe(version)}</span>
            <VersionActions
              mount={mount}
              path={path}
              version={version}
              isCurrent={version.number === current}
              isBusy={isBusy}
              onCompare={comparable.length > 1 ? () => compare(version.number) : undefined}
              onRestore={() => act(() => restore(version.number, metadata, secret))}
              onTake={(how) => act(() => take(how, secret, version))}
            />
          </li>
        ))}
      </ul>
      {listed.length < versions.length && <ShowAll count={versions.length} onShow={() => setWhole(true)} />}
      {compared && (
        <Comparison mount={mount} path={path} {...compared} versions={comparable} onChoose={setCompared} />
      )}
    </Panel>
  );
}

async function restore(version: number, metadata: Metadata, secret: SecretOnScreen): Promise<void> {
  const { mount, path } = secret;
  if (!(await confirmed(fill(t.restoreVersion, { version, path: mount.path + path }), t.restore))) return;
  await requireNewest(secret, newestOf(metadata));
  const restored = await readSecret(mount, path, version);
  if (!restored?.data) throw new Error(t.versionGone);
  await writeSecret(mount, path, restored.data, metadata.current).catch((error: unknown) => {
    throw isConflict(error) ? outdated(secret) : error;
  });
}

type VersionAction = "delete" | "undelete" | "destroy";

async function take(
  how: VersionAction,
  secret: SecretOnScreen,
  { number: version, created }: Version,
): Promise<void> {
  const { mount, path } = secret;
  // The list changes with each response, so that a second click would hit another version.
  if (
    how === "destroy" &&
    !(await confirmed(fill(t.destroyVersion, { version, path: mount.path + path }), t.destroy))
  )
    return;
  if (
    how === "delete" &&
    !(await confirmed(fill(t.deleteVersion, { version, path: mount.path + path }), t.delete))
  )
    return;
  if (how !== "undelete") await requireVersion(secret, { version, created }, t.changedBeforeDelete);
  await changeVersions(how, mount, { path, versions: [version] });
}

interface ActionsProps {
  mount: Mount;
  path: string;
  version: Version;
  isCurrent: boolean;
  isBusy: boolean;
  onCompare: (() => void) | undefined;
  onRestore(): void;
  onTake(how: VersionAction): void;
}

function VersionActions(props: ActionsProps) {
  const { mount, path, version, isCurrent, isBusy, onCompare, onRestore, onTake } = props;
  const { number, deleted, isDestroyed } = version;
  if (isDestroyed) return null;
  const button = (text: string, onClick: () => void, kind = "small") => (
    <Button
      class={kind}
      disabled={isBusy}
      text={text}
      aria-label={`${text}: ${fill(t.version, { version: number })}`}
      onClick={onClick}
    />
  );
  const changing = (how: VersionAction, text: string, kind?: string) => (
    <May to={["write"]} at={`${mount.path}${how}/${path}`}>
      {button(text, () => onTake(how), kind)}
    </May>
  );
  const destroy = changing("destroy", t.destroy, "small danger");
  if (deleted) {
    return (
      <span class="row">
        {changing("undelete", t.undelete)}
        {destroy}
      </span>
    );
  }
  const removals = (
    <>
      {changing("delete", t.delete)}
      {destroy}
    </>
  );
  return (
    <span class="row">
      {onCompare && button(t.compare, onCompare)}
      {isCurrent ? (
        removals
      ) : (
        <>
          <May to={["write"]} at={`${mount.path}data/${path}`}>
            {button(t.restore, onRestore)}
          </May>
          <Menu label={`${t.delete} / ${t.destroy}: ${fill(t.version, { version: number })}`}>
            {removals}
          </Menu>
        </>
      )}
    </span>
  );
}

function describe({ created, writer, deleted, isDestroyed }: Version): string {
  if (isDestroyed) return t.destroyed;
  if (deleted) return fill(t.deletedAt, { time: agoText(deleted) });
  const time = agoText(created);
  return writer ? fill(t.writtenBy, { time, writer }) : time;
}
