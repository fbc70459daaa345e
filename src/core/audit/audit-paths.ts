// The audit paths below `sys/`, except those of devices (`device-paths.ts`).
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { hashedValuesOf } from "./active-device.ts";
import type { AuditBroker } from "./audit-broker.ts";
import { type AuditPathDependencies, devicePaths } from "./device-paths.ts";
import { DEVICE_LIST_KEY, deviceKey, deviceListRecord, deviceRecord } from "./device-record.ts";
import { headerPaths } from "./header-paths.ts";

const HASH_FIELDS = {
  path: text("Path of the audit device."),
  input: secretText("Value to hash."),
};
type HashCall = SystemReadCall<typeof HASH_FIELDS>;

/** sys/audit-hash: the hash that a device writes for a value, to find that value in its log. */
function hashPath(broker: AuditBroker): AnyPath<unknown> {
  return systemPath(HASH_FIELDS, {
    dataAtTop: true,
    pattern: "audit-hash/:path*",
    summary: "Calculate the hash that an audit device logs for a value.",
    operations: {
      update: systemReads((call) => ({ data: { hash: codeOf(broker, call) } })),
    },
  });
}

function codeOf(broker: AuditBroker, { fields, transaction }: HashCall): string {
  const { input = "", path = "" } = fields;
  if (input === "") throwInvalid('the "input" parameter is empty');
  const whole = path.endsWith("/") ? path : `${path}/`;
  const isEnabled =
    broker.declared.some((device) => device.path === whole) ||
    transaction.read(deviceListRecord, DEVICE_LIST_KEY)?.paths.includes(whole);
  const stored = isEnabled ? transaction.read(deviceRecord, deviceKey(whole)) : undefined;
  if (!stored) throwInvalid(`unknown audit backend ${JSON.stringify(whole)}`);
  return hashedValuesOf(stored).hash(input);
}

export function auditPaths(broker: AuditBroker, dependencies: AuditPathDependencies): AnyPath<unknown>[] {
  return [...devicePaths(broker, dependencies), hashPath(broker), ...headerPaths()];
}
