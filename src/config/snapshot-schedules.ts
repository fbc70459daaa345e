// snapshot_schedule "name": a schedule with the fields of its API, which also checks them.
import { HclError } from "#lib/base/hcl/ast.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { optionText } from "./audit.ts";
import { TOP_LEVEL } from "./top-level.ts";

export interface ScheduleBlock {
  readonly name: string;
  /** `env://` is resolved, and `file://` is not. */
  readonly values: ReadonlyMap<string, Secret>;
}

const KEY = "snapshot_schedule";

export function readScheduleBlocks(root: Stanza<typeof KEY>): readonly ScheduleBlock[] {
  const { problems, settings, environment } = root.context;
  const names = new Set<string>();
  return root.blocks(KEY, 1).map(({ labels: [name = ""], object, position }) => {
    if (!/^\w([\w.-]*\w)?$/.test(name))
      problems.error(
        position,
        KEY,
        'requires a name of letters, digits and . _ - as its label, such as "offsite"',
      );
    if (names.has(name)) problems.error(position, KEY, "has the same name as another block");
    names.add(name);
    const values = new Map<string, Secret>();
    for (const { keys, value: given } of object.items) {
      const [key] = keys;
      const field = `${KEY}.${key.name}`;
      try {
        const text = optionText(given);
        const found = text.startsWith("env://")
          ? environment.exactly(text.slice("env://".length))?.value
          : text;
        if (found === undefined)
          problems.error(key.position, field, "names an environment variable that is not set");
        const value = Secret.ofText(found ?? "");
        values.set(key.name, value);
        const rule = TOP_LEVEL.keys[KEY];
        settings.set(`${KEY}[${name}].${key.name}`, { value, rule, position: key.position, field });
      } catch (error) {
        if (!(error instanceof HclError)) throw error;
        problems.error(error.position, field, error.reason);
      }
    }
    return { name, values };
  });
}
