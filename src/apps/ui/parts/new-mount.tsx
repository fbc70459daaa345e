// Enables a secrets engine or auth method. The types come from the server.
import { useEffect, useState } from "preact/hooks";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { send } from "../api/client.ts";
import { textsOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { loadMounts, type Mount } from "../state/mounts.ts";
import { addressOf, go } from "../state/place.ts";
import { useLoaded } from "../state/use-loaded.ts";
import { descriptionOf } from "../texts/catalog.ts";
import { t } from "../texts/texts.ts";
import { Check, Choice, Field, optionsOf } from "./field.tsx";
import { Failure } from "./notice.tsx";
import { Panel } from "./panel.tsx";
import { SubmitForm } from "./submit-form.tsx";

interface NewMountProps {
  kind: Mount["kind"];
  /** The preselected type and its path. */
  first: { type: string; path: string };
  onClose(): void;
}

async function typesOf(kind: Mount["kind"]): Promise<readonly string[]> {
  const data = await dataAt("sys/plugins/catalog");
  return textsOf(data[kind]);
}

export function NewMount({ kind, first, onClose }: NewMountProps) {
  const types = useLoaded(() => typesOf(kind), [kind]);
  const [type, setType] = useState(first.type);
  const [path, setPath] = useState(first.path);
  const [description, setDescription] = useState("");
  const [isListed, setListed] = useState(true);
  // Listed mounts have a tab on the login screen.
  const forPeople = kind === "auth" && descriptionOf(type, kind)?.login?.isForUsers === true;
  const known = types.value ?? [first.type];
  useEffect(() => {
    if (types.value && !types.value.includes(type)) setType(types.value[0] ?? type);
  }, [types.value]);
  const submit = async (): Promise<void> => {
    const body = {
      type,
      description,
      ...(type === "kv" && { options: { version: "2" } }),
      // A CA is valid for years, but the default maximum TTL would limit it to weeks.
      ...(type === "pki" && { config: { max_lease_ttl: "87600h" } }),
      ...(forPeople && isListed && { config: { listing_visibility: "unauth" } }),
    };
    const at = withoutSlashes(path);
    await send({ method: "POST", path: `sys/${kind === "auth" ? "auth" : "mounts"}/${at}`, body });
    await loadMounts();
    onClose();
    // Opens the new mount, whose screen shows the next steps.
    go(addressOf(kind === "auth" ? `access/auth/${at}/` : `secrets/${at}/`));
  };
  return (
    <Panel title={kind === "auth" ? t.newMethod : t.newEngine}>
      <SubmitForm submit={t.enable} onSubmit={submit} onCancel={onClose} isOpened>
        <div class="pair">
          <Choice
            label={t.type}
            value={type}
            options={optionsOf(known)}
            onValue={(to) => {
              if (path === type || path === first.path) setPath(to);
              setType(to);
            }}
          />
          <Field label={t.mountPath} value={path} onValue={setPath} required isCode />
        </div>
        <Field label={`${t.description} (${t.optional})`} value={description} onValue={setDescription} />
        {forPeople && <Check label={t.listed} isOn={isListed} onChange={setListed} />}
        <Failure error={types.error} />
      </SubmitForm>
    </Panel>
  );
}
