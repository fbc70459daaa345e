// A generic screen for any engine and auth method, generated from the server's OpenAPI description.
import type { ComponentChildren } from "preact";
import { crumbsOf, Head } from "../../parts/crumbs.tsx";
import { type NamedItem, NameList } from "../../parts/name-list.tsx";
import { Failure, Notice, Waiting } from "../../parts/notice.tsx";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { pathsOf } from "./description.ts";
import { match } from "./match.ts";
import type { ApiPath } from "./open-api.ts";
import { PathPage } from "./path-page.tsx";

interface ApiPlace {
  /** Path of the mount, with a trailing slash. */
  readonly mount: string;
  readonly type: string;
  /** Below the mount. */
  readonly rest: string;
  /** Text and URL of the area that contains the mount. */
  readonly area: readonly [text: string, to: string];
  /** The most frequent actions, shown first. */
  readonly children?: ComponentChildren;
  /** The next step, once the settings are stored. */
  readonly next?: ComponentChildren;
  /** For objects whose path has an ID instead of their name. */
  readonly title?: string | undefined;
}

export function ApiScreen({ mount, type, rest, area, children, next, title }: ApiPlace) {
  const { value: paths, error } = useLoaded(() => pathsOf(mount), [mount]);
  if (error) return <Failure error={error} />;
  if (!paths) return <Waiting />;
  if (rest === "") {
    return (
      <>
        <Head title={mount} above={[[...area]]} isCode />
        <Paths paths={paths} base={area[1] + mount} />
      </>
    );
  }
  const found = match(paths, rest);
  return (
    <>
      <Head
        title={title || (rest.replace(/\/$/, "").split("/").at(-1) ?? rest)}
        above={crumbsOf(area, mount, rest)}
        text={found?.path.summary}
        isCode
      />
      {found ? (
        <PathPage key={rest} {...{ mount, type, paths, found, next }} base={area[1] + mount}>
          {children}
        </PathPage>
      ) : (
        <Notice kind="bad">{fill(t.noSuchPath, { path: mount + rest })}</Notice>
      )}
    </>
  );
}

/** Order: stored objects, settings, actions. */
export function Paths({ paths, base }: { paths: readonly ApiPath[]; base: string }) {
  const lists = paths.filter(
    ({ list, template, isUnsupported }) =>
      list !== undefined &&
      !isUnsupported &&
      // Nested lists are shown after opening a folder.
      !paths.some((other) => other.list && template.startsWith(`${other.template}/{`)),
  );
  const listed = new Set(lists.map(({ template }) => template.replace(/\/$/, "")));
  const rest = paths.filter(({ template }) => {
    const above = template.replace(/\/\{[^/]+\}(\/.*)?$/, "");
    return !listed.has(template.replace(/\/$/, "")) && !(template.includes("{") && listed.has(above));
  });
  const isSetting = ({ template, read, write }: ApiPath): boolean =>
    read !== undefined && write !== undefined && !template.includes("{");
  /** Paths that differ only in additional names or in the format are shown once. */
  const isVariant = ({ template, summary, isUnsupported }: ApiPath): boolean =>
    isUnsupported ||
    /\/(pem|der|raw|json)$/.test(template) ||
    paths.some((other) => other.summary === summary && template.startsWith(`${other.template}/{`));
  const groups = [
    [t.kept, lists],
    [t.settings, rest.filter(isSetting)],
    [t.actions, rest.filter((path) => !isSetting(path) && !isVariant(path))],
  ] as const;
  return (
    <>
      {groups
        .filter(([, some]) => some.length > 0)
        .map(([title, some]) => (
          <section key={title} aria-label={title} class="group">
            <h2>{title}</h2>
            <NameList items={some.map((path) => itemOf(path, base))} label={title} icon="tools" empty="" />
          </section>
        ))}
    </>
  );
}

/** The path below the mount, up to the first parameter. */
function plainPart({ template, list }: ApiPath): string {
  const plain = template.replace(/\{.*$/, "").replace(/\/$/, "");
  return `${plain}${list !== undefined || template.includes("{") ? "/" : ""}`;
}

function itemOf(path: ApiPath, base: string): NamedItem {
  const { template, summary, list } = path;
  const shown = { name: template, more: summary, to: base + plainPart(path) };
  return list === undefined ? shown : { ...shown, icon: "folder" };
}
