// A pending or decided approval. It covers only the application, method and path that the approver saw.
import { encodeHex } from "#lib/base/bytes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { Program, Use } from "../use/use.ts";

export interface Approval {
  readonly program: Program;
  readonly use: Use;
  /** Log time. */
  readonly askedMs: number;
  /** Expiration in log time, also while pending. */
  readonly untilMs: number;
  readonly decision?: {
    readonly isAllowed: boolean;
    readonly isOnce: boolean;
    readonly by: string;
    /** ID of the request that a one-time denial was applied to. */
    readonly usedBy?: string;
  };
}

const approvalRecord = jsonRecord<Approval>("broker-approval", 1);
export const APPROVAL_FOLDER = "approval/";
export const PENDING_MS = 60 * 60_000;
/** Applications can request any path, so storage needs a limit. */
export const MAX_APPROVALS = 1000;

/** Deterministic for a request, application and credential. */
export function approvalId(
  { accessor }: Program,
  { service, host, method, path }: Use,
  source: string,
): string {
  return encodeHex(sha256(JSON.stringify([accessor, service, source, host, method, path]))).slice(0, 32);
}

export function findApproval(storage: ReadStorageView, id: string, nowMs: number): Approval | undefined {
  const found = storage.read(approvalRecord, APPROVAL_FOLDER + id);
  return found && found.untilMs > nowMs ? found : undefined;
}

export async function deleteApprovalsOf(storage: StorageView, service: string): Promise<void> {
  for (const id of await storage.list(APPROVAL_FOLDER)) {
    if (storage.read(approvalRecord, APPROVAL_FOLDER + id)?.use.service === service)
      deleteApproval(storage, id);
  }
}

export const writeApproval = (storage: StorageView, id: string, approval: Approval): void =>
  storage.write(approvalRecord, APPROVAL_FOLDER + id, approval);
export const deleteApproval = (storage: StorageView, id: string): void =>
  storage.delete(APPROVAL_FOLDER + id);
