// After an import or a restore from another cluster, schedules and rotations wait for an operator's release.
import { textOf } from "../../api/json.ts";
import { Notice } from "../../parts/notice.tsx";
import { dataIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";

/** @returns an empty string if the cluster is not on hold */
export async function holdReason(): Promise<string> {
  return textOf((await dataIfAllowed("sys/leases/release")).reason);
}

export function Hold() {
  const reason = useLoaded(holdReason, []).value;
  return reason ? <Notice kind="bad">{reason}</Notice> : null;
}
