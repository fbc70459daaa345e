// Access requests: those that await the user's decision, and the user's own.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Choice, Field } from "../../parts/field.tsx";
import { ListGroup, type NamedItem } from "../../parts/name-list.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useEvery } from "../../state/use-every.ts";
import { announceChange, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, lengthText, momentText, t } from "../../texts/texts.ts";
import {
  ALL_REQUESTS,
  accessText,
  LENGTHS,
  OWN_REQUESTS,
  ownRequests,
  stateOf,
  waitingRequests,
} from "./access-request.ts";

export function AccessRequests({ segments: [first = "", id = ""] }: { segments: readonly string[] }) {
  if (first === "own") return <Request key={id} path={`${OWN_REQUESTS}/${id}`} isOwn />;
  if (first !== "") return <Request key={first} path={`${ALL_REQUESTS}/${first}`} />;
  return (
    <>
      <Head title={t.accessRequests} text={t.accessRequestsHint} above={[[t.access, "access/"]]} />
      <Requests title={t.accessWaits} load={waitingRequests} />
      <Requests title={t.accessOwn} load={ownRequests} empty={t.accessNone} />
    </>
  );
}

interface RequestsProps {
  title: string;
  load(): Promise<readonly NamedItem[]>;
  /** Absent: an empty list is not shown. */
  empty?: string;
}

function Requests({ title, load, empty }: RequestsProps) {
  const { value, error, reload } = useLoaded(load, []);
  useChanges(reload);
  if (!value) return <LoadingOrFailure error={error} />;
  if (value.length === 0 && empty === undefined) return null;
  return <ListGroup title={title} items={value} icon="key" empty={empty ?? ""} />;
}

function Request({ path, isOwn = false }: { path: string; isOwn?: boolean }) {
  const { value, error, reload } = useLoaded(async () => (await send({ method: "GET", path })).data, [path]);
  const change = async (method: "POST" | "DELETE", body?: JsonObject): Promise<void> => {
    await send({ method, path, ...(body && { body }) });
    announceChange();
    reload();
  };
  const name = textOf(value?.entity_name);
  const isOver = value?.state === "denied" || value?.state === "ended" || value?.expire_time === null;
  return (
    <>
      <Head
        title={name || t.accessRequests}
        above={[
          [t.access, "access/"],
          [t.accessRequests, "access/requests/"],
        ]}
      />
      {value ? (
        <section class="panel" aria-label={t.accessRequests}>
          <Draft request={value} />
          {isOwn && !isOver && (
            <ActionButton class="danger" text={t.accessWithdraw} act={() => change("DELETE")} />
          )}
          {!isOwn && value.state !== "granted" && <Decision onGrant={(body) => change("POST", body)} />}
          {!isOwn && !isOver && (
            <ActionButton
              class="danger"
              text={value.state === "granted" ? t.accessTakeBack : t.deny}
              act={() => change("POST", { decision: "deny" })}
            />
          )}
        </section>
      ) : (
        <LoadingOrFailure error={error} />
      )}
    </>
  );
}

function Draft({ request }: { request: JsonObject }) {
  const { text, kind } = stateOf(request);
  const end = textOf(request.expire_time);
  const details = [
    textOf(request.policy) || textOf(request.group),
    textOf(request.decided_by),
    textOf(request.note),
  ];
  return (
    <>
      <p>
        {fill(t.accessWould, {
          name: textOf(request.entity_name),
          rights: accessText(textsOf(request.capabilities)),
          time: lengthText(Number(request.ttl)),
        })}
      </p>
      <ul class="rows">
        {textsOf(request.paths).map((one) => (
          <li key={one} class="code">
            {one}
          </li>
        ))}
      </ul>
      <p>{textOf(request.reason)}</p>
      <p class="muted">{agoText(textOf(request.asked_time))}</p>
      {request.state !== "open" && (
        <Notice kind={kind}>
          {[text, request.state === "granted" && end && momentText(end), ...details]
            .filter(Boolean)
            .join(" · ")}
        </Notice>
      )}
    </>
  );
}

const WAYS = [
  { value: "paths", text: t.accessExact },
  { value: "policy", text: t.policy },
  { value: "group", text: t.group },
] as const;

function Decision({ onGrant }: { onGrant(body: JsonObject): Promise<void> }) {
  const [way, setWay] = useState<(typeof WAYS)[number]["value"]>("paths");
  const [name, setName] = useState("");
  const [ttl, setTtl] = useState("");
  const lengths = [{ value: "", text: t.accessAsAsked }, ...LENGTHS, { value: "0", text: t.accessForGood }];
  const submit = (): Promise<void> =>
    onGrant({
      decision: "grant",
      ...(ttl !== "" && { ttl }),
      ...(way !== "paths" && { [way]: name.trim() }),
    });
  return (
    <SubmitForm submit={t.allow} onSubmit={submit}>
      <div class="pair">
        <Choice label={t.accessGives} value={way} options={WAYS} onValue={setWay} />
        {way !== "paths" && <Field label={t.name} value={name} onValue={setName} required isCode />}
        <Choice
          label={t.accessLength}
          value={ttl}
          options={way === "paths" ? lengths.slice(0, -1) : lengths}
          onValue={setTtl}
        />
      </div>
    </SubmitForm>
  );
}

const PAUSE_MS = 60_000;

export function WaitingCount() {
  const [count, setCount] = useState(0);
  const look = async (): Promise<boolean> => {
    setCount((await waitingRequests().catch(() => [])).length);
    return true;
  };
  useEvery(PAUSE_MS, look);
  useChanges(look);
  if (count === 0) return null;
  return (
    <span class="tag good" title={fill(t.accessWaiting, { count })}>
      {count}
    </span>
  );
}
