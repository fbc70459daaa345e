// One access request: who asks for what and why, and the decision.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Choice, Field, Form } from "../../parts/field.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import { isAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import { knownMounts } from "../../state/mounts.ts";
import { announceChange, useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, lengthText, momentText, t } from "../../texts/texts.ts";
import { identitiesWith, nameIn } from "../identity/names.ts";
import { accessText, isRevocable, LENGTHS, pathsText, stateOf } from "./access-request.ts";

export const ABOVE = [
  [t.access, "access/"],
  [t.accessRequests, "access/requests/"],
] as const;

export function RequestCard({ path, isOwn = false }: { path: string; isOwn?: boolean }) {
  const load = async (): Promise<JsonObject> =>
    (await Promise.all([send({ method: "GET", path }), knownMounts()]))[0].data;
  const { value, error, reload } = useLoaded(load, [path]);
  if (!value) return <LoadingOrFailure error={error} />;
  const change = async (body?: JsonObject): Promise<void> => {
    await send(body ? { method: "POST", path, body } : { method: "DELETE", path });
    announceChange();
    reload();
  };
  const { state } = value;
  const name = textOf(value.entity_name);
  const hasGrant = isRevocable(value);
  const decide = async (body: JsonObject): Promise<void> => {
    // If another approver decided in the meantime, show that instead of overriding it.
    if ((await load()).state !== state) reload();
    else await change(body);
  };
  const revoke = async (): Promise<void> => {
    const question = hasGrant ? t.accessRevokeQuestion : t.accessWithdrawQuestion;
    if (
      !(await confirmed(
        fill(question, { name, paths: pathsText(value) }),
        hasGrant ? t.revoke : t.accessWithdraw,
      ))
    )
      return;
    await change(isOwn ? undefined : { decision: "deny" });
  };
  return (
    <>
      <Head title={name} above={ABOVE} />
      <section class="panel" aria-label={t.accessRequests}>
        <Summary request={value} />
        {(hasGrant || (isOwn && state === "open")) && (
          <ActionButton class="danger" text={isOwn ? t.accessWithdraw : t.revoke} act={revoke} />
        )}
        {!isOwn && state !== "granted" && <Decision isOpen={state === "open"} onDecide={decide} />}
      </section>
    </>
  );
}

/** Empty if the user may not read the entity. A group that may not be listed appears by its ID. */
async function groupsOf(entityId: string): Promise<string> {
  const { data } = await sendIfAllowed({
    method: "GET",
    path: `identity/entity/id/${entityId}`,
    isQuiet: true,
  });
  const ids = textsOf(data.group_ids);
  if (ids.length === 0) return t.inNoGroup;
  const all = (await isAllowed("identity/group/id", ["list"])) ? await identitiesWith("group", ids) : [];
  return ids.map((id) => nameIn(all, id)).join(", ");
}

function Summary({ request }: { request: JsonObject }) {
  const groups = useLoaded(() => groupsOf(textOf(request.entity_id)), []).value;
  const { text, kind } = stateOf(request);
  const isOpen = request.state === "open";
  const facts = [
    [t.accessReason, request.reason],
    [t.groups, groups],
    [t.accessPaths, `${textsOf(request.paths).join("\n")}\n(${textsOf(request.capabilities).join(", ")})`],
    [t.accessRequested, momentText(textOf(request.asked_time))],
    [t.accessDecidedBy, request.decided_by],
    [
      t.accessGives,
      request.policy ? `${t.policy}: ${request.policy}` : request.group && `${t.group}: ${request.group}`,
    ],
    [t.accessNote, request.note],
  ];
  return (
    <>
      <h2 class="value">
        {fill(isOpen ? t.accessAsks : t.accessAskedFor, {
          name: textOf(request.entity_name),
          rights: accessText(textsOf(request.capabilities)),
          paths: pathsText(request),
          time: lengthText(Number(request.ttl)),
        })}
      </h2>
      {!isOpen && <Notice kind={kind}>{text}</Notice>}
      <Facts facts={facts} />
    </>
  );
}

/** @param facts labels with their values; empty ones are omitted */
export function Facts({ facts }: { facts: readonly (readonly unknown[])[] }) {
  return (
    <dl class="values">
      {facts
        .map((pair) => pair.map(textOf))
        .map(
          ([label, fact]) =>
            fact && (
              <div key={label}>
                <dt>{label}</dt>
                <dd>
                  <span class="value">{fact}</span>
                </dd>
              </div>
            ),
        )}
    </dl>
  );
}

const WAYS = [
  { value: "paths", text: t.accessExact },
  { value: "policy", text: t.policy },
  { value: "group", text: t.group },
] as const;

function Decision({ isOpen, onDecide }: { isOpen: boolean; onDecide(body: JsonObject): Promise<void> }) {
  const [way, setWay] = useState<(typeof WAYS)[number]["value"]>("paths");
  const [name, setName] = useState("");
  const [chosen, setTtl] = useState("");
  const [note, setNote] = useState("");
  const { isBusy, error, run } = useAction();
  const lengths = [{ value: "", text: t.accessAsAsked }, ...LENGTHS, { value: "0", text: t.accessForGood }];
  // Only a policy or group can be granted permanently.
  const ttl = way === "paths" && chosen === "0" ? "" : chosen;
  const grant = { ...(ttl !== "" && { ttl }), ...(way !== "paths" && { [way]: name.trim() }) };
  // The server rejects line breaks.
  const line = note.replace(/\s+/g, " ").trim();
  // An empty note is omitted, since `allowed_parameters` may not include it.
  const decide = (body: JsonObject): void =>
    void run(() => onDecide({ ...body, ...(line !== "" && { note: line }) }));
  return (
    <Form onSubmit={() => decide({ decision: "grant", ...grant })}>
      <div class="pair">
        <Choice label={t.accessGives} value={way} options={WAYS} onValue={setWay} />
        {way !== "paths" && (
          <Field label={t.name} apiName={way} value={name} onValue={setName} required isCode />
        )}
        <Choice
          label={t.accessLength}
          apiName="ttl"
          value={ttl}
          options={way === "paths" ? lengths.slice(0, -1) : lengths}
          onValue={setTtl}
        />
      </div>
      {/* A text area, so that Enter in the note for a denial does not approve the request. */}
      <Field label={t.accessNote} apiName="note" value={note} onValue={setNote} rows={2} />
      <Failure error={error} />
      <SubmitRow submit={t.allow} isBusy={isBusy}>
        {isOpen && (
          <Button
            class="danger"
            disabled={isBusy}
            text={t.deny}
            onClick={() => decide({ decision: "deny" })}
          />
        )}
      </SubmitRow>
    </Form>
  );
}
