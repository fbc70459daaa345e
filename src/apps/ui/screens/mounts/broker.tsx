// Credential broker usage: who used which service, and requests that await approval.
import { send } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { ListGroup } from "../../parts/name-list.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { dataIfAllowed } from "../../state/capabilities.ts";
import { announceChange, useAction, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import type { MountPageProps, PartProps } from "./part-props.ts";

/** Such as "POST api.github.com/repos/a/merges". */
export function requestText({ method, host, path }: JsonObject): string {
  return `${textOf(method)} ${textOf(host)}${textOf(path)}`;
}

export function Decision({ mount, name: id }: PartProps) {
  const path = `${mount}approvals/${id}`;
  const { value, error, reload } = useLoaded(async () => (await send({ method: "GET", path })).data, [path]);
  const { isBusy, error: rejection, run } = useAction();
  const decide = (decision: "allow" | "deny") => (): Promise<void> =>
    run(async () => {
      // If another approver decided in the meantime, show that instead of overriding it.
      if ((await dataAt(path)).decision === value?.decision)
        await send({ method: "POST", path, body: { decision } });
      reload();
      announceChange();
    });
  if (!value) return <Failure error={error} />;
  const [request, name] = [requestText(value), textOf(value.decided_by)];
  const isAllowed = value.decision === "allow";
  return (
    <section class="panel" aria-label={request}>
      <h2 class="code">{request}</h2>
      <p class="muted">
        {fill(t.programAsks, {
          program: textOf(value.display_name),
          time: agoText(textOf(value.asked_time)),
        })}
      </p>
      {value.decision !== "" && (
        <Notice kind={isAllowed ? "good" : "bad"}>
          {fill(isAllowed ? t.allowedBy : t.deniedBy, { name })}
        </Notice>
      )}
      <div class="row">
        <Button class="primary" disabled={isBusy} text={t.allow} onClick={decide("allow")} />
        <Button class="danger" disabled={isBusy} text={t.deny} onClick={decide("deny")} />
      </div>
      <Failure error={rejection} />
    </section>
  );
}

const MAX_SHOWN = 10;

export function LastUses({ mount, base }: MountPageProps) {
  const { value, reload } = useLoaded(
    async () => listOf((await dataIfAllowed(`${mount}uses`)).uses),
    [mount],
  );
  useChanges(reload);
  // The user lacks permission, or there is no usage.
  if (!value?.length) return null;
  const items = value.map(objectOf).map((use) => ({
    name: textOf(use.display_name) || textOf(use.accessor),
    more: requestText(use),
    to: `${base}services/${textOf(use.service)}`,
    tag: { text: agoText(textOf(use.last_time)), kind: "plain" } as const,
  }));
  return <ListGroup title={t.whoUsedWhat} items={items} icon="key" empty="" most={MAX_SHOWN} />;
}
