// broker/approvals/:id: users approve or deny applications' requests.

import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { isCreatedBy } from "#sdk/framework/created-by.ts";
import { listFields, listRows } from "#sdk/framework/list-names.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { services } from "../services/service.ts";
import { displayNameOf } from "../use/use.ts";
import { APPROVAL_FOLDER, type Approval, findApproval, writeApproval } from "./approval.ts";

const fields = {
  id: text("ID of the approval request."),
  decision: text("allow or deny."),
  ttl: seconds("How long the decision applies; 0 means one request. Default: the service's approval_ttl."),
};

export const approvalPaths = [
  definePath<BrokerMount>()(listFields, {
    pattern: "approvals",
    summary: "Pending and decided approval requests.",
    operations: { list: reads(listApprovals) },
  }),
  definePath<BrokerMount>()(fields, {
    pattern: "approvals/:id",
    changesAccess: true,
    summary: "An application's request that needs approval.",
    description: "Neither the application's token nor a token that it created can decide.",
    operations: {
      read: reads((_mount, call) => {
        const approval = findApproval(call.storage, call.fields.id ?? "", call.nowMs);
        return approval && { data: describe(approval) };
      }),
      update: writes(decide, { summary: "Allow or deny the request." }),
    },
  }),
];

async function listApprovals(_mount: BrokerMount, call: ReadCall<typeof listFields>): Promise<Response> {
  const { storage, nowMs } = call;
  const others = call.subRequests();
  const infos = await listRows(storage.below(APPROVAL_FOLDER), call.fields, (id) => {
    const approval = findApproval(storage, id, nowMs);
    return approval && !others.denies(call.request.path + id)
      ? ([id, describe(approval)] as const)
      : undefined;
  });
  return { data: { keys: infos.map(([id]) => id), key_info: Object.fromEntries(infos) } };
}

function describe({ program, use, askedMs, untilMs, decision }: Approval) {
  return {
    ...use,
    display_name: program.name,
    accessor: program.accessor,
    asked_time: formatRfc3339(askedMs),
    expire_time: formatRfc3339(untilMs),
    decision: decision ? (decision.isAllowed ? "allow" : "deny") : "",
    decided_by: decision?.by ?? "",
  };
}

function decide(_mount: BrokerMount, call: WriteCall<typeof fields>): undefined {
  const { storage, cachedStorage, nowMs, fields: given } = call;
  const { id = "", decision } = given;
  if (decision !== "allow" && decision !== "deny") throwInvalid("decision: expected allow or deny");
  const approval = findApproval(storage, id, nowMs);
  if (!approval) throw new VaultError("not_found", "approval request not found or expired");
  const own = call.subRequests();
  const { accessor } = approval.program;
  if (isCreatedBy(own, (caller) => caller.accessor === accessor))
    throw new VaultError("permission_denied", "an application cannot decide its own requests", {
      cause: "the token is the application's, or was created by it",
    });
  const ttlSeconds = given.ttl ?? services.find(cachedStorage, approval.use.service)?.approvalTtlSeconds ?? 0;
  if (ttlSeconds < 0) throwInvalid("ttl must not be negative");
  const isOnce = ttlSeconds === 0;
  // A one-time decision expires with its approval request.
  const untilMs = isOnce ? approval.untilMs : nowMs + ttlSeconds * 1000;
  const by = displayNameOf(own.caller);
  writeApproval(storage, id, {
    ...approval,
    untilMs,
    decision: { isAllowed: decision === "allow", isOnce, by },
  });
}
