// audit "type" "path": audit devices that the configuration declares, besides those of the API.
import { HclError, type HclItem, type HclValue } from "#lib/base/hcl/ast.ts";
import { toFlag, toText } from "#lib/base/hcl/convert-hcl.ts";
import { blocksOf, type HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export type AuditDeviceOptions = Readonly<ReturnType<typeof readDevice>>;

export const AUDIT_DEVICE = {
  title: 'audit "type" "path"',
  description: "An audit device. Repeatable. Removing the stanza disables the device.",
  keys: {
    type: used("Device type, in place of the first label.", { reloads: true }),
    path: used("Device path, in place of the second label.", { reloads: true }),
    description: used("Device description.", { reloads: true }),
    options: used("Device options, as in sys/audit.", { reloads: true }),
    local: used("Mark the device as local. For compatibility only.", {
      defaultValue: "false",
      reloads: true,
    }),
  },
} satisfies StanzaShape;

type Root = Stanza<"audit">;
type Device = Stanza<keyof (typeof AUDIT_DEVICE)["keys"]>;

const PATH = /^[\w.+-]+(?:\/[\w.+-]+)*\/?$/;
const EXAMPLE = 'as in audit "file" "main" { options { file_path = "audit.log" } }';
const TYPE = /^[a-z][a-z0-9_-]{0,31}$/;

export function readAuditDevices(root: Root): readonly AuditDeviceOptions[] {
  const devices = new Map<string, AuditDeviceOptions>();
  for (const [index, block] of root.blocks("audit").flatMap(deviceBlocks).entries()) {
    const [label = ""] = block.labels;
    const location = { block, name: `audit[${index}]`, field: `audit.${TYPE.test(label) ? label : "?"}` };
    const device = root.child(AUDIT_DEVICE, location, (stanza) => readDevice(stanza, block.labels));
    const reject = (reason: string): void => root.context.problems.error(block.position, "audit", reason);
    if (!TYPE.test(device.type)) reject(`requires a type such as file as its first label, ${EXAMPLE}`);
    if (!PATH.test(device.path) || device.path.split("/").some((part) => part === "." || part === "..")) {
      reject(`requires a path of letters, digits and . _ + - as its second label, ${EXAMPLE}`);
    }
    if (devices.has(device.path)) reject("has the same path as another audit block");
    devices.set(device.path, device);
  }
  return [...devices.values()];
}

/** Takes up to two labels. As in OpenBao, a block with fewer has `type` and `path` among its keys. */
function deviceBlocks(block: HclBlock): readonly HclBlock[] {
  const { labels, object } = block;
  if (labels.length === 2 || !object.items.every(isBlock)) return [block];
  return object.items.flatMap((item) => {
    const [{ name, position }] = item.keys;
    return blocksOf(item, 0).flatMap((inner) =>
      deviceBlocks({ ...inner, labels: [...labels, name], position }),
    );
  });
}

function isBlock({ value }: HclItem): boolean {
  return (value.kind === "list" ? value.values : [value]).every(({ kind }) => kind === "object");
}

function readDevice(stanza: Device, labels: readonly string[]) {
  const [type = "", path = ""] = (["type", "path"] as const).map((key, at) => {
    const [value, label] = [stanza.text(key), labels[at]];
    const differs = value !== undefined && value.replace(/\/$/, "") !== label?.replace(/\/$/, "");
    if (labels.length === 2 && differs) stanza.error(key, "differs from the label of the block");
    return value ?? label;
  });
  return {
    type,
    /** With trailing slash. */
    path: path.endsWith("/") ? path : `${path}/`,
    description: stanza.text("description") ?? "",
    local: stanza.flag("local") ?? false,
    options: readOptions(stanza, stanza.block("options")),
  };
}

function readOptions(stanza: Device, block: HclBlock | undefined): ReadonlyMap<string, string> {
  const options = new Map<string, string>();
  for (const item of block?.object.items ?? []) {
    const [key] = item.keys;
    try {
      options.set(key.name, optionText(item.value));
    } catch (error) {
      if (!(error instanceof HclError)) throw error;
      stanza.context.problems.error(error.position, `${stanza.location.field}.options`, error.reason);
    }
  }
  if (block !== undefined) recordForReload(stanza, block, options);
  return options;
}

/** Options are strings; true and false may be written without quotes. */
export function optionText(value: HclValue): string {
  return value.kind === "boolean" ? String(toFlag(value)) : toText(value);
}

function recordForReload(stanza: Device, block: HclBlock, options: ReadonlyMap<string, string>): void {
  stanza.context.settings.set(`${stanza.location.path}.options`, {
    value: [...options].flat(),
    rule: AUDIT_DEVICE.keys.options,
    position: block.position,
    field: `${stanza.location.field}.options`,
  });
}
