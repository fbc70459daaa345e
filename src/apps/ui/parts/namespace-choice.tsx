// Namespace selection, at login and afterward.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { textsOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { keepForReload } from "../api/session.ts";
import { loadNamespace, namespace, namespacePath, startAddress } from "../state/namespace.ts";
import { useStore } from "../state/store.ts";
import { useLoaded } from "../state/use-loaded.ts";
import { t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { Field, Form } from "./field.tsx";

interface NamespaceFieldProps {
  /** Path with trailing slash; "": the root. */
  value: string;
  onValue(path: string): void;
}

/** Below the login form. Most clusters have only the root namespace. */
export function NamespaceField({ value, onValue }: NamespaceFieldProps) {
  const [typed, setTyped] = useState(value.slice(0, -1));
  return (
    <details open={value !== ""}>
      <summary>{t.settingsNamespace}</summary>
      <Form onSubmit={async () => onValue(namespacePath(typed))}>
        <Field label={t.path} name="namespace" value={typed} onValue={setTyped} placeholder="root" isCode />
        <Button type="submit" text={t.show} />
      </Form>
    </details>
  );
}

/** Reloads the web UI, since loaded data is not valid in another namespace. */
export function openNamespace(path: string, screen?: string): void {
  void keepForReload().then(() => loadNamespace(path, screen));
}

interface NamespaceLinkProps {
  /** From the root, with trailing slash. */
  path: string;
  class: string;
  isCurrent?: boolean;
  /** Default: opens its home screen. */
  onOpen?(path: string): void;
  children: ComponentChildren;
}

export function NamespaceLink(props: NamespaceLinkProps) {
  const { path, children, isCurrent, onOpen = openNamespace } = props;
  const onClick = (event: MouseEvent): void => {
    // Links to a new tab or window are left to the browser.
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    onOpen(path);
  };
  return (
    <a href={startAddress(path)} class={props.class} aria-current={isCurrent || undefined} onClick={onClick}>
      {children}
    </a>
  );
}

/** Paths from the root of the namespaces below `above` that the session may use. */
export function useNamespacesBelow(above: string): readonly string[] {
  const below = useLoaded(
    async (signal) => {
      const path = "sys/internal/ui/namespaces";
      const data = await dataAt(path, { at: above, signal });
      return textsOf(data.keys).flatMap((key) => (key === "" ? [] : above + key));
    },
    [above],
  );
  return below.value ?? [];
}

/** The header lists the rest. */
const MAX_LINKS = 12;

/** For users whose engines are in child namespaces. */
export function NamespaceLinks() {
  const below = useNamespacesBelow(useStore(namespace));
  if (below.length === 0) return null;
  return (
    <nav class="tags" aria-label={t.namespaces}>
      <span class="muted">{t.namespaces}</span>
      {below.slice(0, MAX_LINKS).map((path) => (
        <NamespaceLink key={path} path={path} class="tag code">
          {path.slice(0, -1)}
        </NamespaceLink>
      ))}
    </nav>
  );
}
