// Access requests: those that await the user's decision, and the user's own.

import { useEffect, useState } from "preact/hooks";
import { type JsonObject, textOf } from "../../api/json.ts";
import { session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Icon } from "../../parts/icon.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { Link } from "../../parts/link.tsx";
import { useMay } from "../../parts/may.tsx";
import { ListGroup } from "../../parts/name-list.tsx";
import { Failure } from "../../parts/notice.tsx";
import { loadOwnRequests, OWN_REQUESTS, ownRequests, requestFor } from "../../state/own-requests.ts";
import { rejected } from "../../state/rejected.ts";
import { useStore } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import { useChanges, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { ALL_REQUESTS, activeGrants, heldItems, ownItem, waitingRequests } from "./access-request.ts";
import { RequestCard } from "./request-card.tsx";

const HeldCard = laterScreen("HeldCard");

export function AccessRequests({ segments: [first = "", id = ""] }: { segments: readonly string[] }) {
  if (first === "control-group") return <HeldCard key={id} accessor={id} />;
  if (first === "own") return <RequestCard key={id} path={`${OWN_REQUESTS}/${id}`} isOwn />;
  return first === "" ? <Lists /> : <RequestCard key={first} path={`${ALL_REQUESTS}/${first}`} />;
}

function Lists() {
  const { value: waiting = [], error, reload } = useLoaded(waitingRequests, []);
  const { value: grants = [], error: grantsError } = useLoaded(activeGrants, []);
  const own = useLoaded(loadOwnRequests, []);
  const held = useLoaded(() => heldItems("is_own"), []).value ?? [];
  const items = [...held, ...useStore(ownRequests).map(ownItem)];
  useChanges(reload);
  return (
    <>
      <Head title={t.accessRequests} text={t.accessRequestsHint} above={[[t.access, "access/"]]} />
      <Failure error={error ?? grantsError ?? own.error} />
      {waiting.length > 0 && <ListGroup title={t.accessWaits} items={waiting} icon="key" empty="" />}
      {grants.length > 0 && <ListGroup title={t.accessGranted} items={grants} icon="key" empty="" />}
      {!own.isLoading && <ListGroup title={t.accessOwn} items={items} icon="key" empty={t.accessNone} />}
    </>
  );
}

function refreshOwn(): void {
  loadOwnRequests().catch(() => {});
}

const DAY_MS = 86_400_000;

/** Pending requests, active grants, and denials of the last day. */
function isCurrent({ state, expire_time: end }: JsonObject): boolean {
  if (state === "denied") return Date.now() - Date.parse(textOf(end)) < DAY_MS;
  return state !== "ended";
}

/** For the home screen. */
export function CurrentRequests() {
  useEffect(refreshOwn, []);
  const items = useStore(ownRequests).filter(isCurrent).map(ownItem);
  return items.length === 0 ? null : <ListGroup title={t.accessOwn} items={items} icon="key" empty="" />;
}

/** The user's pending request or grant for an API path. */
export function RequestState({ path }: { path: string }) {
  const all = useStore(ownRequests);
  const request = requestFor(all, path);
  const isPending = request?.state === "open";
  // The decision may have been made since the last poll.
  useEffect(() => void (isPending && refreshOwn()), [isPending]);
  if (!request) return null;
  const { to, more, tag } = ownItem(request);
  return (
    <p>
      <Link to={to} class={`tag ${tag?.kind}`}>
        {tag?.text} · {more}
      </Link>
    </p>
  );
}

/** For users who may not write to an API path, and have not asked to. */
export function RequestWriteAccess({ path }: { path: string }) {
  const mayWrite = useMay(["write"], path);
  const request = requestFor(useStore(ownRequests), path, "update");
  if (mayWrite !== false || request || !session.value?.entityId) return null;
  const ask = (): void => rejected.set({ request: { method: "POST", path }, wants: "access" });
  return <Button text={t.accessAskWrite} onClick={ask} />;
}

const PAUSE_MS = 60_000;

/** For the sidebar: the requests that await this user, or else a mark for the user's own grants. */
export function WaitingCount() {
  const [count, setCount] = useState(0);
  const hasGrant = useStore(ownRequests).some(({ state, expire_time: end }) => state === "granted" && end);
  const look = async (): Promise<boolean> => {
    refreshOwn();
    setCount((await waitingRequests().catch(() => [])).length);
    return true;
  };
  useEvery(PAUSE_MS, look);
  useChanges(look);
  // Another user may log in next.
  useEffect(() => () => ownRequests.set([]), []);
  if (count === 0 && !hasGrant) return null;
  return (
    <span class="tag good" title={count > 0 ? fill(t.accessWaiting, { count }) : t.accessGranted}>
      {count || <Icon name="check" />}
    </span>
  );
}
