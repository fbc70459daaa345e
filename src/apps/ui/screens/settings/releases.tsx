// An application's inactive settings: the editable draft, and earlier releases with author, time and
// rollback.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { isSame, type JsonObject, listOf, numberOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt, unless } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Field } from "../../parts/field.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, t } from "../../texts/texts.ts";

interface Difference {
  readonly name: string;
  readonly kind: string;
  readonly before?: string;
  readonly after?: string;
}

async function differencesAt(path: string): Promise<readonly Difference[]> {
  const found = await unless([404], dataAt(path));
  return [
    ...Object.entries(objectOf(found?.added)).map(([name, after]) => ({
      name,
      kind: t.added,
      after: textOf(after),
    })),
    ...Object.entries(objectOf(found?.changed)).map(([name, value]) => {
      const { before, after } = objectOf(value);
      return { name, kind: t.changed, before: textOf(before), after: textOf(after) };
    }),
    ...Object.entries(objectOf(found?.removed)).map(([name, before]) => ({
      name,
      kind: t.removed,
      before: textOf(before),
    })),
  ];
}

export function DraftPart({ mount, place, changes, onChange }: SettingsPartProps) {
  const [comment, setComment] = useState("");
  const {
    value: differences,
    error,
    reload,
  } = useLoaded(() => differencesAt(`${mount}diff/${place}`), [mount, place, changes]);
  const release = async (): Promise<void> => {
    // A release publishes the whole draft, including what other users changed after it was shown.
    if (!isSame(await differencesAt(`${mount}diff/${place}`), differences)) {
      reload();
      throw new Error(t.draftChanged);
    }
    await send({ method: "POST", path: `${mount}releases/${place}`, body: { comment } });
    setComment("");
    onChange();
  };
  return (
    <Panel title={t.settingsDraft}>
      <Failure error={error} />
      {differences?.length === 0 && <p class="muted">{t.settingsNoDraft}</p>}
      <dl class="values">
        {differences?.map(({ name, kind, before, after }) => (
          <div key={name}>
            <dt>
              <span class="code">{name}</span> <span class="muted">{kind}</span>
            </dt>
            <dd>
              {before !== undefined && <Side side="before" text={before} />}
              {after !== undefined && <Side side="after" text={after} />}
            </dd>
          </div>
        ))}
      </dl>
      {differences && differences.length > 0 && (
        <SubmitForm submit={t.settingsRelease} onSubmit={release}>
          <Field label={t.settingsComment} apiName="comment" value={comment} onValue={setComment} />
        </SubmitForm>
      )}
      <ChangeForm mount={mount} place={place} onChange={onChange} />
    </Panel>
  );
}

function Side({ side, text }: { side: "before" | "after"; text: string }) {
  return (
    <div class={side}>
      <span class="hint">{t[side]}</span>
      <div class="code value side">{text}</div>
    </div>
  );
}

function ChangeForm({ mount, place, onChange }: Omit<SettingsPartProps, "changes">) {
  const [name, setName] = useState("");
  const [value, setValue] = useState("");
  const change = async (): Promise<void> => {
    await send({ method: "PATCH", path: `${mount}draft/${place}`, body: { items: { [name]: value } } });
    setName("");
    setValue("");
    onChange();
  };
  return (
    <details>
      <summary>{t.settingsChange}</summary>
      <SubmitForm submit={t.change} onSubmit={change}>
        <Field label={t.name} value={name} onValue={setName} required isCode />
        <Field label={t.value} value={value} onValue={setValue} isCode rows={2} />
      </SubmitForm>
    </details>
  );
}

/** Newest first. Releases are numbered from 1 without gaps. */
async function releasesAt(path: string, pages: number): Promise<JsonObject[]> {
  const all: JsonObject[] = [];
  for (let page = 0; page < pages; page++) {
    const last = all.at(-1);
    const query = { limit: "50", ...(last && { older_than: String(numberOf(last.release)) }) };
    all.push(...listOf((await unless([404], dataAt(path, { query })))?.releases).map(objectOf));
  }
  return all;
}

export function HistoryPart({ mount, place, changes, onChange }: SettingsPartProps) {
  const [pages, setPages] = useState(1);
  const path = `${mount}releases/${place}`;
  const { value: releases = [], error, reload } = useLoaded(() => releasesAt(path, pages), [path, changes]);
  // A reload keeps the rows, and so the scroll position.
  const showMore = (): void => {
    setPages(pages + 1);
    reload();
  };
  const action = useAction();
  const goBack = (release: number, isCanary: boolean): Promise<void> =>
    action.run(async () => {
      const question = fill(t.settingsGoBackQuestion, { release, place });
      const effect = isCanary ? ` ${t.settingsGoBackCanary}` : "";
      if (!(await confirmed(question + effect, t.settingsGoBack))) return;
      await send({ method: "POST", path: `${mount}rollback/${place}`, body: { to: release } });
      onChange();
    });
  if (releases.length === 0) return <Failure error={error} />;
  return (
    <Panel title={t.settingsHistory}>
      <Failure error={action.error} />
      <dl class="values">
        {releases.map(({ release, kind, title, comment, author, created_time: time, active }) => (
          <div key={numberOf(release)}>
            <dt>
              {numberOf(release)} {active === true && <span class="tag good">{t.settingsInUse}</span>}{" "}
              {kind === "canary" && <span class="tag">{t.settingsCanary}</span>}
            </dt>
            <dd>
              <div class="panel-head">
                <div class="grow">
                  <p>{[title, comment].map(textOf).filter(Boolean).join(": ")}</p>
                  <p class="muted">
                    {fill(t.settingsByAt, { author: textOf(author), ago: agoText(textOf(time)) })}
                  </p>
                </div>
                {active !== true && (
                  <Button
                    disabled={action.isBusy}
                    text={t.settingsGoBack}
                    onClick={() => goBack(numberOf(release), kind === "canary")}
                  />
                )}
              </div>
            </dd>
          </div>
        ))}
      </dl>
      {numberOf(releases.at(-1)?.release) > 1 && <Button text={t.showMore} onClick={showMore} />}
    </Panel>
  );
}

export interface SettingsPartProps {
  mount: string;
  /** Application, cluster and namespace, separated by slashes. */
  place: string;
  /** Counts changes on this screen, so that its parts reload. */
  changes: number;
  onChange(): void;
}
