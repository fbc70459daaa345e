// Creates the approval request for a use, once, and returns the decision.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { services } from "../services/service.ts";
import type { Program, Use } from "../use/use.ts";
import {
  APPROVAL_FOLDER,
  approvalId,
  deleteApproval,
  findApproval,
  MAX_APPROVALS,
  PENDING_MS,
  writeApproval,
} from "./approval.ts";

/** Per application, so that one of them cannot use up the mount's limit. */
const MAX_PENDING = 100;

type Standing = "allowed" | "allowed once" | { readonly asked: string };

/** @throws VaultError permission_denied if an approver denied it */
export async function approvalStatus(
  { commitPart }: Pick<BrokerMount, "commitPart">,
  { storage, cachedStorage, nowMs, emitEvent, request }: Omit<WriteCall, "fields">,
  { program, use, source }: { readonly program: Program; readonly use: Use; readonly source: string },
): Promise<Standing> {
  const id = approvalId(program, use, source);
  const stored = findApproval(storage, id, nowMs);
  const known = (stored?.decision?.usedBy ?? request.id) === request.id ? stored : undefined;
  if (!known) {
    const waiting = await storage.list(APPROVAL_FOLDER, { limit: MAX_APPROVALS });
    if (waiting.length >= MAX_APPROVALS) {
      // Tidy may not run for an hour.
      const expired = waiting.find((other) => !findApproval(storage, other, nowMs));
      if (expired === undefined) throwInvalid(`the mount already has ${MAX_APPROVALS} approval requests`);
      deleteApproval(storage, expired);
    }
    const pending = waiting.filter((other) => {
      const approval = findApproval(storage, other, nowMs);
      return approval?.program.accessor === program.accessor && !approval.decision;
    });
    if (pending.length >= MAX_PENDING)
      throwInvalid(`the application already has ${MAX_PENDING} pending approval requests`);
    writeApproval(storage, id, { program, use, askedMs: nowMs, untilMs: nowMs + PENDING_MS });
    services.touch(cachedStorage, use.service);
    emitEvent("broker/approval-asked", { dataPath: `approvals/${id}`, metadata: { service: use.service } });
  }
  if (!known?.decision) return { asked: id };
  const { decision } = known;
  if (!decision.isAllowed) {
    // Committed separately, because the error discards this request's own writes. Marked instead of
    // deleted, because that commit makes the handler run again.
    const used = { ...known, decision: { ...decision, usedBy: request.id } };
    if (decision.isOnce && decision.usedBy === undefined)
      await commitPart((part) => writeApproval(part.storage, id, used));
    throw new VaultError("permission_denied", "an approver denied this request", { cause: decision.by });
  }
  if (decision.isOnce) deleteApproval(storage, id);
  return decision.isOnce ? "allowed once" : "allowed";
}
