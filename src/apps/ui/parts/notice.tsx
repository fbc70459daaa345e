// Success and error messages with next steps, and server warnings.

import type { ComponentChildren } from "preact";
import { isPlainDenial } from "#lib/base/permission-denied.ts";
import { ApiError, HELD, namespaceFor } from "../api/client.ts";
import type { RepeatableRequest } from "../api/repeatable-request.ts";
import { session } from "../api/session.ts";
import { clearWarnings, warnings } from "../api/warnings.ts";
import { namespace } from "../state/namespace.ts";
import { ownRequests, requestFor } from "../state/own-requests.ts";
import { rejected } from "../state/rejected.ts";
import { useStore } from "../state/store.ts";
import { fill, t } from "../texts/texts.ts";
import { Button, IconButton } from "./button.tsx";

export function Notice({ kind, children }: { kind: "bad" | "good" | "plain"; children: ComponentChildren }) {
  return (
    <div class={`notice ${kind}`} role={kind === "bad" ? "alert" : "status"}>
      {children}
    </div>
  );
}

export function Failure({ error }: { error: unknown }) {
  if (error === undefined) return null;
  return (
    <Notice kind="bad">
      {messageOf(error)}
      <WayOn error={error} />
    </Notice>
  );
}

/** After a denial: offers the reason and an access request. */
export function WayOn({ error }: { error: unknown }) {
  const own = useStore(ownRequests);
  if (!(error instanceof ApiError) || error.status !== 403 || !isPlainDenial(error.message)) return null;
  const { call: request } = error;
  if (!request || session.value?.isOver !== false) return null;
  // Both work on the paths of the current namespace, so they do not apply to a cluster-wide one.
  if (namespaceFor(request.path) !== namespace.value) return null;
  const isPending = requestFor(own, request.path, capabilityOf(request))?.state === "open";
  return (
    <p class="row">
      <Button class="link" text={t.accessWhy} onClick={() => rejected.set({ request, wants: "reason" })} />
      {isPending && <span class="tag">{t.accessRequested}</span>}
      {session.value.entityId !== "" && !isPending && (
        <Button class="link" text={t.accessAsk} onClick={() => rejected.set({ request, wants: "access" })} />
      )}
    </p>
  );
}

/** A placeholder while something is loading. */
export function LoadingOrFailure({ error }: { error: unknown }) {
  return error === undefined ? <Waiting /> : <Failure error={error} />;
}

export function isWithoutLeader(error: unknown): boolean {
  return error instanceof ApiError && error.message.includes("active cluster node not found");
}

export function messageOf(error: unknown): string {
  if (!(error instanceof ApiError)) return error instanceof Error ? error.message : String(error);
  if (error.status === 0) return t.noAnswer;
  if (isWithoutLeader(error)) return t.noLeader;
  if (error.status === HELD) return t.heldWaits;
  if (error.status === 503 && error.message.includes("sealed")) return t.comesUnsealed;
  if (error.status === 403 && isPlainDenial(error.message)) return rejectionOf(error);
  if (error.status === 404 && error.message === "" && error.call)
    return fill(t.gone, { path: error.call.path });
  return error.message || fill(t.failedWith, { status: error.status });
}

const CAPABILITIES = {
  GET: "read",
  LIST: "list",
  SCAN: "scan",
  POST: "update",
  PATCH: "patch",
  DELETE: "delete",
};

/** The capability that is missing, as in a policy, so that the user can request it. */
export function capabilityOf({ method, query, isCreation }: RepeatableRequest): string {
  if (query?.recover_snapshot_id) return "recover";
  return isCreation ? "create" : CAPABILITIES[method];
}

function rejectionOf({ call }: ApiError): string {
  return call ? fill(t.notAllowedAt, { capability: capabilityOf(call), path: call.path }) : t.notAllowed;
}

export function Waiting() {
  return (
    <p class="waiting" role="status">
      {t.loading}
    </p>
  );
}

export function Warnings() {
  const texts = useStore(warnings);
  return (
    <div role="status">
      {texts.length > 0 && (
        <div class="notice warnings">
          <ul>
            {texts.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
          <IconButton icon="close" label={t.close} onClick={clearWarnings} />
        </div>
      )}
    </div>
  );
}
