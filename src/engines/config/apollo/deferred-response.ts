// Apollo responses that the leader starts and the node with the client's connection completes. They use an
// internal content type that clients never see.
import { utf8Text } from "#lib/base/bytes.ts";

export const DEFERRED = "application/x-coffer-deferred+json";

/** Requests the node addresses, for service discovery. */
export interface NodesWanted {
  readonly kind: "nodes";
}

/** Respond at the next change or when the long poll times out. */
export interface Poll {
  readonly kind: "poll";
  /** Paths of settings and referenced secrets, relative to the root namespace. */
  readonly watched: Readonly<Record<string, Watched>>;
  /** Number of the last change by namespace, as the client named it. */
  readonly known: Readonly<Record<string, number>>;
}

export interface Watched {
  /** Namespaces that a change affects. */
  readonly namespaces: readonly string[];
  /** Number of the last change; absent: changes are not numbered. */
  readonly after?: number;
}

export type Deferred = NodesWanted | Poll;

export function readDeferred(body: Uint8Array): Deferred {
  return JSON.parse(utf8Text(body)) as Deferred;
}

/** A change as its event reports it. */
export interface Change {
  readonly path: string;
  /** 0: not numbered. */
  readonly notification: number;
  /** Apollo's key for a cluster's namespace; "" for a secret. */
  readonly key: string;
}

export interface Notification {
  readonly namespaceName: string;
  readonly notificationId: number;
  readonly messages: { readonly details: Readonly<Record<string, number>> };
}

/** @returns an empty list if the client knows all these changes */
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
      // Clients reread on any notification. A secret change keeps the number, so that they resume waiting.
      const notificationId = Math.max(notification, before?.notificationId ?? known[namespaceName] ?? -1);
      notifications.set(namespaceName, { namespaceName, notificationId, messages: { details } });
    }
  }
  return [...notifications.values()];
}
