// The event of a change, for subscribers. It is appended to the log entry of the change, so events need no
// extra write, and every node has them together with the data.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { EventDetails } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MountEntry } from "./mount-entry.ts";

export interface EventRecord {
  /** Such as `kv-v2/data-write`. */
  readonly type: string;
  /** The namespace path without a trailing slash, or the ID of the root namespace. */
  readonly namespace: string;
  readonly mount: Pick<MountEntry, "kind" | "type" | "path" | "accessor">;
  /** The path at which the changed data is read, relative to the namespace. */
  readonly dataPath: string;
  readonly metadata: Readonly<Record<string, string>>;
}

const FORMAT = 1;

/** The event of a change by a request. `isModified` is false if nothing changed. */
export function eventOfRequest(
  { path }: Pick<Request, "path">,
  mount: MountEntry,
  { type, dataPath: given, isModified = true, metadata }: EventDetails & { readonly type: string },
): EventRecord {
  // Outside kv, `creds/a/` is `creds/a`, whose rules must decide who receives the event.
  const named = given === undefined ? path : mount.path + given;
  const dataPath = named.endsWith("/") && !isKvType(mount.type) ? named.slice(0, -1) : named;
  const operation = type.slice(type.indexOf("/") + 1);
  return {
    type,
    namespace: eventNamespace(mount),
    mount,
    dataPath,
    metadata: { ...metadata, data_path: dataPath, modified: String(isModified), operation, path },
  };
}

/** Path of the namespace of an event; "": the root. */
export function namespacePath(namespace: string): string {
  return namespace === ROOT_NAMESPACE ? "" : `${namespace}/`;
}

/** The data path relative to the root namespace. Policies for this path decide who receives the event. */
export function dataPathFromRoot({
  namespace,
  dataPath,
}: Pick<EventRecord, "namespace" | "dataPath">): string {
  return namespacePath(namespace) + dataPath;
}

export function eventNamespace({ namespacePath = "" }: Pick<MountEntry, "namespacePath">): string {
  return namespacePath === "" ? ROOT_NAMESPACE : namespacePath.slice(0, -1);
}

/** format(1) count(2), then for each event its strings, and count(2) pairs of metadata. */
export function encodeEvents(events: readonly EventRecord[]): Uint8Array {
  const out = new ByteWriter(512).u8(FORMAT).u16(events.length);
  for (const { type, namespace, mount, dataPath, metadata } of events) {
    out.text16(type).text16(namespace).text16(dataPath);
    out.text16(mount.kind).text16(mount.type).text16(mount.path).text16(mount.accessor);
    const pairs = Object.entries(metadata);
    out.u16(pairs.length);
    for (const [name, value] of pairs) out.text16(name).text16(value);
  }
  return out.finish();
}

/** Returns none for an unknown, newer format. */
export function decodeEvents(bytes: Uint8Array): EventRecord[] {
  const input = new ByteReader(bytes);
  if (input.u8() !== FORMAT) return [];
  const textAt = textsOf(bytes);
  return Array.from({ length: input.u16() }, () => decodeEvent(input, textAt));
}

type TextAt = (at: number, length: number) => string;

// The lengths between the strings are not valid UTF-8.
const lenient = new TextDecoder("utf-8", { ignoreBOM: true });

/** An event has twenty short strings. In ASCII, slices of one decoded string are six times as fast. */
function textsOf(bytes: Uint8Array): TextAt {
  const whole = lenient.decode(bytes);
  if (whole.length === bytes.length) return (at, length) => whole.slice(at, at + length);
  return (at, length) => utf8Text(bytes.subarray(at, at + length));
}

function decodeEvent(input: ByteReader, textAt: TextAt): EventRecord {
  const next = (): string => {
    const length = input.u16();
    return textAt(input.skip(length), length);
  };
  const [type, namespace, dataPath] = [next(), next(), next()];
  const kind = next() === "auth" ? "auth" : "secret";
  const mount = { kind, type: next(), path: next(), accessor: next() } as const;
  const metadata: Record<string, string> = {};
  for (let left = input.u16(); left > 0; left--) {
    const name = next();
    metadata[name] = next();
  }
  return { type, namespace, mount, dataPath, metadata };
}
