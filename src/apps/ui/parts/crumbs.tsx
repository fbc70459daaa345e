// The breadcrumbs and the heading of a screen.
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { t } from "../texts/texts.ts";
import { Link } from "./link.tsx";

interface HeadProps {
  title: string;
  /** The parent folders, each as text and URL. */
  above?: readonly (readonly [text: string, to: string])[];
  text?: string | undefined;
  /** Shown below the title. */
  status?: ComponentChildren;
  /** Whether the title is a name, which is shown unchanged. */
  isCode?: boolean;
  children?: ComponentChildren;
}

export function Head({ title, above = [], text, status, isCode = false, children }: HeadProps) {
  useEffect(() => {
    document.title = `${title} · Coffer`;
  }, [title]);
  return (
    <header class="head">
      {above.length > 0 && (
        <nav class="crumbs" aria-label={t.above}>
          {above.map(([name, to]) => (
            <Link key={to} to={to}>
              {name}
            </Link>
          ))}
        </nav>
      )}
      <div class="title">
        <h1 class={isCode ? "code" : ""}>{title}</h1>
        <div class="actions">{children}</div>
      </div>
      {text && <p class="muted">{text}</p>}
      {status}
    </header>
  );
}

/** The breadcrumbs of an API path below an area. */
export function crumbsOf(
  area: readonly [text: string, to: string],
  mount: string,
  path: string,
): [string, string][] {
  const parts = path.split("/").slice(0, path.endsWith("/") ? -2 : -1);
  let to = area[1] + mount;
  const folders = parts.map((part): [string, string] => {
    to += `${part}/`;
    return [part, to];
  });
  const root: [string, string][] =
    path === "" || mount === "" ? [] : [[mount.replace(/\/$/, ""), area[1] + mount]];
  return [[...area], ...root, ...folders];
}
