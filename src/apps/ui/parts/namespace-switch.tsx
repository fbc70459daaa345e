import { useState } from "preact/hooks";
import { objectOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { session } from "../api/session.ts";
import { findMount } from "../state/find-mount.ts";
import { mounts } from "../state/mounts.ts";
import { namespace } from "../state/namespace.ts";
import { place } from "../state/place.ts";
import { useStore } from "../state/store.ts";
import { byName, t } from "../texts/texts.ts";
import { Icon } from "./icon.tsx";
import { useClosing } from "./menu.tsx";
import { NamespaceLink, openNamespace, useNamespacesBelow } from "./namespace-choice.tsx";

/** Longer lists get a filter. */
const FEW = 8;

export function NamespaceSwitch() {
  const current = useStore(namespace);
  const home = useStore(session)?.home ?? "";
  const all = [...new Set([home, ...useNamespacesBelow(home), current])].sort(byName);
  const menu = useClosing();
  const [typed, setTyped] = useState("");
  if (all.length === 1)
    return current === "" ? null : <span class="tag code clipped">{nameOf(current)}</span>;
  const shown = all.filter((path) => nameOf(path).toLowerCase().includes(typed.toLowerCase().trim()));
  const open = async (path: string): Promise<void> => openNamespace(path, await sameScreenIn(path));
  return (
    <details
      class="menu namespaces"
      ref={menu}
      onToggle={({ currentTarget: { open } }) => {
        setTyped("");
        if (open) menu.current?.querySelector<HTMLElement>("input, [aria-current]")?.focus();
      }}
    >
      <summary class="button" aria-label={`${t.settingsNamespace}: ${nameOf(current)}`}>
        <span class="code clipped">{nameOf(current)}</span> <Icon name="down" />
      </summary>
      <div class="menu-body">
        {all.length > FEW && (
          <input
            type="search"
            aria-label={t.namespaces}
            placeholder={t.namespaces}
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
            onKeyDown={({ key }) => {
              if (key === "Enter" && shown[0] !== undefined) void open(shown[0]);
            }}
          />
        )}
        <nav class="links" aria-label={t.settingsNamespace}>
          {shown.map((path) => (
            <NamespaceLink key={path} path={path} class="code" isCurrent={path === current} onOpen={open}>
              {nameOf(path)}
            </NamespaceLink>
          ))}
        </nav>
      </div>
    </details>
  );
}

function nameOf(path: string): string {
  return path.slice(0, -1) || "root";
}

/** Screens that every namespace has. Further segments are names, which another namespace may lack. */
const SCREENS =
  /^(?:access\/(?:tokens|namespaces|identity\/(?:mfa|oidc|\w+\/name))|cluster\/\w+|\w+)(?:\/|$)/;

/** The closest match for the current screen in another namespace. */
async function sameScreenIn(path: string): Promise<string> {
  const here = place.value.segments.join("/");
  const [screen = ""] = SCREENS.exec(here) ?? [];
  const [mount] = findMount(mounts.value ?? [], here.slice(screen.length)) ?? [];
  if (screen !== "secrets/" || !mount) return screen;
  const there = await dataAt("sys/internal/ui/mounts", { at: path }).catch(() => ({ secret: {} }));
  return Object.hasOwn(objectOf(there.secret), mount.path) ? screen + mount.path : screen;
}
