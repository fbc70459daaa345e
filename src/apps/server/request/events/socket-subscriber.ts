// A subscriber at the other end of a WebSocket.
import type { Cursor } from "#core/events/cursor.ts";
import type { EventFeed, Subscribed, Subscriber } from "#core/events/event-feed.ts";
import type { EventBatch } from "#core/events/event-page.ts";
import type { Subscription } from "#core/events/subscription.ts";
import type { Acl } from "#core/model/acl.ts";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type MessageSocket, textFrames } from "#lib/http/websocket.ts";

export interface SocketSubscriberOptions {
  readonly socket: MessageSocket;
  readonly subscription: Subscription;
  readonly rights: () => Acl;
}

/** Close codes of RFC 6455 §7.4.1 and the registry behind it. */
const POLICY_VIOLATION = 1008;
const RESTART = 1012;
const TRY_AGAIN_LATER = 1013;
const MAX_UNANSWERED = 3;

/** Subscribers with the same permissions and filters get the same bytes. */
const frames = new WeakMap<EventBatch, Uint8Array>();

export class SocketSubscriber implements Subscriber {
  readonly subscription: Subscription;
  readonly rights: () => Acl;
  readonly #socket: MessageSocket;
  #unanswered = 0;

  constructor({ socket, subscription, rights }: SocketSubscriberOptions) {
    this.#socket = socket;
    this.subscription = subscription;
    this.rights = rights;
  }

  begin(feed: EventFeed, from: Cursor | undefined): void {
    let subscribed: Subscribed | undefined;
    this.#socket.attend({
      drained: () => subscribed?.resume(),
      responded: () => {
        this.#unanswered = 0;
      },
      closed: () => subscribed?.cancel(),
    });
    try {
      subscribed = feed.follow(this, from);
    } catch (error) {
      this.end(error, "");
    }
  }

  take(batch: EventBatch): boolean {
    let bytes = frames.get(batch);
    if (!bytes) {
      // With a line end, since Vault's command line prints messages as they come.
      bytes = textFrames(batch.map(({ text }) => `${text}\n`));
      frames.set(batch, bytes);
    }
    return this.#socket.write(bytes);
  }

  /** The ping contains the cursor, for clients that have not received events for a long time. */
  idle(cursor: string): void {
    if (++this.#unanswered > MAX_UNANSWERED) this.#socket.destroy();
    else this.#socket.ping(cursor);
  }

  end(error: unknown, cursor: string): void {
    const { code, text } = closingOf(error);
    this.#socket.close(code, cursor === "" ? text : `${text}; cursor ${cursor}`);
  }
}

function closingOf(error: unknown): { readonly code: number; readonly text: string } {
  const reason = error instanceof VaultError ? error.code : "internal";
  if (reason === "permission_denied") return { code: POLICY_VIOLATION, text: PERMISSION_DENIED };
  if (reason === "gone") return { code: TRY_AGAIN_LATER, text: "events were missed" };
  return { code: RESTART, text: reason === "sealed" ? "Vault is sealed" : "the node is shutting down" };
}
