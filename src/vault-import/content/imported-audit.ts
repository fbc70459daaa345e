// Enables the audit devices that this node can write to, with their old HMAC keys, so that equal values have
// equal hashes in old and new logs. For other devices, the keys wait until an operator enables them.
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { devicePath } from "#core/audit/device-path.ts";
import { DEVICE_LIST_KEY, deviceKey, deviceListRecord, deviceRecord } from "#core/audit/device-record.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { attempt, type ImportPart } from "./import-part.ts";

const TABLES = ["core/audit", "core/local-audit"];

export async function importAuditDevices({ core, vault, report }: ImportPart): Promise<void> {
  if (!(await vault.hasChanged(...TABLES))) return;
  for (const table of TABLES) {
    const devices: StoredJson[] = [...(vault.json(table)?.entries ?? [])];
    // OpenBao stores one record per device.
    for await (const name of vault.names(`${table}/`)) devices.push(vault.json(`${table}/${name}`) ?? {});
    for (const device of devices) if (device.path) await importDevice({ core, vault, report }, device);
  }
}

async function importDevice(
  { core, vault, report }: ImportPart,
  { path: name, type, uuid, options, description = "", local = false }: StoredJson,
): Promise<void> {
  const path = devicePath(name);
  const salt = uuid && vault.bytes(`audit/${uuid}/salt`);
  const { result: isEnabled } = await core.run((transaction) => {
    if (transaction.read(deviceListRecord, DEVICE_LIST_KEY)?.paths.includes(path)) return true;
    // A device of the configuration is not in the list, and keeps its own salt.
    if (!salt || transaction.has(deviceKey(path))) return false;
    const record = { path, type, description, options: {}, local: false, salt: encodeBase64(salt) };
    transaction.write(deviceRecord, deviceKey(path), record);
    return false;
  });
  const what = `the audit device ${name}`;
  if (isEnabled) {
    if (!vault.before) report.skipped(what, "this cluster keeps its own device of that name");
    return;
  }
  // Vault's format jsonx does not exist here.
  const kept = Object.entries<string>(options ?? {}).filter((pair) => pair.join("=") !== "format=jsonx");
  // The CLI would read a value such as the prefix `@cee:` from a file.
  const words = kept.map(([option, value]) => `${option}=${String(value).replace(/^@/, "\\@")}`);
  const command = commandLine("vault audit enable", { path: name.replace(/\/$/, "") }, type, ...words);
  const folder = type === "file" && dirname(options?.file_path ?? options?.path ?? ".");
  if (folder && !existsSync(folder)) {
    report.skipped(what, `the directory ${folder} does not exist: create it on all nodes, then: ${command}`);
    return;
  }
  const work = async () => {
    await core.request("update", `sys/audit/${path}`, { type, description, options: options ?? {}, local });
    report.imported("audit devices");
  };
  await attempt(report, what, work, `; enable it later: ${command}`);
}
