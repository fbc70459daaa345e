import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { textOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { May } from "../../parts/may.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { fill, momentText, t } from "../../texts/texts.ts";
import { dataOf, type Entry, entriesOf, newEntry } from "./entries.ts";
import type { Metadata } from "./kv.ts";
import { Rows } from "./rows.tsx";
import { VersionFields, versionSettingsBody } from "./version-settings.tsx";

interface DetailsProps {
  mount: Mount;
  path: string;
  metadata: Metadata;
  onChange(): void;
}

export function Details({ mount, path, metadata, onChange }: DetailsProps) {
  const [isEditing, setEditing] = useState(false);
  const { custom, created, updated, maxVersions } = metadata;
  return (
    <Panel
      title={t.details}
      actions={
        !isEditing && (
          <May to={["write"]} at={`${mount.path}metadata/${path}`}>
            <Button class="small" text={t.change} onClick={() => setEditing(true)} />
          </May>
        )
      }
    >
      {isEditing ? (
        <DetailsForm
          mount={mount}
          path={path}
          metadata={metadata}
          onDone={(isChanged) => {
            setEditing(false);
            if (isChanged) onChange();
          }}
        />
      ) : (
        <>
          {Object.keys(custom).length > 0 && (
            <p class="tags">
              {Object.entries(custom).map(([name, value]) => (
                <span class="tag" key={name}>
                  {name}: {textOf(value)}
                </span>
              ))}
            </p>
          )}
          <p class="muted">
            {fill(t.createdUpdated, { created: momentText(created), updated: momentText(updated) })}
            {maxVersions > 0 && ` ${fill(t.keepsVersions, { count: maxVersions })}`}
          </p>
        </>
      )}
    </Panel>
  );
}

function DetailsForm({
  mount,
  path,
  metadata,
  onDone,
}: Omit<DetailsProps, "onChange"> & { onDone(isChanged: boolean): void }) {
  const [rows, setRows] = useState<readonly Entry[]>(() => [...entriesOf(metadata.custom), newEntry()]);
  const [versions, setVersions] = useState({ ...metadata, maxVersions: String(metadata.maxVersions) });
  const [isChanged, setChanged] = useState(false);
  useUnsaved(isChanged);
  const submit = async (): Promise<void> => {
    const body = { custom_metadata: dataOf(rows), ...versionSettingsBody(versions) };
    await send({ method: "POST", path: `${mount.path}metadata/${path}`, body, isRepeatable: true });
    onDone(true);
  };
  return (
    <SubmitForm submit={t.save} onSubmit={submit} onCancel={() => onDone(false)} isOpened>
      <p class="hint">{t.customHint}</p>
      <Rows
        rows={rows}
        onRows={(changed) => {
          setRows(changed);
          setChanged(true);
        }}
      />
      <VersionFields
        value={versions}
        onValue={(changed) => {
          setVersions({ ...versions, ...changed });
          setChanged(true);
        }}
        maxHint={t.maxHint}
      />
    </SubmitForm>
  );
}
