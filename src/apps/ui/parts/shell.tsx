// Shows the requests of this screen as shell commands to copy.
import { useEffect, useId, useState } from "preact/hooks";
import { namespaceFor } from "../api/client.ts";
import { asCommand, asCurl } from "../api/commands.ts";
import { recentRequests } from "../api/recent-requests.ts";
import type { RepeatableRequest } from "../api/repeatable-request.ts";
import { Store, useStore } from "../state/store.ts";
import { t } from "../texts/texts.ts";
import { CopyButton } from "./copy.tsx";

/** The requests that the open forms would send. */
const planned = new Store<ReadonlyMap<string, () => RepeatableRequest>>(new Map());

/** Shows a form's command before anything is sent. @param request throws while the input is incomplete */
export function usePlannedRequest(request: () => RepeatableRequest): void {
  const id = useId();
  useEffect(() => {
    planned.set(new Map(planned.value).set(id, request));
  });
  useEffect(() => () => planned.set(new Map([...planned.value].filter(([other]) => other !== id))), []);
}

function complete(request: () => RepeatableRequest): readonly RepeatableRequest[] {
  try {
    return [request()];
  } catch {
    return [];
  }
}

export function Shell() {
  const next = [...useStore(planned).values()].flatMap(complete);
  const isPlanned = (one: RepeatableRequest): boolean =>
    next.some(({ method, path }) => method === one.method && path === one.path);
  const all = [...next, ...useStore(recentRequests).filter((one) => !isPlanned(one))];
  // Imports and copies add hundreds of requests a second.
  const [isOpen, setOpen] = useState(false);
  if (all.length === 0) return null;
  return (
    <details class="shell" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t.inShell}</summary>
      <p class="hint">{t.inShellHint}</p>
      <ul>{isOpen && all.map((one) => <Commands key={`${one.method} ${one.path}`} done={one} />)}</ul>
    </details>
  );
}

function Commands({ done: one }: { done: RepeatableRequest }) {
  const namespace = namespaceFor(one.path);
  const lines = [asCommand(one, namespace), asCurl(one, namespace)].filter((line) => line !== "");
  return (
    <li>
      {lines.map((line) => (
        <div class="command" key={line}>
          <code>{line}</code>
          <CopyButton text={line} label={line} />
        </div>
      ))}
    </li>
  );
}
