import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf } from "../../api/json.ts";
import { dataAt, hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { May } from "../../parts/may.tsx";
import { Panel } from "../../parts/panel.tsx";
import { editedFields } from "../../parts/safe-write.ts";
import { SubmitForm } from "../../parts/submit-form.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { fill, momentText, t } from "../../texts/texts.ts";
import { dataOf, type Entry, entriesOf, newEntry } from "./entries.ts";
import type { Metadata } from "./kv.ts";
import { Rows } from "./rows.tsx";
import {
  confirmLimit,
  VersionFields,
  type VersionSettings,
  versionSettingsBody,
  versionSettingsOf,
} from "./version-settings.tsx";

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
          onDone={() => {
            setEditing(false);
            onChange();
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

function fieldsOf(rows: readonly Entry[], versions: VersionSettings): JsonObject {
  return { custom_metadata: dataOf(rows), ...versionSettingsBody(versions) };
}

const CONFLICT = "metadata check-and-set parameter does not match";

async function saveMetadata(path: string, shown: JsonObject, typed: JsonObject, retries = 2): Promise<void> {
  const stored = await dataAt(path);
  const current = fieldsOf(entriesOf(objectOf(stored.custom_metadata)), versionSettingsOf(stored));
  const edited = editedFields(shown, typed, current);
  if (!edited) return;
  const write = (body: JsonObject) => send({ method: "POST", path, body, isRepeatable: true });
  try {
    await write({ ...edited, metadata_cas: stored.current_metadata_version });
  } catch (error) {
    // `allowed_parameters` may not include `metadata_cas`.
    if (hasStatus(error, 403)) await write(edited);
    else if (retries > 0 && hasStatus(error, 400) && error.message.startsWith(CONFLICT))
      await saveMetadata(path, shown, typed, retries - 1);
    else throw error;
  }
}

function DetailsForm({ mount, path, metadata, onDone }: Omit<DetailsProps, "onChange"> & { onDone(): void }) {
  const [rows, setRows] = useState<readonly Entry[]>(() => [...entriesOf(metadata.custom), newEntry()]);
  const [versions, setVersions] = useState({ ...metadata, maxVersions: String(metadata.maxVersions) });
  const [shown] = useState(() => fieldsOf(rows, versions));
  const [isChanged, setChanged] = useState(false);
  useUnsaved(isChanged);
  const submit = async (): Promise<void> => {
    if (!(await confirmLimit(mount.path + path, shown.max_versions, versions.maxVersions))) return;
    await saveMetadata(`${mount.path}metadata/${path}`, shown, fieldsOf(rows, versions));
    onDone();
  };
  return (
    <SubmitForm submit={t.save} onSubmit={submit} onCancel={onDone} isOpened>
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
