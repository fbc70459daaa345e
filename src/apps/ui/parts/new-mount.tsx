// Enables a secrets engine or auth method. Without the plugin catalog, it offers the built-in types.
import { useState } from "preact/hooks";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { send } from "../api/client.ts";
import { textsOf } from "../api/json.ts";
import { unless } from "../api/read.ts";
import { dataIfAllowed } from "../state/capabilities.ts";
import { loadMounts, type Mount, mounts } from "../state/mounts.ts";
import { useRedirect } from "../state/place.ts";
import { useLoaded } from "../state/use-loaded.ts";
import { CATALOG, descriptionOf } from "../texts/catalog.ts";
import { t } from "../texts/texts.ts";
import { Check, Choice, Field } from "./field.tsx";
import { Failure } from "./notice.tsx";
import { Panel } from "./panel.tsx";
import { SubmitForm } from "./submit-form.tsx";

interface NewMountProps {
  kind: Mount["kind"];
  /** The type and path to preselect, unless that type is already mounted. */
  first: { type: string; path: string };
  onClose(): void;
}

async function typesOf(kind: Mount["kind"]): Promise<readonly string[]> {
  const data = await unless([403, 404], dataIfAllowed("sys/plugins/catalog"));
  // The cubbyhole is always mounted, and cannot be enabled.
  const builtIn = CATALOG.filter((one) => one.kind === kind && one.type !== "cubbyhole").map(
    ({ type }) => type,
  );
  return data?.[kind] ? textsOf(data[kind]) : builtIn;
}

export function NewMount({ kind, first, onClose }: NewMountProps) {
  const redirect = useRedirect();
  const types = useLoaded(() => typesOf(kind), [kind]);
  const isMounted = mounts.value?.some((one) => one.kind === kind && one.type === first.type);
  const [type, setType] = useState(isMounted ? "" : first.type);
  const [path, setPath] = useState(isMounted ? "" : first.path);
  const [description, setDescription] = useState("");
  const { login, about, setup } = descriptionOf(type, kind) ?? {};
  const [chosen, setListed] = useState<boolean | undefined>(undefined);
  // A method that does not work yet must not become the first tab, ahead of one that is in use.
  const isListed = chosen ?? !(setup && mounts.value?.some((one) => one.isListed));
  // Listed mounts have a tab on the login screen.
  const forPeople = login?.isForUsers === true;
  const options = [...new Set([...(type === "" ? [""] : []), ...(types.value ?? [first.type])])].map(
    (value) => {
      const text = descriptionOf(value, kind)?.about;
      return { value, text: text ? `${value}: ${text}` : value || t.asItIs };
    },
  );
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
    redirect(kind === "auth" ? `access/auth/${at}/` : `secrets/${at}/`);
  };
  return (
    <Panel title={kind === "auth" ? t.newMethod : t.newEngine}>
      <SubmitForm submit={t.enable} onSubmit={submit} onCancel={onClose} isOpened>
        <div class="pair">
          <Choice
            label={t.type}
            apiName="type"
            value={type}
            options={options}
            hint={about}
            required
            onValue={(to) => {
              if (path === type || path === first.path) setPath(to);
              setType(to);
            }}
          />
          <Field label={t.mountPath} apiName="path" value={path} onValue={setPath} required isCode />
        </div>
        <Field
          label={`${t.description} (${t.optional})`}
          apiName="description"
          value={description}
          onValue={setDescription}
        />
        {forPeople && (
          <Check label={t.listed} apiName="listing_visibility" isOn={isListed} onChange={setListed} />
        )}
        <Failure error={types.error} />
      </SubmitForm>
    </Panel>
  );
}
