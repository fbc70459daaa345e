// Answers of Apollo's protocol that the leader only begins: the node that was asked ends them, because it
// holds the client's connection. Between the two they have this content type, which no client sees.
import { utf8Text } from "#lib/base/bytes.ts";

export const DEFERRED = "application/x-coffer-deferred+json";

/** Addresses of nodes, where clients find settings. */
export interface NodesWanted {
  readonly kind: "nodes";
}

/** Nothing is new. The answer comes with the next change, or when the client has waited long enough. */
export interface Poll {
  readonly kind: "poll";
  /** As the root namespace names them: settings, and secrets that they refer to. */
  readonly watched: Readonly<Record<string, Watched>>;
  /** Number of the last change by namespace, as the client named it. */
  readonly known: Readonly<Record<string, number>>;
}

export interface Watched {
  /** Namespaces that a change concerns. */
  readonly namespaces: readonly string[];
  /** Number of the last change there; absent: changes have no numbers. */
  readonly after?: number;
}

export type Deferred = NodesWanted | Poll;

export function readDeferred(body: Uint8Array): Deferred {
  return JSON.parse(utf8Text(body)) as Deferred;
}

/** A change as its event tells of it. */
export interface Change {
  readonly path: string;
  /** 0: it has none. */
  readonly notification: number;
  /** As Apollo names a namespace of a cluster; "" for a secret. */
  readonly key: string;
}

export interface Notification {
  readonly namespaceName: string;
  readonly notificationId: number;
  readonly messages: { readonly details: Readonly<Record<string, number>> };
}

/** @returns none when the client knows of all these changes */
export function notificationsOf(
  { watched, known }: Poll,
  changes: readonly Change[],
): readonly Notification[] {
  const notifications = new Map<string, Notification>();
  for (const { path, notification, key } of changes) {
    const watch = Object.hasOwn(watched, path) ? watched[path] : undefined;
    if (!watch || (notification > 0 && notification <= (watch.after ?? 0))) continue;
    for (const namespaceName of watch.namespaces) {
      const before = notifications.get(namespaceName);
      const details = { ...before?.messages.details, ...(key && { [key]: notification }) };
      // Clients read again whatever the number is. A secret's change keeps it, so that they wait again.
      const notificationId = Math.max(notification, before?.notificationId ?? known[namespaceName] ?? -1);
      notifications.set(namespaceName, { namespaceName, notificationId, messages: { details } });
    }
  }
  return [...notifications.values()];
}
