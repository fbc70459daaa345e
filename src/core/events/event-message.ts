// An event as subscribers receive it: a CloudEvent (version 1.0) in Vault's format, with a cursor.
import type { EntryEvents } from "#storage/shared/event-ring.ts";
import { decodeEvents, type EventRecord, namespacePath } from "../state/event-record.ts";
import { type Cursor, writeCursor } from "./cursor.ts";

export interface EventMessage {
  readonly note: EventRecord;
  /** Index of its log entry, and its position among the events of that entry. */
  readonly index: number;
  readonly at: number;
  readonly logTimeMs: number;
  /** Cursor to continue after this event. */
  readonly cursor: Cursor;
  /** As JSON, on one line. */
  readonly text: string;
}

export interface MessageOrigin {
  readonly source: string;
  readonly lineage: string;
}

export function messagesOf(entry: EntryEvents, origin: MessageOrigin): EventMessage[] {
  const notes = decodeEvents(entry.bytes);
  return notes.map((note, at) => {
    const isLast = at === notes.length - 1;
    const cursor = isLast ? { index: entry.index + 1, skip: 0 } : { index: entry.index, skip: at + 1 };
    let text: string | undefined;
    return {
      note,
      index: entry.index,
      at,
      logTimeMs: entry.logTimeMs,
      cursor,
      get text() {
        text ??= textOf({ entry, at, note, cursor }, origin);
        return text;
      },
    };
  });
}

interface Placed {
  readonly entry: EntryEvents;
  readonly at: number;
  readonly note: EventRecord;
  readonly cursor: Cursor;
}

function textOf({ entry, at, note, cursor }: Placed, { source, lineage }: MessageOrigin): string {
  const { type, namespace, mount, metadata } = note;
  const id = idOf(entry, at);
  return JSON.stringify({
    id,
    source,
    specversion: "1.0",
    type: "*",
    data: {
      event: { id, metadata },
      event_type: type,
      namespace: namespacePath(namespace),
      plugin_info: {
        mount_class: mount.kind,
        mount_accessor: mount.accessor,
        mount_path: mount.path,
        plugin: mount.type,
      },
    },
    datacontentype: "application/cloudevents",
    datacontenttype: "application/json",
    time: new Date(entry.logTimeMs).toISOString(),
    cursor: writeCursor(cursor, lineage),
  });
}

/** The same on every node: a UUID of version 8 (RFC 9562 §5.8) from the entry and the event's place in it. */
function idOf({ logTimeMs, index }: EntryEvents, at: number): string {
  const time = logTimeMs.toString(16).padStart(12, "0");
  const place = at.toString(16).padStart(3, "0").slice(-3);
  const entry = index.toString(16).padStart(15, "0");
  return `${time.slice(0, 8)}-${time.slice(8, 12)}-8${place}-8${entry.slice(0, 3)}-${entry.slice(3)}`;
}
