// Creates a secret; slashes in its name create folders.
import { useState } from "preact/hooks";
import { Choice, Field, optionsOf } from "../../parts/field.tsx";
import { confirmUnread } from "../../parts/safe-write.ts";
import type { Mount } from "../../state/mounts.ts";
import { useRedirect } from "../../state/place.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { t } from "../../texts/texts.ts";
import { Editor } from "./editor.tsx";
import { createSecret } from "./kv.ts";

interface NewSecretProps {
  /** Where it can be created; the first one is preselected. */
  mounts: readonly Mount[];
  folder: string;
  onClose(): void;
}

export function NewSecret({ mounts, folder, onClose }: NewSecretProps) {
  const redirect = useRedirect();
  const [typed, setTyped] = useState("");
  const [at, setAt] = useState(mounts[0]?.path ?? "");
  useUnsaved(typed !== "");
  const named = mounts.find(({ path }) => tidied(typed).startsWith(path));
  const mount = named ?? mounts.find(({ path }) => path === at);
  if (!mount) return null;
  const inMount = (path: string): string => pathInMount(mount, folder, path);
  return (
    <section class="panel" aria-label={t.newSecret}>
      <Editor
        title={t.newSecret}
        initial={{}}
        onCancel={onClose}
        save={async (data) => {
          const name = inMount(pathOfTyped(typed));
          if (name === "" || name.endsWith("/")) throw new Error(t.nameMissing);
          const path = mount.path + name;
          if (await createSecret(mount, name, data, () => confirmUnread(path))) redirect(`secrets/${path}`);
        }}
      >
        {mounts.length > 1 && (
          <Choice
            label={t.mountPath}
            value={mount.path}
            options={optionsOf(mounts.map(({ path }) => path))}
            onValue={setAt}
          />
        )}
        <Field
          label={t.path}
          value={typed}
          onValue={setTyped}
          hint={mount.path + inMount(tidied(typed))}
          placeholder="app/db"
          autoFocus
          isCode
        />
      </Editor>
    </section>
  );
}

/** A path that begins with the mount is complete, as users copy it from elsewhere. */
export function pathInMount(mount: Mount, folder: string, path: string): string {
  return path.startsWith(mount.path) ? path.slice(mount.path.length) : folder + path;
}

/** Removes empty segments and surrounding spaces, like the server. A trailing slash is kept. */
export function tidied(typed: string): string {
  const names = typed.split("/").map((name) => name.trim());
  return names.filter((name, at) => name !== "" || (at > 0 && at === names.length - 1)).join("/");
}

/** @throws Error for names that cannot be part of a URL */
export function pathOfTyped(typed: string): string {
  const path = tidied(typed);
  if (path.split("/").some((name) => name === "." || name === "..")) throw new Error(t.dotName);
  return path;
}
