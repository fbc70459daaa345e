import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { objectOf, textOf } from "../../api/json.ts";
import { IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Choice, Field, optionsOf } from "../../parts/field.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Waiting } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { labelFor } from "../../texts/api-name.tsx";
import { fill, t } from "../../texts/texts.ts";

interface Device {
  readonly path: string;
  readonly type: string;
  readonly target: string;
}

async function devices(): Promise<readonly Device[]> {
  const { data } = await sendIfAllowed({
    method: "GET",
    path: "sys/audit",
    command: "vault audit list -detailed",
  });
  return Object.entries(data).map(([path, info]) => {
    const { type, options } = objectOf(info);
    const { file_path, address, tag } = objectOf(options);
    return { path, type: textOf(type), target: textOf(file_path ?? address ?? tag) };
  });
}

export function Audit() {
  const { value, error, reload } = useLoaded(devices, []);
  const removal = useAction();
  const remove = (path: string): Promise<void> =>
    removal.run(async () => {
      if (!(await confirmed(fill(t.disableAuditQuestion, { path }), t.disable))) return;
      await send({ method: "DELETE", path: `sys/audit/${path.replace(/\/$/, "")}` });
      reload();
    });
  return (
    <>
      <Head title={t.audit} above={[[t.cluster, "cluster/"]]} text={t.auditHint} />
      <Failure error={error ?? removal.error} />
      {!value && !error && <Waiting />}
      {value?.length === 0 && <p class="empty">{t.noAudit}</p>}
      {value && value.length > 0 && (
        <ul class="rows panel">
          {value.map(({ path, type, target }) => (
            <li key={path}>
              <strong class="code">{path}</strong>
              <span class="muted">{type}</span>
              <span class="code grow">{target}</span>
              <May to={["delete", "sudo"]} at={`sys/audit/${path.replace(/\/$/, "")}`}>
                <IconButton icon="trash" label={`${t.disable}: ${path}`} onClick={() => remove(path)} />
              </May>
            </li>
          ))}
        </ul>
      )}
      <May to={["write", "sudo"]} at="sys/audit/">
        <NewDevice onDone={reload} />
      </May>
    </>
  );
}

/** The option that contains the destination, by type. */
const KINDS = { file: "file_path", socket: "address", syslog: "tag" } as const;
const TYPES = optionsOf(Object.keys(KINDS) as (keyof typeof KINDS)[]);

function NewDevice({ onDone }: { onDone(): void }) {
  const [type, setType] = useState<keyof typeof KINDS>("file");
  const [path, setPath] = useState("file");
  const [target, setTarget] = useState("");
  const submit = async (): Promise<void> => {
    const body = { type, options: { [KINDS[type]]: target } };
    await send({ method: "POST", path: `sys/audit/${path}`, body });
    setTarget("");
    onDone();
  };
  return (
    <Panel title={t.newAudit}>
      <SubmitForm submit={t.enable} onSubmit={submit}>
        <div class="pair">
          <Choice label={t.type} apiName="type" value={type} options={TYPES} onValue={setType} />
          <Field label={t.name} apiName="path" value={path} onValue={setPath} required isCode />
        </div>
        <Field {...labelFor({ name: KINDS[type] })} value={target} onValue={setTarget} required isCode />
      </SubmitForm>
    </Panel>
  );
}
