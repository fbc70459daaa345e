// A group: its members and policies.
import { useState } from "preact/hooks";
import { isObject, type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { Notice } from "../../parts/notice.tsx";
import { t } from "../../texts/texts.ts";
import { Aliases } from "./aliases.tsx";
import { type IdentityScreenProps, useReopen } from "./entity-screen.tsx";
import { IdentityHead, IdentitySettings } from "./identity-settings.tsx";
import { changeMembers, type MemberField, Members } from "./members.tsx";
import { aliasOf, useIdentities } from "./names.ts";

export function GroupScreen({ path, data, onChange }: IdentityScreenProps) {
  const reopen = useReopen(path, onChange);
  const groups = useIdentities("group", textsOf(data.parent_group_ids));
  const [id, name] = [textOf(data.id), textOf(data.name)];
  const isExternal = data.type === "external";
  const parents = textsOf(data.parent_group_ids);
  const at = `identity/group/id/${id}`;
  return (
    <>
      <IdentityHead kind="group" id={id} name={name} text={isExternal ? t.externalGroup : undefined} />
      {isExternal && (
        <Aliases
          kind="group"
          id={id}
          aliases={isObject(data.alias) && data.alias.id ? [aliasOf(data.alias)] : []}
          title={t.groupAlias}
          empty={t.noGroupAlias}
          most={1}
          onChange={onChange}
        />
      )}
      <GroupMembers id={id} data={data} isExternal={isExternal} onChange={onChange} />
      <IdentitySettings kind="group" data={data} onChange={reopen} />
      {parents.length > 0 && (
        <Members title={t.inGroups} empty="" kind="group" ids={parents} all={groups.value} at={at} />
      )}
    </>
  );
}

interface GroupMembersProps {
  id: string;
  data: JsonObject;
  isExternal: boolean;
  onChange(): void;
}

function GroupMembers({ id, data, isExternal, onChange }: GroupMembersProps) {
  const at = `identity/group/id/${id}`;
  const entities = useIdentities("entity", textsOf(data.member_entity_ids));
  const groups = useIdentities("group", textsOf(data.member_group_ids));
  /** The member list that another user changed concurrently with the last edit. */
  const [overtaken, setOvertaken] = useState<MemberField | undefined>(undefined);
  const membersOf = (field: MemberField) => {
    const ids = textsOf(data[field]);
    const change = async (member: string, isMember: boolean): Promise<void> => {
      const isOvertaken = await changeMembers(id, { field, id: member, isMember }, ids);
      setOvertaken(isOvertaken ? field : undefined);
      onChange();
    };
    // The members of an external group are determined at login.
    if (isExternal) return { ids };
    return {
      ids,
      add: (member: string) => change(member, true),
      remove: (member: string) => change(member, false),
    };
  };
  return (
    <>
      <Members
        title={t.members}
        empty={isExternal ? t.noExternalMembers : t.noMembers}
        kind="entity"
        at={at}
        all={entities.value}
        addLabel={t.entityName}
        {...membersOf("member_entity_ids")}
      >
        {overtaken === "member_entity_ids" && <Notice kind="plain">{t.membersOvertaken}</Notice>}
      </Members>
      {!isExternal && (
        <Members
          title={t.memberGroups}
          empty={t.noMemberGroups}
          kind="group"
          at={at}
          all={groups.value?.filter((one) => one.id !== id)}
          addLabel={t.groupName}
          {...membersOf("member_group_ids")}
        >
          {overtaken === "member_group_ids" && <Notice kind="plain">{t.membersOvertaken}</Notice>}
        </Members>
      )}
    </>
  );
}
