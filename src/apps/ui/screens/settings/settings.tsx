// The settings of an application: current values, draft and history.
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { numberOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt, namesAt, unless } from "../../api/read.ts";
import { Choice, optionsOf } from "../../parts/field.tsx";
import { Failure, LoadingOrFailure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import type { MountPageProps } from "../mounts/part-props.ts";
import type { SettingsPartProps } from "./releases.tsx";
import { DraftPart, HistoryPart } from "./releases.tsx";

const DEFAULT = "default";

export function Settings({ mount }: MountPageProps) {
  const [chosen, choose] = useState({ application: "", cluster: DEFAULT, namespace: "" });
  const [changes, setChanges] = useState(0);
  const applications = useLoaded(() => namesAt(`${mount}apps`), [mount]);
  const application = chosen.application || (applications.value?.[0] ?? "");
  const inside = useLoaded(async () => {
    if (application === "") return { clusters: [], namespaces: [] };
    const [clusters, namespaces] = await Promise.all([
      namesAt(`${mount}data/${application}`),
      namesAt(`${mount}namespaces/${application}`),
    ]);
    return { clusters: clusters.map((name) => name.replace("/", "")), namespaces };
  }, [mount, application]);
  const namespaces = inside.value?.namespaces ?? [];
  const namespace =
    chosen.namespace || (namespaces.find((name) => name === "application") ?? namespaces[0] ?? "");
  const clusters = [...new Set([DEFAULT, ...(inside.value?.clusters ?? [])])];
  if (application === "") return <Failure error={applications.error} />;
  const place = `${application}/${chosen.cluster}/${namespace}`;
  const parts = { mount, place, changes, onChange: () => setChanges((before) => before + 1) };
  return (
    <>
      <section class="panel" aria-label={t.settings}>
        <div class="row">
          <Choice
            label={t.settingsApplication}
            value={application}
            options={optionsOf(applications.value ?? [])}
            onValue={(name) => choose({ application: name, cluster: DEFAULT, namespace: "" })}
          />
          <Choice
            label={t.cluster}
            value={chosen.cluster}
            options={optionsOf(clusters)}
            onValue={(cluster) => choose({ ...chosen, application, cluster })}
          />
          <Choice
            label={t.settingsNamespace}
            value={namespace}
            options={optionsOf(namespaces)}
            onValue={(name) => choose({ ...chosen, application, namespace: name })}
          />
        </div>
        <Failure error={inside.error} />
      </section>
      {namespace !== "" && (
        <Fragment key={place}>
          <EffectivePart {...parts} />
          <DraftPart {...parts} />
          <HistoryPart {...parts} />
        </Fragment>
      )}
    </>
  );
}

/** The values that applications receive. References to secrets are not resolved. */
function EffectivePart({ mount, place, changes }: SettingsPartProps) {
  const { value, error, isLoading } = useLoaded(
    () => unless([404], dataAt(`${mount}data/${place}`, { query: { origins: "true", resolve: "false" } })),
    [mount, place, changes],
  );
  const items = Object.entries(objectOf(value?.data));
  const origins = objectOf(value?.origins);
  return (
    <Panel title={t.settingsEffective}>
      {!value && (isLoading || error !== undefined) && <LoadingOrFailure error={error} />}
      {!isLoading && !error && !value && <p class="muted">{t.settingsNothing}</p>}
      <dl class="values">
        {items.map(([name, text]) => (
          <div key={name}>
            <dt>
              <span class="code">{name}</span> <Origin of={objectOf(origins[name])} place={place} />
            </dt>
            <dd class="code value">{textOf(text)}</dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}

/** Values that are not inherited have a different color. */
function Origin({ of, place }: { of: Readonly<Record<string, unknown>>; place: string }) {
  const from = [of.application, of.cluster, of.namespace].map(textOf).join("/");
  return (
    <span class={from === place ? "tag good" : "tag"}>
      {fill(t.settingsFrom, { place: from, release: numberOf(of.release) })}
    </span>
  );
}
