// The same text as data-text.ts, built in time slices: hashing 100,000 strings takes half a second.
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { ByteChunks } from "#sdk/framework/json/byte-chunks.ts";
import { LargeJson, SLICE_BYTES } from "#sdk/framework/json/large-json.ts";
import type { Pause } from "#sdk/framework/time-slices.ts";
import { valueText } from "./data-text.ts";
import { RawJsonText } from "./raw-json-text.ts";
import type { DataRules } from "./value-text.ts";

export async function largeDataText(
  data: JsonValue | ReadonlyMap<string, JsonValue>,
  rules: DataRules,
  pause: Pause,
): Promise<ByteChunks> {
  const output = new ByteChunks();
  const writeRaw = async (text: RawJsonText): Promise<void> => {
    while (text.advance(SLICE_BYTES)) {
      output.add(text.take());
      await pause();
    }
    output.add(text.take());
  };
  const json = new LargeJson(output, pause, (value, name) => {
    const isClear = name !== undefined && rules.clearKeys.has(name);
    return value instanceof RawJson
      ? writeRaw(new RawJsonText(value, rules, isClear))
      : output.add(valueText(value, rules, isClear));
  });
  await (data instanceof Map
    ? json.object(data.keys(), (name) => data.get(name))
    : json.value(data as JsonValue));
  return output;
}
