// All roles, users or keys of a mount, and the form for creating one.

import type { FunctionComponent } from "preact";
import { useState } from "preact/hooks";
import type { ApiResponse } from "../../api/client.ts";
import type { JsonObject } from "../../api/json.ts";
import { fetchList, fetchPage, rowsOf } from "../../api/read.ts";
import type { IconName } from "../../parts/icon.tsx";
import { AddButton } from "../../parts/may.tsx";
import { type NamedItem, NameList } from "../../parts/name-list.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { Group } from "../../parts/panel.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { mounts } from "../../state/mounts.ts";
import { useRedirect } from "../../state/place.ts";
import { useChangeCount } from "../../state/use-loaded.ts";
import { usePages } from "../../state/use-pages.ts";
import { t } from "../../texts/texts.ts";
import { filled, knownPart } from "./match.ts";
import type { ApiPath } from "./open-api.ts";
import { SendForm } from "./send-form.tsx";

export interface CollectionProps {
  mount: string;
  type: string;
  /** Path of the list, below the mount. */
  folder: string;
  /** Path of an item; the last parameter is its name. */
  item: ApiPath | undefined;
  /** Values of the other parameters. */
  values?: Readonly<Record<string, string>>;
  /** URL of the mount below /ui/. */
  base: string;
  title?: string;
  icon?: IconName;
  empty?: string;
  hidesEmpty?: boolean;
  /** Number of items that are shown at first. */
  most?: number;
  /** Label of the button for creating an item; without it there is no button. */
  newText?: string | undefined;
  /** For items whose response is shown only once, such as a key. */
  showNew?: FunctionComponent<{ response: ApiResponse }>;
  /** Text next to each name. @param info from the server's `key_info` */
  tell?(name: string, info: JsonObject): Omit<NamedItem, "to" | "name"> & { readonly name?: string };
}

export function Collection(props: CollectionProps) {
  return <FolderItems key={props.mount + props.folder} {...props} />;
}

function useRows({ mount, folder, title }: CollectionProps) {
  const call = { method: "LIST", path: mount + folder } as const;
  // A titled list is a section of a mount's screen, which the user did not ask for. Issuers are public.
  const sender = title && !folder.startsWith("issuers") ? sendIfAllowed : undefined;
  // A plugin may give `limit` another meaning, or warn about it.
  const isPlugin = mounts.value?.find(({ path }) => path === mount)?.isPlugin;
  return usePages(
    async (after) =>
      isPlugin
        ? { items: rowsOf(await fetchList(call, sender)), next: undefined }
        : fetchPage(call, after, sender),
    `${useChangeCount()}`,
  );
}

function FolderItems(props: CollectionProps) {
  const redirect = useRedirect();
  const { mount, folder, item, base, values = {}, title = folder, newText, showNew: New, most } = props;
  const [isNew, setNew] = useState(false);
  const pages = useRows(props);
  const { items: value, error, reload } = pages;
  const addressOfName = (name: string): string => {
    const there = item && filled(item.template.replace(/\{[^{}]+\}$/, "{}"), { ...values, "": name });
    return base + (there ?? `${folder}/${name}`);
  };
  const items = (value ?? []).map(({ key: name, info }): NamedItem => {
    const described = props.tell?.(name, info);
    return { ...described, name: described?.name || name, to: addressOfName(name) };
  });
  const isWritable = item?.write !== undefined && newText !== undefined;
  if (props.hidesEmpty && !isWritable && items.length === 0) return null;
  const adding = isWritable && !isNew && (
    <AddButton at={mount + knownPart(item.template, values)} text={newText} onClick={() => setNew(true)} />
  );
  return (
    <Group title={title} actions={adding}>
      {isNew && item && (
        <SendForm
          mount={mount}
          type={props.type}
          path={item}
          values={values}
          stored={undefined}
          makesNew={item.read !== undefined}
          title={newText}
          action={t.create}
          show={New && ((response) => <New response={response} />)}
          onSent={(_, address) => (New ? reload() : redirect(base + address))}
          onCancel={() => setNew(false)}
        />
      )}
      {!value && <MissingList error={error} to={addressOfName} />}
      {value && !(isNew && items.length === 0) && (
        <NameList
          items={items}
          label={title}
          icon={props.icon ?? "key"}
          empty={props.empty ?? t.emptyFolder}
          most={most}
          pages={pages}
        />
      )}
    </Group>
  );
}
