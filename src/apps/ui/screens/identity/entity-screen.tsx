// An entity: its aliases, policies and groups.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, listOf, textOf, textsOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { useRedirect } from "../../state/place.ts";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { ActivityOf } from "../activity/activity-list.tsx";
import { EntityAccessPanel } from "../policies/who-may.tsx";
import { Aliases } from "./aliases.tsx";
import { IdentityHead, IdentitySettings } from "./identity-settings.tsx";
import { changeMembers, Members, Pick } from "./members.tsx";
import { AuthenticatorApp } from "./mfa.tsx";
import { aliasOf, displayName, type Identity, identityOf, nameIn, useIdentities } from "./names.ts";

export interface IdentityScreenProps {
  path: string;
  data: JsonObject;
  onChange(): void;
}

export function EntityScreen({ path, data, onChange }: IdentityScreenProps) {
  const reopen = useReopen(path, onChange);
  const groups = useIdentities("group", [data.direct_group_ids, data.inherited_group_ids].flatMap(textsOf));
  const [isMerging, setMerging] = useState(false);
  const { error, run } = useAction();
  const id = textOf(data.id);
  const name = displayName(identityOf(id, data));
  const isDisabled = data.disabled === true;
  const setDisabled = (disabled: boolean): Promise<void> =>
    run(async () => {
      if (disabled && !(await confirmed(fill(t.disableEntityQuestion, { name }), t.disableEntity))) return;
      const body = { disabled };
      await send({ method: "POST", path: `identity/entity/id/${id}`, body, isRepeatable: true });
      onChange();
    });
  const change = (group: string, isMember: boolean): Promise<void> =>
    changeMembers(group, { field: "member_entity_ids", id, isMember }).then(onChange);
  const inherited = textsOf(data.inherited_group_ids).map((group) => nameIn(groups.value, group));
  return (
    <>
      <IdentityHead kind="entity" id={id} name={name}>
        <May to={["write", "sudo"]} at="identity/entity/merge">
          <Button text={t.merge} onClick={() => setMerging(true)} />
        </May>
        <May to={["write"]} at={`identity/entity/id/${id}`}>
          <Button
            text={isDisabled ? t.enableEntity : t.disableEntity}
            onClick={() => setDisabled(!isDisabled)}
          />
        </May>
      </IdentityHead>
      <Failure error={error} />
      {isDisabled && <Notice kind="bad">{t.entityIsDisabled}</Notice>}
      {isMerging && <Merge id={id} name={name} onDone={onChange} onClose={() => setMerging(false)} />}
      <Aliases
        kind="entity"
        id={id}
        aliases={listOf(data.aliases).map(aliasOf)}
        title={t.logsInAs}
        empty={t.noAliases}
        most={Number.POSITIVE_INFINITY}
        onChange={onChange}
      />
      <IdentitySettings kind="entity" data={data} onChange={reopen} />
      <Members
        title={t.inGroups}
        empty={t.inNoGroup}
        kind="group"
        ids={textsOf(data.direct_group_ids)}
        all={groups.value}
        at="identity/group/id/"
        addLabel={t.groupName}
        add={(group) => change(group, true)}
        remove={(group) => change(group, false)}
      >
        {inherited.length > 0 && (
          <p class="muted">{fill(t.inheritedGroups, { names: inherited.join(", ") })}</p>
        )}
      </Members>
      {!isDisabled && <EntityAccessPanel id={id} />}
      <ActivityOf title={t.whatTheyDid} filter={{ person: id }} />
      <AuthenticatorApp id={id} name={name} />
    </>
  );
}

/** Uses the ID, since the name may just have been changed. */
export function useReopen(path: string, reload: () => void): (id: string) => void {
  const redirect = useRedirect();
  return (id) => {
    if (path.endsWith(id)) reload();
    else redirect(`access/${path.split("/").slice(0, 2).join("/")}/id/${id}`, "replace");
  };
}

interface MergeProps {
  /** The entity that remains. */
  id: string;
  name: string;
  onDone(): void;
  onClose(): void;
}

/** Merges two entities of the same user. */
function Merge({ id, name, onDone, onClose }: MergeProps) {
  const everybody = useIdentities("entity");
  const { isBusy, error, run } = useAction();
  const merge = (other: Identity): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.mergeQuestion, { other: displayName(other), name }), t.mergeNow))) return;
      const body = { from_entity_ids: [other.id], to_entity_id: id };
      await send({ method: "POST", path: "identity/entity/merge", body });
      onDone();
      onClose();
    });
  return (
    <Panel title={t.merge} text={fill(t.mergeHint, { name })}>
      <Pick
        label={t.otherEntity}
        action={t.mergeNow}
        kind="entity"
        among={everybody.value?.filter((one) => one.id !== id)}
        isBusy={isBusy}
        onPick={(other) => void merge(other)}
      />
      <Failure error={error ?? everybody.error} />
      <div class="row">
        <Button text={t.cancel} onClick={onClose} />
      </div>
    </Panel>
  );
}
