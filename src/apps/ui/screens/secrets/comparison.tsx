// Compares two versions of a secret. Shows only the differences, with hidden values.
import { useState } from "preact/hooks";
import { isSame, type JsonObject, ownValue } from "../../api/json.ts";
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
  versions: readonly number[];
  onChoose(chosen: ComparedVersions): void;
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
        <h3 class="unseen">{fill(t.fromTo, { from, to })}</h3>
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
        <Check label={t.showAll} isOn={isShown} onChange={setShown} />
      </div>
      <Failure error={error} />
      {differences && <Differences all={differences} isShown={isShown} />}
    </div>
  );
}

/** What other users saved while the editor was open. */
export function TheirChanges({ before, after }: { before: JsonObject; after: JsonObject }) {
  const [isShown, setShown] = useState(false);
  return (
    <div class="comparison">
      <div class="panel-head">
        <h3>{t.theirChanges}</h3>
        <Check label={t.showAll} isOn={isShown} onChange={setShown} />
      </div>
      <Differences all={compare(before, after)} isShown={isShown} />
    </div>
  );
}

function Differences({ all, isShown }: { all: readonly Difference[]; isShown: boolean }) {
  if (all.length === 0) return <p class="muted">{t.noDifference}</p>;
  return (
    <dl class="values">
      {all.map(({ name, kind, before, after }) => (
        <div key={name}>
          <dt>
            <span class="code">{name}</span> <span class="muted">{KINDS[kind]}</span>
          </dt>
          <dd>
            <Side side="before" name={name} value={before} isShown={isShown} />
            <Side side="after" name={name} value={after} isShown={isShown} />
          </dd>
        </div>
      ))}
    </dl>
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

interface SideProps {
  side: "before" | "after";
  name: string;
  value: unknown;
  isShown: boolean;
}

function Side({ side, name, value, isShown }: SideProps) {
  if (value === undefined) return null;
  const isText = typeof value === "string";
  return (
    <div class={side}>
      {/* Otherwise 5432 and "5432" would look alike. */}
      <span class="hint">{isText ? t[side] : `${t[side]} (JSON)`}</span>
      <Masked name={`${name}, ${t[side]}`} value={isText ? value : JSON.stringify(value)} isShown={isShown} />
    </div>
  );
}

interface Difference {
  readonly name: string;
  readonly kind: "added" | "removed" | "changed";
  /** `undefined` if the key is absent. */
  readonly before: unknown;
  readonly after: unknown;
}

/** In the order of the newer version; removed entries come last. */
function compare(before: JsonObject, after: JsonObject): readonly Difference[] {
  const names = new Set([...Object.keys(after), ...Object.keys(before)]);
  return [...names].flatMap((name): Difference[] => {
    const [old, now] = [ownValue(before, name), ownValue(after, name)];
    if (isSame(old, now)) return [];
    const kind = old === undefined ? "added" : now === undefined ? "removed" : "changed";
    return [{ name, kind, before: old, after: now }];
  });
}
