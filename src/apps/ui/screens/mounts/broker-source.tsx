// Picks the secret that a brokered service reads its credential from.
import type { ComponentProps } from "preact";
import { useEffect } from "preact/hooks";
import { Field } from "../../parts/field.tsx";
import { find } from "../../search/find.ts";
import { searchIndex, updateIndex } from "../../search/search-index.ts";
import { findMount } from "../../state/find-mount.ts";
import { mounts } from "../../state/mounts.ts";
import { useStore } from "../../state/store.ts";
import type { Typed } from "../api/field-values.ts";

export function SourceField(props: ComponentProps<typeof Field>) {
  useEffect(() => void updateIndex().catch(() => {}), []);
  const secrets = useStore(searchIndex).groups.filter(({ kind }) => kind === "secret");
  // Every path contains a slash.
  const options = find(secrets, props.value || "/").items.map(({ name }) => name);
  return <Field {...props} options={options} isCode />;
}

/** The UI shows KV v2 secrets without the `data/` that their API path has. */
export function withApiSource(typed: Typed): Typed {
  const [mount, rest = ""] = findMount(mounts.value ?? [], typed.source?.trim() ?? "") ?? [];
  if (mount?.version !== 2 || rest === "" || rest.startsWith("data/")) return typed;
  return { ...typed, source: `${mount.path}data/${rest}` };
}
