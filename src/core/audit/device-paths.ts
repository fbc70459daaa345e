// sys/audit: lists, enables and disables devices.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { textMap } from "#sdk/logical/fields/collections.ts";
import { apiOnly, choice } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import type { AuditBroker } from "./audit-broker.ts";
import { devicePath, overlaps } from "./device-path.ts";
import {
  DECLARED_LIST_KEY,
  DEVICE_LIST_KEY,
  type DeviceRequest,
  deviceKey,
  deviceListRecord,
  deviceRecord,
  SALT_BYTES,
  type StoredDevice,
} from "./device-record.ts";
import { checkRotation, readDeviceSettings, unknownOptions } from "./device-settings.ts";
import { modeProblem } from "./devices/file-device.ts";

/** Limited, since every request is written to each device. */
const MAX_DEVICES = 16;

const DEVICE_FIELDS = {
  path: text("Path of the device."),
  type: choice(
    ["file", "socket", "syslog", "stdout"],
    'Type of the device: "file", "socket", "syslog" or "stdout".',
  ),
  description: text("Description of the device."),
  options: textMap("Options for this device type."),
  local: apiOnly(boolean("Accepted for compatibility: all nodes of a cluster have the same devices.")),
};

export function devicePaths(broker: AuditBroker, dependencies: AuditPathDependencies): AnyPath<unknown>[] {
  return [
    systemPath({
      dataAtTop: true,
      pattern: "audit",
      summary: "List the enabled audit devices.",
      access: "sudo",
      operations: { read: systemReads(({ transaction }) => ({ data: listing(broker, transaction) })) },
    }),
    systemPath(DEVICE_FIELDS, {
      enablesAudit: true,
      dataAtTop: true,
      pattern: "audit/:path*",
      summary: "Enable or disable an audit device.",
      access: "sudo",
      operations: {
        update: systemWrites((call) => enable(broker, dependencies, call)),
        delete: systemWrites((call) => disable(broker, call)),
      },
    }),
  ];
}

function enabledPaths(transaction: Transaction): readonly string[] {
  return transaction.read(deviceListRecord, DEVICE_LIST_KEY)?.paths ?? [];
}

/** Omits the salt, which would allow guessing the hashed values. */
function listing(broker: AuditBroker, transaction: Transaction): JsonObject {
  const devices = new Map<string, DeviceRequest>();
  for (const path of [...enabledPaths(transaction), ...broker.retained]) {
    const stored = transaction.read(deviceRecord, deviceKey(path));
    if (stored) devices.set(path, stored);
  }
  for (const declared of broker.declared) devices.set(declared.path, declared);
  const shown = [...devices.values()].map(
    ({ path, type, description, options, local }) =>
      [path, { path, type, description, options, local }] as const,
  );
  return Object.fromEntries(shown.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function enable(
  broker: AuditBroker,
  dependencies: AuditPathDependencies,
  { fields, transaction, request, warn }: SystemWriteCall<typeof DEVICE_FIELDS>,
): MaybePromise<undefined> {
  const { type = "", description = "", options = {}, local = false } = fields;
  const path = devicePath(fields.path ?? "");
  const paths = enabledPaths(transaction);
  requireAllowed(options, dependencies);
  // Setup scripts enable the device that a shipped configuration declares.
  if (broker.declared.some((declared) => provides(declared, { path, type, options }))) return undefined;
  requireFreePath(path, paths, broker.declared);
  // Reuses the salt of an imported device at this path, so that old and new hashes are comparable.
  const salt =
    transaction.read(deviceRecord, deviceKey(path))?.salt ??
    encodeBase64(dependencies.random.bytes(SALT_BYTES));
  const device: StoredDevice = { path, type, description, options, local, salt };
  const { target } = readDeviceSettings(device);
  const problem = target.kind === "file" ? modeProblem(target) : undefined;
  if (problem) throwInvalid(problem);
  checkRotation(device);
  if (type === "file" && Number(options.rotate_max_files) > 0)
    warn(
      'audit device option "rotate_max_files" is ignored: only an audit block of the configuration can delete logs',
    );
  for (const name of unknownOptions(device)) warn(`audit device option ${JSON.stringify(name)} is ignored`);
  const testId = dependencies.writesTestEntry === false ? undefined : request.id;
  return andThen(probe(broker, device, testId), () => {
    transaction.write(deviceRecord, deviceKey(path), device);
    transaction.write(deviceListRecord, DEVICE_LIST_KEY, { paths: [...paths, path] });
    return undefined;
  });
}

function requireAllowed(options: DeviceRequest["options"], dependencies: AuditPathDependencies): void {
  if (dependencies.allowsApiCreation === false) {
    throw new VaultError("permission_denied", "audit devices can only be enabled in the configuration file");
  }
  if (dependencies.allowsPrefix === false && (options.prefix ?? "") !== "") {
    throwInvalid('option "prefix" needs allow_audit_log_prefixing = true in the configuration');
  }
}

/** Whether the declared device already does all that the request asks for. */
function provides(
  declared: DeviceRequest,
  wanted: Pick<DeviceRequest, "path" | "type" | "options">,
): boolean {
  return (
    declared.path === wanted.path &&
    declared.type === wanted.type &&
    Object.keys(wanted.options).length > 0 &&
    Object.entries(wanted.options).every(([name, value]) => declared.options[name] === value)
  );
}

function requireFreePath(path: string, paths: readonly string[], declared: readonly DeviceRequest[]): void {
  const taken = [...paths, ...declared.map((device) => device.path)];
  if (taken.some((other) => overlaps(path, other))) {
    throwInvalid("path already in use");
  }
  if (taken.length >= MAX_DEVICES) {
    throwInvalid(`at most ${MAX_DEVICES} audit devices can be enabled`);
  }
}

/** If a device cannot record a test entry now, all requests would fail later. */
function probe(broker: AuditBroker, device: StoredDevice, requestId?: string): MaybePromise<void> {
  return orElse(
    () => broker.probe(device, requestId),
    (error) => {
      if (error instanceof VaultError) throw error;
      const errno = error instanceof Error && "code" in error ? String(error.code) : undefined;
      const reason = errno ?? (error instanceof Error ? error.message : "unknown");
      throw new VaultError("invalid_request", `audit backend failed test message: ${reason}`, {
        cause: error,
      });
    },
  );
}

function disable(
  broker: AuditBroker,
  { fields, transaction }: SystemWriteCall<typeof DEVICE_FIELDS>,
): undefined {
  const path = devicePath(fields.path ?? "");
  if (broker.declared.some((device) => device.path === path)) {
    throwInvalid("cannot disable configuration-managed audit device");
  }
  const list = broker.retained.includes(path) ? DECLARED_LIST_KEY : DEVICE_LIST_KEY;
  const paths = transaction.read(deviceListRecord, list)?.paths ?? [];
  if (!paths.includes(path)) return;
  transaction.delete(deviceKey(path));
  transaction.write(deviceListRecord, list, { paths: paths.filter((other) => other !== path) });
}

export interface AuditPathDependencies {
  random: Random;
  /** False: only the configuration enables devices (`unsafe_allow_api_audit_creation = false`). */
  allowsApiCreation?: boolean | undefined;
  /** False: devices enabled through the API may have no prefix (`allow_audit_log_prefixing = false`). */
  allowsPrefix?: boolean | undefined;
  /** False: devices are only opened, since it is not certain yet that they will be enabled. */
  writesTestEntry?: boolean | undefined;
}
