// Details of a token, its owner, and a button to revoke it.
import { useEffect, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { type JsonObject, textOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Field, Form } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { announceChange, useAction, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";

async function lookUp(value: string): Promise<ApiResponse> {
  const asToken = (): Promise<ApiResponse> =>
    send({ method: "POST", path: "auth/token/lookup", body: { token: value } });
  if (/^(hv)?[sbr]\./.test(value)) return asToken();
  try {
    return await send({ method: "POST", path: "auth/token/lookup-accessor", body: { accessor: value } });
  } catch (error) {
    // Tokens can have custom IDs such as "root", which look like accessors.
    return asToken().catch(() => {
      throw error;
    });
  }
}

/** @param first token or accessor to look up immediately; may be empty */
export function FoundToken({ accessor: first }: { accessor: string }) {
  const [typed, setTyped] = useState(first);
  const [found, setFound] = useState<ApiResponse | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const accessor = textOf(found?.data.accessor);
  const look = (): Promise<void> =>
    run(async () => {
      // After a failed lookup, Revoke must not act on the previous token.
      setFound(undefined);
      setFound(await lookUp(typed.trim()));
    });
  useEffect(() => {
    if (first !== "") void look();
  }, []);
  // The token may have been revoked in the table or the command line.
  useChanges(() => {
    if (accessor === "") return;
    const forget = (): void => setFound((now) => (now === found ? undefined : now));
    const body = { accessor };
    sendIfAllowed({ method: "POST", path: "auth/token/lookup-accessor", body, isQuiet: true }).catch(forget);
  });
  const renew = (): Promise<void> =>
    run(async () => {
      await send({ method: "POST", path: "auth/token/renew-accessor", body: { accessor } });
      announceChange();
      setFound(await lookUp(accessor));
    });
  const revoke = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.revokeQuestion, { accessor }), t.revoke))) return;
      await send({ method: "POST", path: "auth/token/revoke-accessor", body: { accessor } });
      setFound(undefined);
      setTyped("");
      announceChange();
    });
  return (
    <Panel title={t.lookUp}>
      <Form onSubmit={look}>
        <Field label={t.tokenOrAccessor} type="password" value={typed} onValue={setTyped} required isCode />
        <Failure error={error} />
        <div class="row">
          <Button type="submit" disabled={isBusy} text={t.lookUpNow} />
          {found?.data.renewable === true && <Button disabled={isBusy} text={t.renewLease} onClick={renew} />}
          {accessor !== "" && <Button class="danger" disabled={isBusy} text={t.revoke} onClick={revoke} />}
        </div>
      </Form>
      {found && <EntityOfToken entityId={textOf(found.data.entity_id)} />}
      {found && <ValuesView data={shownOf(found.data)} />}
      {found && accessor === "" && <Notice kind="plain">{t.noAccessor}</Notice>}
    </Panel>
  );
}

/** Omits the token itself, and times that are also shown in another format. */
function shownOf({ id, entity_id, creation_time, ...rest }: JsonObject): JsonObject {
  return rest;
}

/** The entity whose login created the token. */
function EntityOfToken({ entityId }: { entityId: string }) {
  const { value } = useLoaded(() => nameOf(entityId), [entityId]);
  if (entityId === "") return <p class="muted">{t.noEntity}</p>;
  return (
    <p>
      {t.behindToken}{" "}
      <Link to={`access/identity/entity/id/${entityId}`} class="code">
        {value ?? entityId}
      </Link>
    </p>
  );
}

/** Shows the ID if the entity may not be read. */
async function nameOf(id: string): Promise<string | undefined> {
  if (id === "") return undefined;
  return sendIfAllowed({ method: "GET", path: `identity/entity/id/${id}`, isQuiet: true }).then(
    ({ data }) => textOf(data.name),
    () => undefined,
  );
}
