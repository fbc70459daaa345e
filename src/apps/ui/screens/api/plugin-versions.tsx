// Each version of a plugin is a separate registration at the same path. A read without `version` finds only
// the unversioned one.
import { listOf, objectOf, textOf } from "../../api/json.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { Notice } from "../../parts/notice.tsx";
import { confirmUnread, exists } from "../../parts/safe-write.ts";
import { dataIfAllowed } from "../../state/capabilities.ts";
import { useChanges, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import type { Sent, Typed } from "./field-values.ts";
import type { ApiPath } from "./open-api.ts";

export function isPlugin(mount: string, { template }: ApiPath): boolean {
  return (mount + template).startsWith("sys/plugins/catalog/{");
}

/** Asks before a form replaces a registration other than the one that it shows. */
export async function confirmRegistration(path: string, { typed, before, stored }: Sent): Promise<boolean> {
  const { version = "", type } = typed;
  if (stored && version === before.version && type === before.type) return true;
  const isThere = await exists(path, { version, ...(type && { type }) });
  if (isThere)
    return confirmed(fill(t.replacePluginQuestion, { name: `${path} ${version}`.trim() }), t.replaceValue);
  return isThere === false || confirmUnread(path);
}

/** @param values the path's parameters */
export function PluginVersions({ values }: { values: Typed }) {
  const { value, reload } = useLoaded(() => dataIfAllowed("sys/plugins/catalog"), []);
  useChanges(reload);
  const names = listOf(value?.detailed)
    .map(objectOf)
    .filter(({ builtin }) => !builtin)
    .filter(({ name, type, version }) => version && name === values.name && type === (values.type ?? type))
    .map(({ version }) => textOf(version))
    .join(", ");
  return names ? <Notice kind="plain">{fill(t.pluginVersions, { names })}</Notice> : null;
}
