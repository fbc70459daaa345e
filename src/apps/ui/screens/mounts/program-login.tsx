// Credentials for AppRole: the role ID, and a new secret ID.
import { useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { type JsonObject, numberOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { fetchList } from "../../api/read.ts";
import { IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { AddButton } from "../../parts/may.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { ShownOnceSecret } from "../../parts/one-time-secret.tsx";
import { Panel } from "../../parts/panel.tsx";
import { isAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import { useAction, useChangeCount, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import { ActionForm } from "./action-form.tsx";
import type { PartProps } from "./part-props.ts";

/** Each secret ID needs a separate request. */
const MAX_SHOWN = 20;

interface SecretIds {
  readonly count: number;
  readonly first: readonly JsonObject[];
}

async function secretIds(role: string): Promise<SecretIds> {
  const accessors = textsOf(
    (await fetchList({ method: "LIST", path: `${role}/secret-id` }, sendIfAllowed)).keys,
  );
  const path = `${role}/secret-id-accessor/lookup`;
  const mayLookUp = await isAllowed(path, ["write"]);
  const asked = accessors.slice(0, MAX_SHOWN).map(async (accessor) => {
    const body = { secret_id_accessor: accessor };
    if (!mayLookUp) return body;
    // It may have expired.
    const response = await send({ method: "POST", path, body, isQuiet: true }).catch(() => undefined);
    return response?.data ?? body;
  });
  return { count: accessors.length, first: await Promise.all(asked) };
}

export function ProgramLogin({ mount, name }: PartProps) {
  const role = `${mount}role/${name}`;
  const id = useLoaded(
    async () => textOf((await sendIfAllowed({ method: "GET", path: `${role}/role-id` })).data.role_id),
    [role, useChangeCount()],
  );
  const ids = useLoaded(() => secretIds(role), [role]);
  const [isNew, setNew] = useState(false);
  const adding = !isNew && (
    <AddButton isMain at={`${role}/secret-id`} text={t.newSecretId} onClick={() => setNew(true)} />
  );
  return (
    <>
      <Panel title={t.programLogin} actions={adding}>
        <dl class="values">
          <div>
            <dt>{t.roleId}</dt>
            <dd class="masked">
              <span class="code value">{id.value}</span>
              {id.value && <CopyButton text={id.value} label={t.roleId} />}
            </dd>
          </div>
        </dl>
        <Failure error={id.error} />
        {ids.value ? (
          <IdList role={role} ids={ids.value} onChange={ids.reload} />
        ) : (
          <LoadingOrFailure error={ids.error} />
        )}
      </Panel>
      {isNew && (
        <ActionForm
          mount={mount}
          type="approle"
          template="role/{role_name}/secret-id"
          values={{ role_name: name }}
          title={t.newSecretId}
          action={t.create}
          canWrap
          show={(response) => <NewSecretId response={response} />}
          onSent={ids.reload}
          onCancel={() => setNew(false)}
        />
      )}
    </>
  );
}

function NewSecretId({ response }: { response: ApiResponse }) {
  return (
    <>
      <Notice kind="plain">{t.shownOnce}</Notice>
      <ShownOnceSecret name={t.secretId} value={textOf(response.data.secret_id)} file="secret-id.txt" />
    </>
  );
}

function IdList({ role, ids, onChange }: { role: string; ids: SecretIds; onChange(): void }) {
  const { isBusy, error, run } = useAction();
  const destroy = (accessor: string): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.destroyIdQuestion, { accessor }), t.destroy))) return;
      const body = { secret_id_accessor: accessor };
      await send({ method: "POST", path: `${role}/secret-id-accessor/destroy`, body });
      onChange();
    });
  if (ids.count === 0) return <p class="muted">{t.noSecretIds}</p>;
  return (
    <>
      <h3>{fill(t.secretIdsOf, { count: ids.count })}</h3>
      <ul class="rows">
        {ids.first.map((known) => {
          const accessor = textOf(known.secret_id_accessor);
          return (
            <li key={accessor}>
              <span class="code grow whole">{accessor}</span>
              <span class="muted">{aboutId(known)}</span>
              <IconButton
                icon="trash"
                label={`${t.destroy}: ${accessor}`}
                disabled={isBusy}
                onClick={() => destroy(accessor)}
              />
            </li>
          );
        })}
      </ul>
      {ids.count > ids.first.length && (
        <p class="muted">{fill(t.moreOfThem, { count: ids.count - ids.first.length })}</p>
      )}
      <Failure error={error} />
    </>
  );
}

function aboutId(known: JsonObject): string {
  const words = Object.entries(objectOf(known.metadata)).map(([name, value]) => `${name}=${textOf(value)}`);
  const uses = numberOf(known.secret_id_num_uses);
  if (uses > 0) words.push(fill(t.usesLeft, { count: uses }));
  const ends = textOf(known.expiration_time);
  // Go's zero time stands for "never".
  if (Date.parse(ends) > 0) words.push(fill(t.endsAt, { time: agoText(ends) }));
  return words.join(" · ");
}
