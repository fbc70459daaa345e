// Validates a device's type and options. Significant Vault options that are unsupported here are rejected.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { booleanOf } from "#sdk/logical/fields/scalars.ts";
import { devicePath } from "./device-path.ts";
import type { DeviceRequest } from "./device-record.ts";
import { type RotationLimits, readRotation } from "./devices/file-rotation.ts";
import { type SocketTarget, type SyslogTarget, socketTarget, syslogTarget } from "./devices/socket-target.ts";

export type DeviceTarget =
  | { kind: "file"; path: string; mode: number; keepsMode: boolean; rotation?: RotationLimits }
  | { kind: "stdout" }
  | { kind: "discard" }
  | SocketTarget
  | SyslogTarget;

export interface DeviceSettings {
  target: DeviceTarget;
  logRaw: boolean;
  hmacAccessor: boolean;
  elideListResponses: boolean;
  prefix: string;
}

const COMMON = ["format", "prefix", "log_raw", "hmac_accessor", "elide_list_responses"];
/** By type. */
const OWN: Readonly<Record<string, readonly string[]>> = {
  file: ["path", "file_path", "mode", "rotate_bytes", "rotate_max_files"],
  stdout: ["path", "file_path", "mode"],
  socket: ["address", "socket_type", "write_timeout"],
  syslog: ["facility", "tag"],
};
/**
 * Options of Vault Enterprise that would reduce the entries of a device: a device that ignored them would
 * write more than expected.
 */
const ENTERPRISE = ["fallback", "filter", "exclude"];
const DEFAULT_MODE = 0o600;
const READ_WRITE_BITS = 0o666;
const MAX_PREFIX = 64;
const MAX_PATH = 4096;

export function readDeviceSettings({
  type,
  options,
}: Pick<DeviceRequest, "type" | "options">): DeviceSettings {
  if (!Object.hasOwn(OWN, type))
    throwInvalid(
      `unknown backend type: ${JSON.stringify(type)}; supported types: ${Object.keys(OWN).join(", ")}`,
    );
  if (ENTERPRISE.some((name) => Object.hasOwn(options, name))) {
    throwInvalid("enterprise-only options supplied");
  }
  checkFormat(options.format);
  return {
    target: targetOf(type, options),
    logRaw: flag(options, "log_raw", false),
    hmacAccessor: flag(options, "hmac_accessor", true),
    elideListResponses: flag(options, "elide_list_responses", false),
    prefix: checkedPrefix(options.prefix ?? ""),
  };
}

/** Options without any effect here. */
export function unknownOptions({ type, options }: Pick<DeviceRequest, "type" | "options">): string[] {
  return Object.keys(options).filter((name) => !COMMON.includes(name) && !OWN[type]?.includes(name));
}

function targetOf(type: string, options: DeviceRequest["options"]): DeviceTarget {
  if (type === "socket") return socketTarget(options);
  if (type === "syslog") return syslogTarget(options);
  return type === "stdout" ? { kind: "stdout" } : fileTarget(options);
}

function checkFormat(format = "json"): void {
  if (format === "json") return;
  if (format === "jsonx") {
    throwInvalid('jsonx formatting has been removed, consider switching to json by omitting "format"');
  }
  throwInvalid('"format" must be "json"');
}

function fileTarget(options: DeviceRequest["options"]): DeviceTarget {
  const path = options.file_path ?? options.path ?? "";
  if (path === "") throwInvalid("file_path is required");
  if (options.path !== undefined && options.path !== path) {
    throwInvalid('"path" and "file_path" are two names of one option and must not differ');
  }
  if (path.includes("\0") || path.length > MAX_PATH) throwInvalid("file_path is not a file name");
  const word = path.toLowerCase();
  if (word === "stdout" || path === "/dev/stdout") return { kind: "stdout" };
  if (word === "discard" || path === "/dev/null") return { kind: "discard" };
  const rotation = readRotation(options);
  return { kind: "file", path, ...readMode(options.mode), ...(typeof rotation === "object" && { rotation }) };
}

/** Not for stored devices: they must keep working with whatever was accepted. @throws VaultError */
export function checkRotation({ type, options }: Pick<DeviceRequest, "type" | "options">): void {
  const rotation = type === "file" ? readRotation(options) : undefined;
  if (typeof rotation === "string") throwInvalid(rotation);
}

/** Mode 0000 leaves a file's permissions as they are. */
function readMode(text: string | undefined): { mode: number; keepsMode: boolean } {
  if (text === undefined || text === "") return { mode: DEFAULT_MODE, keepsMode: false };
  if (!/^[0-7]{1,4}$/.test(text)) throwInvalid('"mode" must be octal, like "0600"');
  const mode = Number.parseInt(text, 8);
  // An executable log file has allowed remote code execution (CVE-2025-6000).
  if ((mode & ~READ_WRITE_BITS) !== 0)
    throwInvalid('"mode" must not contain execute, setuid, setgid or sticky bits');
  return mode === 0 ? { mode: DEFAULT_MODE, keepsMode: true } : { mode, keepsMode: false };
}

function checkedPrefix(prefix: string): string {
  if (prefix.length > MAX_PREFIX) throwInvalid(`"prefix" must not be longer than ${MAX_PREFIX} characters`);
  if (!/^[ -~]*$/.test(prefix)) throwInvalid('"prefix" must be printable ASCII');
  if (prefix.startsWith("#!")) throwInvalid('"prefix" must not begin with "#!"');
  return prefix;
}

function flag(options: DeviceRequest["options"], name: string, otherwise: boolean): boolean {
  const text = options[name];
  if (text === undefined) return otherwise;
  const value = text === "" ? undefined : booleanOf(text);
  if (value === undefined) throwInvalid(`${JSON.stringify(name)} must be true or false`);
  return value;
}

/** An `audit` block of the configuration file. */
export interface DeclaredBlock {
  type: string;
  path: string;
  description: string;
  local: boolean;
  options: ReadonlyMap<string, string>;
}

/** A device of the configuration file. @throws VaultError invalid_request, with the rule that it breaks */
export function declaredDevice({ path, options, ...block }: DeclaredBlock): DeviceRequest {
  const device = { ...block, path: devicePath(path), options: Object.fromEntries(options) };
  readDeviceSettings(device);
  checkRotation(device);
  return device;
}
