// The link from a missing secret or folder to its recovery.
import { session } from "../../api/session.ts";
import { Link } from "../../parts/link.tsx";
import { May } from "../../parts/may.tsx";
import { t } from "../../texts/texts.ts";

export const LOADED = "sys/storage/raft/snapshot-load";

export function LookInSnapshot({ path }: { path: string }) {
  if (session.value?.home) return null;
  return (
    <May to={["list"]} at={LOADED}>
      <Link to="cluster/recover/" query={{ path }} class="button">
        {t.lookInSnapshot}
      </Link>
    </May>
  );
}
