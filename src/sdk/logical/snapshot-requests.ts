// How requests name a loaded snapshot, with the names of Vault's API.
import { jsonOf } from "./fields/scalars.ts";
import { isReadOperation } from "./operation.ts";
import type { Request } from "./request.ts";

export const SNAPSHOT_PARAMETERS = {
  /** For reads and lists. Policies may deny it. */
  read: "read_snapshot_id",
  recover: "recover_snapshot_id",
  source: "recover_source_path",
} as const;

/** Whether the request uses a snapshot instead of live data. */
export function concernsSnapshot({
  operation,
  parameters,
  recovery,
}: Pick<Request, "operation" | "parameters" | "recovery">): boolean {
  if (operation === "recover") return recovery === undefined;
  // Only for reads: in a write, the parameter may be a key of the secret.
  const mayRead = operation !== "help" && isReadOperation(operation);
  return mayRead && parameters.size > 0 && parameters.has(SNAPSHOT_PARAMETERS.read);
}

/** The value of one of `SNAPSHOT_PARAMETERS`; "" if it is absent. */
export function snapshotParameter({ parameters }: Pick<Request, "parameters">, name: string): string {
  const parameter = parameters.get(name);
  return parameter === undefined ? "" : String(jsonOf(parameter));
}
