// Version, last change, author and expiry in the rows of a folder. One request covers a block of rows.
import { type JsonObject, numberOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { useCurrentTimes } from "../../state/use-every.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, momentText, t, whenText } from "../../texts/texts.ts";
import { deadlineOf, hasExpired } from "../cluster/expiring-items.ts";

/** Fewer than the server describes at once, in case secrets were added since the folder was listed. */
const BLOCK = 200;

export interface FactsOf {
  /** Differs each time that the folder is listed. */
  readonly serial: number;
  read(name: string): Promise<JsonObject>;
}

let loaders = 0;

/** @param path of the folder, with its mount @param names in the server's order */
export function factsLoader(path: string, names: readonly string[]): FactsOf {
  const positions = new Map(names.map((name, at) => [name, at]));
  const blocks = new Map<number, Promise<JsonObject>>();
  const read = async (name: string): Promise<JsonObject> => {
    const first = Math.floor((positions.get(name) ?? 0) / BLOCK) * BLOCK;
    const query = { path, after: names[first - 1] ?? "" };
    const block = blocks.get(first) ?? dataAt("sys/internal/ui/folder", { query, isBackground: true });
    blocks.set(first, block);
    return objectOf(objectOf((await block).secrets)[name]);
  };
  return { serial: ++loaders, read };
}

/** Empty if the user may not read the secret's metadata. */
export function Facts({ name, factsOf }: { name: string; factsOf: FactsOf }) {
  const { value } = useLoaded(() => factsOf.read(name), [name, factsOf.serial]);
  useCurrentTimes();
  if (!value?.updated_time) return null;
  const [changed, author] = [textOf(value.updated_time), textOf(objectOf(value.updated_by).actor)];
  return (
    <span class="facts">
      <span>
        <Mark facts={value} />
      </span>
      <span>v{numberOf(value.current_version)}</span>
      <span title={momentText(changed)}>{agoText(changed)}</span>
      <span title={author}>{author}</span>
    </span>
  );
}

function Mark({ facts }: { facts: JsonObject }) {
  if (facts.destroyed) return <span class="tag bad">{t.destroyed}</span>;
  const deletion = textOf(facts.deletion_time);
  if (hasExpired({ ends: deletion })) return <span class="tag bad">{t.deletedMark}</span>;
  const ends = deadlineOf(objectOf(facts.custom_metadata));
  // `delete_version_after` schedules a deletion. The row has room for the earlier date only.
  if (deletion !== "" && (ends === undefined || Date.parse(deletion) < Date.parse(ends)))
    return <span class="tag">{fill(t.deletionDue, { time: whenText(deletion) })}</span>;
  if (ends === undefined) return null;
  const isOver = hasExpired({ ends });
  return (
    <span class={isOver ? "tag bad" : "tag"}>
      {fill(isOver ? t.expiredAt : t.endsAt, { time: whenText(ends) })}
    </span>
  );
}
