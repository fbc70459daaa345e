// A subscriber that reads server-sent events. Each message has a cursor and a batch of events.
import type { Cursor } from "#core/events/cursor.ts";
import type { EventFeed, Subscribed, Subscriber } from "#core/events/event-feed.ts";
import type { EventBatch } from "#core/events/event-page.ts";
import type { Subscription } from "#core/events/subscription.ts";
import type { Acl } from "#core/model/acl.ts";
import { utf8 } from "#lib/base/bytes.ts";

export interface StreamSubscriberOptions {
  readonly subscription: Subscription;
  readonly rights: () => Acl;
  /** Whether this node has applied every acknowledged write. Never rejects. */
  readonly isCurrent: () => Promise<boolean>;
}

/** Messages, mostly heartbeats, after which a client that does not read is dropped. */
const MAX_UNREAD = 4;

export class StreamSubscriber implements Subscriber {
  readonly subscription: Subscription;
  readonly rights: () => Acl;
  readonly #isCurrent: () => Promise<boolean>;
  #open: { subscribed: Subscribed; output: ReadableStreamDefaultController<Uint8Array> } | undefined;

  constructor({ subscription, rights, isCurrent }: StreamSubscriberOptions) {
    this.subscription = subscription;
    this.rights = rights;
    this.#isCurrent = isCurrent;
  }

  /** @returns the response body. @throws VaultError gone */
  begin(feed: Pick<EventFeed, "follow">, from: Cursor | undefined): ReadableStream<Uint8Array> {
    const subscribed = feed.follow(this, from);
    return new ReadableStream<Uint8Array>({
      start: (output) => {
        this.#open = { subscribed, output };
        // Shows the client that no proxy buffers the response.
        this.take([]);
      },
      pull: () => subscribed.resume(),
      cancel: () => this.#unsubscribe(),
    });
  }

  take(batch: EventBatch): boolean {
    if (this.#open === undefined) return false;
    const { subscribed, output } = this.#open;
    const events = batch.map(({ text }) => text).join(",");
    output.enqueue(utf8(`data: {"cursor":"${subscribed.cursor}","events":[${events}]}\n\n`));
    return this.#unread === 0;
  }

  /** A partitioned node sees neither changes nor revocations, so its clients must go elsewhere. */
  idle(): void {
    void this.#isCurrent().then((isCurrent) => {
      if (isCurrent && this.#unread < MAX_UNREAD) this.take([]);
      else this.end();
    });
  }

  /** The client learns the reason from the status of its next request. */
  end(): void {
    this.#open?.output.close();
    this.#unsubscribe();
  }

  get #unread(): number {
    return 1 - (this.#open?.output.desiredSize ?? 0);
  }

  #unsubscribe(): void {
    this.#open?.subscribed.cancel();
    this.#open = undefined;
  }
}
