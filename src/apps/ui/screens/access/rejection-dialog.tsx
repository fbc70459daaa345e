// Follows up on a denial with the deciding rule and an access request form. It is a dialog, so that unsaved
// input is kept.

import { useState } from "preact/hooks";
import { KINDS } from "#sdk/logical/kv-paths.ts";
import { send } from "../../api/client.ts";
import type { RepeatableRequest } from "../../api/repeatable-request.ts";
import { session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed, useDialog } from "../../parts/confirm.tsx";
import { Choice, Field, focusOnce } from "../../parts/field.tsx";
import { capabilityOf, Notice } from "../../parts/notice.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { type Mount, mounts } from "../../state/mounts.ts";
import { OWN_REQUESTS, ownRequests, requestFor } from "../../state/own-requests.ts";
import { rejected } from "../../state/rejected.ts";
import { useStore } from "../../state/store.ts";
import { announceChange } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { AccessCheck } from "../policies/access-check.tsx";
import { accessText, LENGTHS } from "./access-request.ts";

/** Rendered only once. */
export function RejectionDialog() {
  const about = useStore(rejected);
  const close = (): void => {
    setReason("");
    rejected.set(undefined);
  };
  const [reason, setReason] = useState("");
  const own = useStore(ownRequests);
  const request = about?.request ?? { method: "GET", path: "" };
  const denied = { path: request.path, capability: capabilityOf(request) };
  const isPending = requestFor(own, denied.path, denied.capability)?.state === "open";
  const askFirst = async (event: KeyboardEvent): Promise<void> => {
    if (event.key !== "Escape" || reason === "") return;
    event.preventDefault();
    if (await confirmed(t.unsavedQuestion, t.leavePage)) close();
  };
  return (
    <dialog
      ref={useDialog(about !== undefined)}
      aria-label={t.accessWhy}
      onClose={close}
      onKeyDown={askFirst}
    >
      {about?.wants === "reason" && (
        <>
          <AccessCheck rejected={denied} />
          <div class="row">
            {session.value?.entityId && !isPending && (
              <Button
                class="primary"
                text={t.accessAsk}
                onClick={() => rejected.set({ ...about, wants: "access" })}
              />
            )}
            <Button text={t.close} onClick={close} />
          </div>
        </>
      )}
      {about?.wants === "access" && (
        <RequestAccess request={request} reason={reason} onReason={setReason} onClose={close} />
      )}
    </dialog>
  );
}

interface RequestAccessProps {
  request: RepeatableRequest;
  reason: string;
  onReason(reason: string): void;
  onClose(): void;
}

function RequestAccess({ request, reason, onReason, onClose }: RequestAccessProps) {
  const [ttl, setTtl] = useState("8h");
  const [isAsked, setAsked] = useState(false);
  const wish = draftOf(request, mounts.value ?? []);
  if (isAsked)
    return (
      <>
        <Notice kind="good">{t.accessAsked}</Notice>
        <div class="row">
          <button type="button" ref={focusOnce} onClick={onClose}>
            {t.close}
          </button>
        </div>
      </>
    );
  const submit = async (): Promise<void> => {
    await send({ method: "POST", path: OWN_REQUESTS, body: { ...wish, reason, ttl } });
    setAsked(true);
    onReason("");
    announceChange();
  };
  return (
    <SubmitForm submit={t.accessAsk} onSubmit={submit} onCancel={onClose} isOpened>
      <h2>{t.accessAsk}</h2>
      <p>{accessText(wish.capabilities)}</p>
      <ul class="rows">
        {wish.paths.map((path) => (
          <li key={path} class="code">
            {path}
          </li>
        ))}
      </ul>
      <Field label={t.accessReason} apiName="reason" value={reason} onValue={onReason} required />
      <Choice label={t.accessLength} apiName="ttl" value={ttl} options={LENGTHS} onValue={setTtl} />
    </SubmitForm>
  );
}

interface Draft {
  readonly paths: readonly string[];
  readonly capabilities: readonly string[];
}

const NEEDED = {
  GET: ["read"],
  LIST: ["list", "read"],
  SCAN: ["list", "scan", "read"],
  POST: ["create", "update"],
  PATCH: ["patch"],
  DELETE: ["delete"],
};

/** Derives an access request from the denied one. Listing a folder implies reading its contents. */
function draftOf({ method, path }: RepeatableRequest, known: readonly Mount[]): Draft {
  const capabilities = NEEDED[method];
  const isRead = capabilities.includes("read");
  const place = capabilities.includes("list") ? `${path.replace(/\/$/, "")}/*` : path;
  const mount = known.find(({ version, path: at }) => version === 2 && place.startsWith(at))?.path ?? "";
  const kind = KINDS.find((one) => place.startsWith(mount + one));
  if (mount === "" || !isRead || !kind) return { paths: [place], capabilities };
  // KV v2 has separate paths for values and names.
  const rest = place.slice(mount.length + kind.length);
  return { paths: [`${mount}data/${rest}`, `${mount}metadata/${rest}`], capabilities };
}
