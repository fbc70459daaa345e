// broker: applications hold placeholders, and a proxy injects the real credentials into their requests.
import { defineEngine } from "#sdk/logical/engine.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { APPROVAL_FOLDER, findApproval } from "./approvals/approval.ts";
import { approvalPaths } from "./approvals/approval-paths.ts";
import type { BrokerMount } from "./broker-mount.ts";
import { certificatePaths } from "./proxy/certificate-paths.ts";
import { programPaths } from "./proxy/program-paths.ts";
import { servicePaths } from "./services/service-paths.ts";
import { findLeased, LEASED_FOLDER } from "./use/leased-credential.ts";
import { usePaths } from "./use/use-paths.ts";
import { firstKeptUse } from "./use/used.ts";

const KEYS_A_STEP = 500;

/** @returns the next step's cursor; `undefined` when done */
async function tidySome(storage: StorageView, nowMs: number, after = ""): Promise<string | undefined> {
  const keys = await storage.scan("", { after, limit: KEYS_A_STEP });
  // Usage records sort last, by day.
  const firstKept = firstKeptUse(nowMs);
  const looked = keys.filter((key) => key < firstKept);
  for (const key of looked) if (isExpired(storage, key, nowMs)) storage.delete(key);
  return looked.length === KEYS_A_STEP ? looked.at(-1) : undefined;
}

function isExpired(storage: StorageView, key: string, nowMs: number): boolean {
  if (key.startsWith(APPROVAL_FOLDER))
    return !findApproval(storage, key.slice(APPROVAL_FOLDER.length), nowMs);
  return !key.startsWith(LEASED_FOLDER) || !findLeased(storage, key.slice(LEASED_FOLDER.length), nowMs);
}

export const brokerEngine = defineEngine<BrokerMount>({
  type: "broker",
  kind: "secret",
  isTransactional: true,
  paths: [
    ...usePaths,
    ...programPaths,
    ...certificatePaths,

    ...approvalPaths,
    ...servicePaths,
  ],
  periodicTask: {
    isDeferrable: true,
    step: (_mount, { storage, nowMs }, after) => tidySome(storage, nowMs, after),
  },
  open: ({ path, pause, commitPart }) => ({ path, pause, commitPart }),
});
