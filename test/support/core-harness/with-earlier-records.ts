// An engine with one more path, by which a test stores a record in the form that an earlier release gave it.
import { utf8 } from "#lib/base/bytes.ts";
import type { Engine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, writes } from "#sdk/logical/path.ts";

const fields = {
  rest: text("`settings/` or `storage/`, and the key there."),
  record: text("Header, newline and JSON."),
};

/** `POST <mount>/earlier-record/settings/<key>` stores `record`, as does `storage/`. */
export function withEarlierRecords<E>(engine: Engine<E>): Engine<E> {
  const path = definePath<E>()(fields, {
    pattern: "earlier-record/:rest*",
    summary: "Store a record as an earlier release did.",
    operations: {
      update: writes((_engine, call): undefined => {
        const { rest = "", record = "" } = call.fields;
        const [area, ...key] = rest.split("/");
        call[area === "settings" ? "cachedStorage" : "storage"].put(key.join("/"), utf8(record));
      }),
    },
  });
  return { ...engine, paths: [...engine.paths, path] };
}
