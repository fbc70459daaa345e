// Tunes and disables a mount.
import { useState } from "preact/hooks";
import { send } from "../api/client.ts";
import { type JsonObject, numberOf, textOf } from "../api/json.ts";
import { dataAt, unless } from "../api/read.ts";
import { Button } from "../parts/button.tsx";
import { type Change, Changes } from "../parts/changes.tsx";
import { confirmed } from "../parts/confirm.tsx";
import { Check, Field, Form, fieldsFor } from "../parts/field.tsx";
import { May } from "../parts/may.tsx";
import { Failure, LoadingOrFailure, Notice } from "../parts/notice.tsx";
import { Panel } from "../parts/panel.tsx";
import { editedFields } from "../parts/safe-write.ts";
import { loadMounts, type Mount } from "../state/mounts.ts";
import { useRedirect } from "../state/place.ts";
import { useUnsaved } from "../state/unsaved.ts";
import { useAction, useLoaded } from "../state/use-loaded.ts";
import { labelOf } from "../texts/api-name.tsx";
import { fill, t } from "../texts/texts.ts";
import { durationText } from "./api/field-values.ts";
import {
  confirmLimit,
  VersionFields,
  type VersionSettings,
  versionSettingsBody,
  versionSettingsOf,
} from "./secrets/version-settings.tsx";

/** The API path below `sys/`. */
function tunePath({ kind, path }: Mount): string {
  return kind === "auth" ? `sys/${path.slice(0, -1)}` : `sys/mounts/${path.slice(0, -1)}`;
}

interface Tuning {
  readonly description: string;
  readonly default_lease_ttl: string;
  readonly max_lease_ttl: string;
  readonly isListed: boolean;
  /** Of kv version 2; `undefined` if they may not be read. */
  readonly versions: VersionSettings | undefined;
}

/** Resets a lifetime to the default of the server. */
const SERVER_DEFAULT = "system";

function bodyOf({ isListed, versions, ...texts }: Tuning): JsonObject {
  const fields = Object.entries(texts).map(([name, text]) => [
    name,
    name !== "description" && text.trim() === "" ? SERVER_DEFAULT : text,
  ]);
  return { ...Object.fromEntries(fields), listing_visibility: isListed ? "unauth" : "hidden" };
}

interface MountSettingsProps {
  mount: Mount;
  /** The screen to open after the mount was disabled. */
  to: string;
  onClose(): void;
}

export function MountSettings({ mount, to, onClose }: MountSettingsProps) {
  const redirect = useRedirect();
  const [typed, setTyped] = useState<Partial<Tuning>>({});
  useUnsaved(Object.keys(typed).length > 0);
  const [isSaved, setSaved] = useState(false);
  const { isBusy, error, run } = useAction();
  const tuned = useLoaded(() => readTuning(mount), [mount.path]);
  if (!tuned.value) return <LoadingOrFailure error={tuned.error} />;
  const before = tuned.value;
  const now: Tuning = { ...before, ...typed };
  const set = (part: Partial<Tuning>): void => {
    setTyped((others) => ({ ...others, ...part }));
    setSaved(false);
  };
  const partOf = fieldsFor(now, set);
  const save = (): Promise<void> =>
    run(async () => {
      if (!(await confirmLimit(mount.path, before.versions?.maxVersions, now.versions?.maxVersions))) return;
      await saveTuning(mount, now, before, () => {
        // The second write may still fail, and only its changes remain to be saved.
        setTyped(({ versions }) => (versions ? { versions } : {}));
        tuned.reload();
      });
      await loadMounts();
      setTyped({});
      tuned.reload();
      setSaved(true);
    });
  const end = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.disableQuestion, { path: mount.path }), t.disable, mount.path))) return;
      await send({ method: "DELETE", path: tunePath(mount) });
      await loadMounts();
      redirect(to);
    });
  const hint = `${t.asDuration} ${t.emptyForDefault}`;
  return (
    <Panel title={t.mountSettings}>
      <Form onSubmit={save} isOpened>
        <Field label={t.description} apiName="description" {...partOf("description")} />
        <div class="pair">
          <Field
            label={t.defaultTtl}
            apiName="default_lease_ttl"
            {...partOf("default_lease_ttl")}
            hint={hint}
          />
          <Field label={t.maxTtl} apiName="max_lease_ttl" {...partOf("max_lease_ttl")} hint={hint} />
        </div>
        {now.versions && (
          <VersionFields
            value={now.versions}
            onValue={(versions) => set({ versions })}
            maxHint={t.maxOfMountHint}
          />
        )}
        {mount.kind === "auth" && (
          <Check
            label={t.listed}
            apiName="listing_visibility"
            isOn={now.isListed}
            onChange={(isListed) => set({ isListed })}
          />
        )}
        <Changes all={changesOf(before, now)} />
        <Failure error={error} />
        {isSaved && <Notice kind="good">{t.saved}</Notice>}
        <div class="row">
          <Button type="submit" class="primary" disabled={isBusy} text={t.save} />
          <Button text={t.close} onClick={onClose} />
          <May to={["delete"]} at={tunePath(mount)}>
            <Button class="danger" disabled={isBusy} text={t.disable} onClick={end} />
          </May>
        </div>
      </Form>
    </Panel>
  );
}

function changesOf(before: Tuning, now: Tuning): readonly Change[] {
  const valuesOf = ({ versions, ...own }: Tuning): JsonObject => ({
    [t.description]: own.description,
    [t.defaultTtl]: own.default_lease_ttl,
    [t.maxTtl]: own.max_lease_ttl,
    [t.listed]: own.isListed,
    ...Object.fromEntries(
      Object.entries(versions ? versionSettingsBody(versions) : {}).map(([name, value]) => [
        labelOf({ name }),
        value,
      ]),
    ),
  });
  const old = valuesOf(before);
  return Object.entries(valuesOf(now))
    .map(([label, value]) => ({ label, from: textOf(old[label]), to: textOf(value) }))
    .filter(({ from, to }) => from !== to);
}

async function saveTuning(mount: Mount, now: Tuning, before: Tuning, onTuned: () => void): Promise<void> {
  const stored = await readTuning(mount);
  // Unchanged fields may be defaults, which would otherwise be stored.
  const edited = (fieldsOf: (one: Tuning) => JsonObject) =>
    editedFields(fieldsOf(before), fieldsOf(now), fieldsOf(stored));
  const tune = edited(bodyOf);
  const config = edited(({ versions }) => (versions ? versionSettingsBody(versions) : {}));
  if (tune) {
    await send({ method: "POST", path: `${tunePath(mount)}/tune`, body: tune, isRepeatable: true });
    onTuned();
  }
  if (config) await send({ method: "POST", path: `${mount.path}config`, body: config, isRepeatable: true });
}

async function readTuning(mount: Mount): Promise<Tuning> {
  const [data, versions] = await Promise.all([
    dataAt(`${tunePath(mount)}/tune`),
    mount.version === 2 ? readVersionSettings(mount) : undefined,
  ]);
  return {
    description: textOf(data.description),
    default_lease_ttl: durationText(numberOf(data.default_lease_ttl)),
    max_lease_ttl: durationText(numberOf(data.max_lease_ttl)),
    isListed: data.listing_visibility === "unauth",
    versions,
  };
}

async function readVersionSettings({ path }: Mount): Promise<VersionSettings | undefined> {
  const data = await unless([403], dataAt(`${path}config`));
  return data && versionSettingsOf(data);
}
