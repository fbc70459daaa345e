// Shared by entities and groups: the screen header with its delete action, and the view and form for name,
// policies and metadata.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { PolicyLinks } from "../../parts/policy-links.tsx";
import { useRedirect } from "../../state/place.ts";
import { useAction } from "../../state/use-loaded.ts";
import { agoText, fill, momentText, t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";
import { ActionForm } from "../mounts/action-form.tsx";
import type { Kind } from "./names.ts";

const WORDS = {
  entity: { title: t.entities, question: t.deleteEntityQuestion },
  group: { title: t.groups, question: t.deleteGroupQuestion },
} as const;

interface IdentityHeadProps {
  kind: Kind;
  /** Absent while it is loading. */
  id?: string;
  name: string;
  text?: string | undefined;
  /** Other actions of the menu. */
  children?: ComponentChildren;
}

export function IdentityHead({ kind, id, name, text, children }: IdentityHeadProps) {
  const redirect = useRedirect();
  const { error, run } = useAction();
  const { title, question } = WORDS[kind];
  const list = `access/identity/${kind}/name/`;
  const path = `identity/${kind}/id/${id}`;
  const remove = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(question, { name }), t.delete))) return;
      await send({ method: "DELETE", path });
      redirect(list);
    });
  const above = [[t.access, "access/"] as const, [title, list] as const];
  return (
    <>
      <Head title={name} above={above} text={text} isCode>
        {id && (
          <Menu>
            {children}
            <May to={["delete"]} at={path}>
              <Button class="danger" text={t.delete} onClick={remove} />
            </May>
          </Menu>
        )}
      </Head>
      <Failure error={error} />
    </>
  );
}

interface EntitySettingsProps {
  kind: Kind;
  data: JsonObject;
  /** @param name the possibly changed name */
  onChange(name: string): void;
}

export function IdentitySettings({ kind, data, onChange }: EntitySettingsProps) {
  const [isChanging, setChanging] = useState(false);
  const id = textOf(data.id);
  const close = (): void => {
    setChanging(false);
    onChange(id);
  };
  if (isChanging) {
    return (
      <ActionForm
        mount="identity/"
        type="identity"
        template={`${kind}/id/{id}`}
        values={{ id }}
        stored={data}
        hidden={HIDDEN}
        title={t.settings}
        action={t.save}
        onSent={close}
        onCancel={close}
      />
    );
  }
  const [policies, metadata] = [textsOf(data.policies), objectOf(data.metadata)];
  const created = textOf(data.creation_time);
  return (
    <Panel
      title={t.settings}
      actions={
        <May to={["write"]} at={`identity/${kind}/id/${id}`}>
          <Button text={t.change} onClick={() => setChanging(true)} />
        </May>
      }
    >
      <div>
        <h3>{t.policies}</h3>
        <PolicyLinks policies={policies} />
      </div>
      {Object.keys(metadata).length > 0 && <ValuesView data={metadata} isPlain />}
      <p class="hint">
        {fill(t.knownSince, { time: momentText(created), ago: agoText(created) })}{" "}
        <span class="code">{id}</span>
      </p>
    </Panel>
  );
}

/** Fields that other panels show, and one that only API clients need. */
const HIDDEN = ["member_entity_ids", "member_group_ids", "type", "cas"];
