// Databases: testing a connection, and the accounts of roles.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { numberOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import {
  announceChange,
  useAction,
  useChangeCount,
  useChanges,
  useLoaded,
  useResult,
} from "../../state/use-loaded.ts";
import { agoText, fill, momentText, t } from "../../texts/texts.ts";
import { LeaseLink } from "../api/response-view.tsx";
import { ValuesView } from "../api/values-view.tsx";
import type { PartProps } from "./part-props.ts";

/** The server logs in before it stores the settings, so storing them unchanged tests the connection. */
export function DatabaseTest({ mount, name }: PartProps) {
  const [isFine, setFine] = useResult<boolean>();
  const { isBusy, error, run } = useAction();
  const test = (): Promise<void> =>
    run(async () => {
      setFine(false);
      const path = `${mount}config/${name}`;
      const stored = await dataAt(path);
      // It has no password: only its static roles log in.
      if (objectOf(stored.connection_details).self_managed) throw new Error(t.testNeedsRole);
      const save = (verify_connection: boolean) =>
        send({ method: "POST", path, body: { verify_connection } });
      await save(true);
      if (stored.verify_connection === false) await save(false);
      setFine(true);
    });
  return (
    <Panel
      title={t.testConnection}
      text={t.testHint}
      actions={
        <Button class="primary" disabled={isBusy} text={isBusy ? t.testing : t.testNow} onClick={test} />
      }
    >
      <Failure error={error} />
      {isFine && <Notice kind="good">{t.connectionWorks}</Notice>}
    </Panel>
  );
}

export function DatabaseAccount({ mount, name }: PartProps) {
  return (
    <ReadPanel
      path={`${mount}creds/${name}`}
      title={t.newAccount}
      hint={t.newAccountHint}
      action={t.makeAccount}
    />
  );
}

export function StaticAccount({ mount, name }: PartProps) {
  const role = useLoaded(() => nextRotation(mount, name), [mount, name]);
  useChanges(role.reload);
  const changeCount = useChangeCount();
  const { isBusy, error, run } = useAction();
  const rotate = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.rotateQuestion, { name }), t.rotateNow))) return;
      await send({ method: "POST", path: `${mount}rotate-role/${name}` });
      announceChange();
    });
  return (
    <>
      <ReadPanel
        changeCount={changeCount}
        path={`${mount}static-creds/${name}`}
        title={t.staticAccount}
        {...(role.value && { hint: role.value })}
        action={t.showPassword}
      >
        <May to={["write"]} at={`${mount}rotate-role/${name}`}>
          <Button disabled={isBusy} text={t.rotateNow} onClick={rotate} />
        </May>
      </ReadPanel>
      <Failure error={error} />
    </>
  );
}

async function nextRotation(mount: string, name: string): Promise<string> {
  const data = await dataAt(`${mount}static-roles/${name}`);
  const last = textOf(data.last_vault_rotation);
  const schedule = textOf(data.rotation_schedule);
  if (schedule !== "") return fill(t.rotatesBy, { schedule, last: momentText(last) });
  const next = new Date(Date.parse(last) + numberOf(data.rotation_period) * 1000);
  if (Number.isNaN(next.getTime())) return "";
  const time = next.toISOString();
  return fill(t.rotatesAt, { time: momentText(time), ago: agoText(time), last: momentText(last) });
}

interface ReadPanelProps {
  path: string;
  title: string;
  hint?: string;
  action: string;
  /** A new count hides the response, whose password may have been rotated. */
  changeCount?: number;
  children?: ComponentChildren;
}

/** For paths whose read creates something new: the request is sent only after a click. */
function ReadPanel({ path, title, hint, action, changeCount, children }: ReadPanelProps) {
  const [response, setResponse] = useState<ApiResponse | undefined>(undefined);
  useEffect(() => setResponse(undefined), [changeCount]);
  const read = async (): Promise<void> => setResponse(await send({ method: "GET", path }));
  return (
    <Panel title={title} text={hint}>
      <ActionButton class="primary" text={action} act={read}>
        {children}
      </ActionButton>
      {response && <ValuesView data={response.data} areResult />}
      {response && <LeaseLink response={response} />}
    </Panel>
  );
}
