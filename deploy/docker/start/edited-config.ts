// The Helm chart passes its configuration in the pod template. If an overlay or an operator has changed the
// chart's ConfigMap, that one must apply instead: it may add a seal or an audit device.
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const PINNED_FLAG = "-config=/vault/bootstrap";

/** Whether the files differ from the checksum that the chart has put beside them. */
export function isEdited(directory: string): boolean {
  const read = (name: string): string => readFileSync(join(directory, name), "utf8").trim();
  const names = readdirSync(directory).sort();
  const files = names.filter((name) => /\.(hcl|json)$/.test(name) && name !== "initialize.hcl");
  return !names.includes("checksum") || read("checksum") !== `# ${hash("sha256", files.map(read).join(""))}`;
}
