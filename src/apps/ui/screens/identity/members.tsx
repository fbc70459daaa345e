// Edits the members of a group, or the groups of an entity. The API replaces whole lists, so the group is
// read first, and again after a conflict.
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { isConflict, send } from "../../api/client.ts";
import { numberOf, textsOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { Button, IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Icon } from "../../parts/icon.tsx";
import { Link } from "../../parts/link.tsx";
import { useMay } from "../../parts/may.tsx";
import { Failure, messageOf } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { aliasText, displayName, type Identity, type Kind, lookUpIdentity, nameIn } from "./names.ts";

interface MembersProps {
  title: string;
  empty: string;
  kind: Kind;
  ids: readonly string[];
  /** The members, and other entities or groups to suggest. */
  all: readonly Identity[] | undefined;
  /** The path that changes the members. Without permission to write it, the list is read-only. */
  at: string;
  addLabel?: string;
  add?(id: string): Promise<unknown>;
  remove?(id: string): Promise<unknown>;
  children?: ComponentChildren;
}

export function Members({ title, empty, kind, ids, all, at, addLabel, children, ...actions }: MembersProps) {
  const { isBusy, error, run } = useAction();
  const { add, remove }: Pick<MembersProps, "add" | "remove"> = useMay(["write"], at) ? actions : {};
  const takeOut = async (id: string): Promise<void> => {
    if (await confirmed(fill(t.takeOutQuestion, { name: nameIn(all, id), from: title }), t.remove))
      await remove?.(id);
  };
  return (
    <Panel title={title}>
      {ids.length === 0 && <p class="muted">{empty}</p>}
      {ids.length > 0 && (
        <ul class="rows">
          {ids.map((id) => (
            <li key={id}>
              <Icon name={kind === "group" ? "people" : "user"} />
              <Link to={`access/identity/${kind}/id/${id}`} class="code grow">
                {nameIn(all, id)}
              </Link>
              {remove && (
                <IconButton
                  icon="close"
                  label={`${t.remove}: ${nameIn(all, id)}`}
                  title={t.remove}
                  disabled={isBusy}
                  onClick={() => run(() => takeOut(id))}
                />
              )}
            </li>
          ))}
        </ul>
      )}
      {children}
      {add && addLabel && (
        <Pick
          label={addLabel}
          action={t.add}
          kind={kind}
          among={all}
          taken={ids}
          isBusy={isBusy}
          onPick={({ id }) => void run(() => add(id))}
        />
      )}
      <Failure error={error} />
    </Panel>
  );
}

interface PickProps {
  label: string;
  action: string;
  kind: Kind;
  /** `undefined`: not loaded, so no name can be looked up yet. */
  among: readonly Identity[] | undefined;
  /** IDs that are not suggested. Their names still resolve to them, and not to an alias of someone else. */
  taken?: readonly string[];
  isBusy: boolean;
  onPick(someone: Identity): void;
}

export function Pick({ label, action, kind, among, taken, isBusy, onPick }: PickProps) {
  const id = useId();
  const [typed, setTyped] = useState("");
  const { error, run } = useAction();
  const submit = (event: Event): void => {
    event.preventDefault();
    void run(async () => {
      const found = await lookUpIdentity(kind, among ?? [], typed.trim());
      if (!found) throw new Error(t.nobodyOfThisName);
      setTyped("");
      onPick(found);
    });
  };
  return (
    <form class="row" onSubmit={submit}>
      <input
        class="code short"
        aria-label={label}
        placeholder={label}
        list={id}
        value={typed}
        autoComplete="off"
        spellcheck={false}
        aria-invalid={error !== undefined}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <datalist id={id}>
        {among
          ?.filter((one) => !taken?.includes(one.id))
          .map((one) => (
            <option key={one.id} value={displayName(one)}>
              {one.aliases.map(aliasText).join(", ")}
            </option>
          ))}
      </datalist>
      <Button type="submit" disabled={isBusy || !among || typed.trim() === ""} text={action} />
      {error !== undefined && (
        <span class="hint wrong" role="alert">
          {messageOf(error)}
        </span>
      )}
    </form>
  );
}

export type MemberField = "member_entity_ids" | "member_group_ids";

interface Change {
  readonly field: MemberField;
  readonly id: string;
  readonly isMember: boolean;
}

/** Only a script could cause this many conflicts. */
const MAX_TRIES = 10;

/**
 * @param shown the members on the screen
 * @returns whether another user had changed other members
 */
export async function changeMembers(
  group: string,
  { field, id, isMember }: Change,
  shown: readonly string[] = [],
): Promise<boolean> {
  const path = `identity/group/id/${group}`;
  const known = new Set(shown.filter((one) => one !== id));
  for (let tries = 1; ; tries++) {
    const data = await dataAt(path);
    const others = textsOf(data[field]).filter((one) => one !== id);
    const body = { [field]: isMember ? [...others, id] : others, cas: numberOf(data.modify_index) };
    try {
      await send({ method: "POST", path, body, isRepeatable: true });
      return others.length !== known.size || others.some((one) => !known.has(one));
    } catch (error) {
      if (!isConflict(error) || tries === MAX_TRIES) throw error;
    }
  }
}
