// Configuration keys that all `seal` blocks share.
import { ignored, type KeyTable, used } from "#lib/config-reader/key-table.ts";

export const SEAL_KEYS = {
  name: used("Identifies the seal among several. Do not change it.", {
    reloads: true,
    defaultValue: "its type",
  }),
  priority: used("Order in which seals are tried, lowest first.", {
    reloads: true,
  }),
  disabled: used("Marks the old seal in a seal migration.", {
    defaultValue: "false",
  }),
  purpose: ignored("seals have only one purpose"),
} satisfies KeyTable;
