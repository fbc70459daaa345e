// The secrets engines, and the forms for new ones and for secrets on screens that belong to no mount.
import { useEffect, useMemo } from "preact/hooks";
import { session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { useMay } from "../../parts/may.tsx";
import { type NamedItem, NameList } from "../../parts/name-list.tsx";
import { NamespaceLinks } from "../../parts/namespace-choice.tsx";
import { NewMount } from "../../parts/new-mount.tsx";
import { Notice } from "../../parts/notice.tsx";
import { useOpenPanel } from "../../parts/open-panel.ts";
import { loadCapabilities, mayDo, rights } from "../../state/capabilities.ts";
import type { Right } from "../../state/destination.ts";
import { type Mount, mounts } from "../../state/mounts.ts";
import { useStore } from "../../state/store.ts";
import { t } from "../../texts/texts.ts";
import { aboutMount, typeText } from "../mounts/about.ts";
import { isKv, valuesPath } from "./kv.ts";
import { NewSecret } from "./new-secret.tsx";

/** The capability to write anything in a mount. */
export function rightToWrite(mount: Mount): Right {
  return { at: valuesPath(mount, ""), to: ["write"] };
}

/** Mounts for persistent secrets. A cubbyhole is deleted with its token. */
export function keptMounts(): readonly Mount[] {
  return (mounts.value ?? []).filter(({ type }) => type === "kv");
}

export function writableMounts(): readonly Mount[] {
  return keptMounts().filter((mount) => {
    const { at, to } = rightToWrite(mount);
    return mayDo(rights.value.get(at)?.capabilities, to);
  });
}

function useWritable(): readonly Mount[] {
  const [known, all, person] = [useStore(rights), useStore(mounts), useStore(session)];
  useEffect(() => {
    for (const mount of keptMounts()) loadCapabilities(rightToWrite(mount).at);
  }, [all, person?.token]);
  return useMemo(writableMounts, [known, all, person]);
}

/**
 * @param isForEngines false if only a first engine may be enabled here
 * @returns the header buttons, and the form that they open
 */
export function useCreation(isForEngines: boolean) {
  const { open, show, close } = useOpenPanel<"engine" | "secret">();
  const mayEnable = useMay(["write"], "sys/mounts/");
  const writable = useWritable();
  const hasKv = keptMounts().length > 0;
  const first = hasKv ? { type: "transit", path: "transit" } : { type: "kv", path: "secret" };
  return {
    buttons: (
      <>
        {mayEnable && (isForEngines || !hasKv) && (
          <Button
            class={hasKv ? "" : "primary"}
            icon="add"
            text={t.newEngine}
            onClick={() => show("engine")}
          />
        )}
        {writable.length > 0 && (
          <Button class="primary" icon="add" text={t.newSecret} onClick={() => show("secret")} />
        )}
      </>
    ),
    form: (
      <>
        {open === "engine" && <NewMount kind="secret" first={first} onClose={close} />}
        {open === "secret" && <NewSecret mounts={writable} folder="" onClose={close} />}
      </>
    ),
  };
}

export function Engines({ all }: { all: readonly Mount[] }) {
  const { buttons, form } = useCreation(true);
  return (
    <>
      <Head title={t.secrets} text={t.secretsHint}>
        {buttons}
      </Head>
      {form}
      <EngineList all={all} />
      <NamespaceLinks />
    </>
  );
}

export function EngineList({ all }: { all: readonly Mount[] }) {
  const mayEnable = useMay(["write"], "sys/mounts/");
  const shown = all.filter(({ kind, type }) => kind === "secret" && !WITH_OWN_AREA.has(type));
  // Every token has a cubbyhole, but it is rarely used.
  const isEmpty = shown.every(({ type }) => type === "cubbyhole");
  return (
    <>
      {isEmpty && mayEnable !== undefined && (
        <Notice kind="plain">{mayEnable ? t.nothingMountedYet : t.noEngineForYou}</Notice>
      )}
      <NameList items={shown.map(itemOf)} label={t.secrets} icon="key" empty="" />
    </>
  );
}

/** Engines that have their own area. */
const WITH_OWN_AREA = new Set(["system", "identity"]);

function itemOf(mount: Mount): NamedItem {
  return {
    name: mount.path,
    to: `secrets/${mount.path}`,
    more: aboutMount(mount),
    icon: isKv(mount) ? "folder" : "key",
    tag: { text: typeText(mount), kind: "plain" },
  };
}
