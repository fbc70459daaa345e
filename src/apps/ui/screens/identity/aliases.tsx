// The aliases of an entity or group: its names in the auth methods.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { dataAt, unless } from "../../api/read.ts";
import { IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Choice, Field } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { AddButton, May } from "../../parts/may.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { confirmUnread, existsError } from "../../parts/safe-write.ts";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { loginMethods } from "../../state/all-mounts.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { type Alias, aliasOf, aliasText, type Kind } from "./names.ts";

interface AliasesProps {
  kind: Kind;
  /** ID of the entity or group. */
  id: string;
  aliases: readonly Alias[];
  title: string;
  empty: string;
  /** A group has at most one alias. */
  most: number;
  onChange(): void;
}

export function Aliases({ kind, id, aliases, title, empty, most, onChange }: AliasesProps) {
  const [isNew, setNew] = useState(false);
  const { isBusy, error, run } = useAction();
  const remove = (alias: Alias): Promise<void> =>
    run(async () => {
      const name = aliasText(alias);
      if (!(await confirmed(fill(t.removeAliasQuestion, { name }), t.remove))) return;
      await send({ method: "DELETE", path: `identity/${kind}-alias/id/${alias.id}` });
      onChange();
    });
  const addText = kind === "group" ? t.add : t.newAlias;
  const adding = !isNew && aliases.length < most && (
    <AddButton at={`identity/${kind}-alias`} text={addText} onClick={() => setNew(true)} />
  );
  return (
    <Panel title={title} actions={adding}>
      {aliases.length === 0 && !isNew && <p class="muted">{empty}</p>}
      {aliases.length > 0 && (
        <ul class="rows">
          {aliases.map((alias) => (
            <li key={alias.id}>
              <span class="code">{alias.name}</span>
              <span class="muted grow">
                <Link to={`access/${placeOf(alias)}`}>{alias.role ? placeOf(alias) : alias.mountPath}</Link>
              </span>
              <May to={["delete"]} at={`identity/${kind}-alias/id/${alias.id}`}>
                <IconButton
                  icon="trash"
                  label={`${t.remove}: ${aliasText(alias)}`}
                  disabled={isBusy}
                  onClick={() => remove(alias)}
                />
              </May>
            </li>
          ))}
        </ul>
      )}
      <Failure error={error} />
      {isNew && (
        <NewAlias
          kind={kind}
          id={id}
          onDone={() => {
            setNew(false);
            onChange();
          }}
          onCancel={() => setNew(false)}
        />
      )}
    </Panel>
  );
}

interface NewAliasProps extends Pick<AliasesProps, "kind" | "id"> {
  onDone(): void;
  onCancel(): void;
}

/** The API would move an existing alias away from its entity. @throws Error if it exists */
async function mayAddAlias(name: string, accessor: string): Promise<boolean> {
  const body = { alias_name: name, alias_mount_accessor: accessor };
  const found = await unless(
    [403],
    send({ method: "POST", path: "identity/lookup/entity", body, isQuiet: true }),
  );
  if (found?.data.id) throw existsError(name);
  return found !== undefined || confirmUnread(name);
}

/** The API would replace an alias that was added after the screen was loaded. */
async function requireNoAlias(group: string): Promise<void> {
  const alias = aliasOf((await dataAt(`identity/group/id/${group}`)).alias);
  if (alias.id !== "") throw existsError(aliasText(alias));
}

function NewAlias({ kind, id, onDone, onCancel }: NewAliasProps) {
  const methods = useLoaded(loginMethods, []).value ?? [];
  const [accessor, setAccessor] = useState("");
  const [name, setName] = useState("");
  const mount_accessor = accessor || methods[0]?.accessor || "";
  const submit = async (): Promise<void> => {
    if (kind === "group") await requireNoAlias(id);
    else if (!(await mayAddAlias(name, mount_accessor))) return;
    const body = { name, mount_accessor, canonical_id: id };
    await send({ method: "POST", path: `identity/${kind}-alias`, body });
    onDone();
  };
  return (
    <SubmitForm submit={t.add} onSubmit={submit} onCancel={onCancel} isOpened>
      <div class="pair">
        <Choice
          label={t.columnOrigin}
          apiName="mount_accessor"
          value={mount_accessor}
          options={methods.map((one) => ({ value: one.accessor, text: one.path }))}
          onValue={setAccessor}
        />
        <Field
          label={t.nameThere}
          apiName="name"
          value={name}
          onValue={setName}
          hint={t.nameThereHint}
          required
          isCode
        />
      </div>
    </SubmitForm>
  );
}

/** Links to the screens of userpass users and AppRoles, which show their policies. */
function placeOf({ name, mountPath, mountType, role }: Alias): string {
  if (role) return `${mountPath}role/${role}`;
  return mountType === "userpass" ? `${mountPath}users/${name}` : mountPath;
}
