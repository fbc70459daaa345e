// Merges maps like mergo, which consul-template and sprig use: empty values count as missing.
import { isTrue } from "../values/kinds.ts";
import { Dict } from "../values/value.ts";

/** Changes `target`. @param overwrites whether the source's values win */
export function mergeInto(target: Dict, source: Dict, overwrites: boolean): Dict {
  const merged = target.isNil ? new Dict({ key: target.keyType, value: target.valueType }) : target;
  for (const [key, value] of source.entries) {
    const known = merged.entries.get(key);
    if (value === null || value === undefined) {
      if (overwrites) merged.entries.set(key, null);
      continue;
    }
    if (value instanceof Dict && known instanceof Dict && !known.isNil) mergeInto(known, value, overwrites);
    const isMerged = value instanceof Dict && known instanceof Dict;
    if (!isTrue(known) || (overwrites && !isMerged)) merged.entries.set(key, value);
  }
  return merged;
}
