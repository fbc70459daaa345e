import type { AuditLog } from "#core/model/audit-log.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ScheduleStatus } from "./schedule-record.ts";

/**
 * No client requested the run, but it is audited because it copies all data out of the cluster.
 * @throws VaultError if no audit device accepted the entry
 */
export async function auditRun(audit: AuditLog, name: string, { url, error }: ScheduleStatus): Promise<void> {
  if (!audit.isEnabled) return;
  const request: Request = {
    id: randomUuid(),
    operation: "update",
    path: `sys/storage/raft/snapshot-auto/run/${name}`,
    namespace: ROOT_NAMESPACE,
    parameters: new Map([["url", url]]),
    token: undefined,
    connection: { remoteAddress: "", remotePort: 0 },
    headers: { get: () => undefined, names: () => [] },
  };
  const caller = { token: undefined, policies: [], remainingUses: undefined, carriesKeys: false };
  const subject = { request, operation: request.operation, mount: undefined, ...caller };
  await audit.response(subject, error === "" ? {} : { error: new VaultError("upstream_failed", error) });
}
