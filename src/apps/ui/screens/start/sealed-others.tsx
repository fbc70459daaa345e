// A hint that some nodes are still sealed, so that the cluster cannot tolerate failures.
import { shownAddress } from "../../api/nodes.ts";
import { Button } from "../../parts/button.tsx";
import { focusOnce } from "../../parts/field.tsx";
import { Notice } from "../../parts/notice.tsx";
import { Store, useStore } from "../../state/store.ts";
import { fill, t } from "../../texts/texts.ts";
import { type ClusterNode, UNKNOWN } from "../cluster/watch-cluster.ts";
import { nodeState, type ObservedNode, useAllNodes } from "./node-state.ts";
import { Unseal } from "./unseal.tsx";
import { UnsealElsewhere } from "./unseal-elsewhere.tsx";

export const isEnteringKeys = new Store(false);

/** The form polls more frequently itself. */
const POLL_MS = 3000;

function waitsForKeys({ state }: ObservedNode): boolean {
  return state?.isSealed === true && state.isInitialized && !state.hasAutoUnseal;
}

type SealedMember = Pick<ClusterNode, "id" | "from">;

/** @param members those that the cluster reports as sealed, whether or not this browser reaches them */
export function SealedOthers({ members = [] }: { members?: readonly SealedMember[] }) {
  const nodes = useAllNodes(POLL_MS);
  const isOpen = useStore(isEnteringKeys);
  const home = useStore(nodeState);
  const waiting = nodes.filter(waitsForKeys);
  const [{ state } = { state: undefined }] = waiting;
  // The current node has a separate unseal screen.
  if (home?.isSealed) return null;
  if (!state) return isOpen && members.length > 0 ? <OutOfReach members={members} /> : null;
  const names = waiting.map(({ address }) => new URL(shownAddress(address)).host).join(", ");
  return (
    <section class="panel" aria-label={t.othersSealed}>
      <Notice kind="bad">{fill(t.othersSealedHint, { names })}</Notice>
      {isOpen ? (
        <Unseal node={state} />
      ) : (
        <div class="row">
          <Button text={t.enterKeys} onClick={() => isEnteringKeys.set(true)} />
        </div>
      )}
    </section>
  );
}

function OutOfReach({ members }: { members: readonly SealedMember[] }) {
  return (
    <section class="panel" aria-label={t.othersSealed} tabIndex={-1} ref={focusOnce}>
      {members.map(({ id, from }) => (
        <UnsealElsewhere key={id} name={id} address={from === UNKNOWN ? "" : from} />
      ))}
    </section>
  );
}
