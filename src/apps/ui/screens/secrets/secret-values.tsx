// The values of a secret, hidden at first, as a list or as JSON.
import { useState } from "preact/hooks";
import { isObject, type JsonObject, textOf } from "../../api/json.ts";
import { Check, Switch } from "../../parts/field.tsx";
import { MASK, Masked } from "../../parts/masked.tsx";
import { useRevealed } from "../../state/revealed.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import type { Secret } from "./kv.ts";

const FORMS = [
  { value: "rows", text: t.form },
  { value: "json", text: "JSON" },
] as const;

export function SecretValues({ secret: { data, version, created } }: { secret: Secret }) {
  const [isShown, setShown] = useState(false);
  const [form, setForm] = useState<"rows" | "json">("rows");
  useRevealed(isShown);
  return (
    <section class="panel" aria-label={t.values}>
      <div class="panel-head">
        <p class="muted">{version > 0 && fill(t.versionFrom, { version, time: agoText(created) })}</p>
        {data && (
          <div class="row">
            <Check label={t.showAll} isOn={isShown} onChange={setShown} />
            <Switch label={t.showAs} value={form} options={FORMS} onValue={setForm} />
          </div>
        )}
      </div>
      {!data && <p class="empty">{t.versionGone}</p>}
      {data && form === "rows" && <ValueList data={data} isShown={isShown} />}
      {data && form === "json" && <pre class="value">{jsonText(isShown ? data : masked(data))}</pre>}
    </section>
  );
}

function jsonText(value: unknown): string {
  return JSON.stringify(value, null, 2);
}

function masked(data: JsonObject): JsonObject {
  return Object.fromEntries(Object.keys(data).map((name) => [name, MASK]));
}

export function ValueList({ data, isShown }: { data: JsonObject; isShown: boolean }) {
  const entries = Object.entries(data);
  if (entries.length === 0) return <p class="muted">{t.noValues}</p>;
  return (
    <dl class="values">
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt class="code">{name}</dt>
          <dd>
            <Masked name={name} value={isObject(value) ? jsonText(value) : textOf(value)} isShown={isShown} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
