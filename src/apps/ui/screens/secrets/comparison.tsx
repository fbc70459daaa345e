// Compares two versions of a secret. Shows only the differences, with hidden values.
import { useState } from "preact/hooks";
import type { JsonObject } from "../../api/json.ts";
import { Check } from "../../parts/field.tsx";
import { Masked } from "../../parts/masked.tsx";
import { Failure } from "../../parts/notice.tsx";
import type { Mount } from "../../state/mounts.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { readSecret } from "./kv.ts";

const KINDS = { added: t.added, removed: t.removed, changed: t.changed };

export interface ComparedVersions {
  readonly from: number;
  readonly to: number;
}

interface ComparisonProps extends ComparedVersions {
  mount: Mount;
  path: string;
  versions?: readonly number[];
  onChoose?(chosen: ComparedVersions): void;
}

export function Comparison({ mount, path, from, to, versions, onChoose }: ComparisonProps) {
  const [isShown, setShown] = useState(false);
  const { value: differences, error } = useLoaded(async () => {
    const [before, after] = await Promise.all([from, to].map((version) => readSecret(mount, path, version)));
    return compare(before?.data ?? {}, after?.data ?? {});
  }, [mount.path, path, from, to]);
  return (
    <div class="comparison">
      <div class="panel-head">
        <h3 class={versions ? "unseen" : ""}>{fill(t.fromTo, { from, to })}</h3>
        {versions && onChoose && (
          <div class="row">
            <VersionChoice
              label={t.before}
              value={from}
              versions={versions}
              onValue={(version) => onChoose({ from: version, to })}
            />
            <span aria-hidden="true">→</span>
            <VersionChoice
              label={t.after}
              value={to}
              versions={versions}
              onValue={(version) => onChoose({ from, to: version })}
            />
          </div>
        )}
        <Check label={t.showAll} isOn={isShown} onChange={setShown} />
      </div>
      <Failure error={error} />
      {differences?.length === 0 && <p class="muted">{t.noDifference}</p>}
      <dl class="values">
        {differences?.map((difference) => (
          <OneDifference key={difference.name} difference={difference} isShown={isShown} />
        ))}
      </dl>
    </div>
  );
}

interface VersionChoiceProps {
  label: string;
  value: number;
  versions: readonly number[];
  onValue(version: number): void;
}

function VersionChoice({ label, value, versions, onValue }: VersionChoiceProps) {
  return (
    <select aria-label={label} value={value} onChange={(event) => onValue(Number(event.currentTarget.value))}>
      {versions.map((version) => (
        <option key={version} value={version}>
          {fill(t.version, { version })}
        </option>
      ))}
    </select>
  );
}

function OneDifference({ difference, isShown }: { difference: Difference; isShown: boolean }) {
  const { name, kind, before, after } = difference;
  return (
    <div>
      <dt>
        <span class="code">{name}</span> <span class="muted">{KINDS[kind]}</span>
      </dt>
      <dd>
        {before !== undefined && (
          <div class="before">
            <span class="hint">{t.before}</span>
            <Masked name={`${name}, ${t.before}`} value={before} isShown={isShown} />
          </div>
        )}
        {after !== undefined && (
          <div class="after">
            <span class="hint">{t.after}</span>
            <Masked name={`${name}, ${t.after}`} value={after} isShown={isShown} />
          </div>
        )}
      </dd>
    </div>
  );
}

interface Difference {
  readonly name: string;
  readonly kind: "added" | "removed" | "changed";
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** In the order of the newer version; removed entries come last. */
function compare(before: JsonObject, after: JsonObject): readonly Difference[] {
  const shown = (data: JsonObject, name: string): string | undefined => {
    if (!Object.hasOwn(data, name)) return undefined;
    const value = data[name];
    return typeof value === "string" ? value : JSON.stringify(value);
  };
  const names = new Set([...Object.keys(after), ...Object.keys(before)]);
  return [...names].flatMap((name): Difference[] => {
    const [old, now] = [shown(before, name), shown(after, name)];
    const isSame = old === now && typeof before[name] === typeof after[name];
    if (isSame) return [];
    const kind = old === undefined ? "added" : now === undefined ? "removed" : "changed";
    return [{ name, kind, before: old, after: now }];
  });
}
