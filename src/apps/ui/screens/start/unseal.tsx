// The unseal screen: sends each key to all nodes that this browser can reach.
import { useState } from "preact/hooks";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { shownAddress } from "../../api/nodes.ts";
import { Button } from "../../parts/button.tsx";
import { Field, Form } from "../../parts/field.tsx";
import { Failure } from "../../parts/notice.tsx";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { checkNode, type NodeState, type ObservedNode, sendUnsealKey, useAllNodes } from "./node-state.ts";
import { UnsealElsewhere } from "./unseal-elsewhere.tsx";

export function Unseal({ node }: { node: NodeState }) {
  const [key, setKey] = useState("");
  const nodes = useAllNodes();
  const { isBusy, error, run } = useAction();
  const submit = (): Promise<void> =>
    run(async () => {
      const isNew = await sendUnsealKey(nodes, pastedKey(key));
      setKey("");
      await checkNode();
      if (!isNew) throw new Error(t.keyRepeated);
    });
  const unreached = nodes.filter(({ address, state, isClosed }) => address !== "" && !state && !isClosed);
  return (
    <>
      <NodeList nodes={nodes} />
      {node.hasAutoUnseal ? (
        <p>{t.unsealsItself}</p>
      ) : (
        <Form onSubmit={submit}>
          <p>{fill(t.unsealHint, { threshold: node.threshold, shares: node.shares })}</p>
          <Field label={t.unsealKey} type="password" value={key} onValue={setKey} required autoFocus />
          <Failure error={error} />
          <Button type="submit" class="primary" disabled={isBusy || nodes.length === 0} text={t.unseal} />
        </Form>
      )}
      {!node.hasAutoUnseal &&
        unreached.map(({ address }) => (
          <UnsealElsewhere key={address} name={new URL(address).host} address={address} />
        ))}
    </>
  );
}

export function NodeList({ nodes }: { nodes: readonly ObservedNode[] }) {
  return (
    <ul class="rows nodes" aria-label={t.nodes}>
      {nodes.map(({ address, state, isClosed }) => {
        const name = shownAddress(address);
        return (
          <li key={address}>
            <span class="code grow">{name}</span>
            {state?.isSealed && state.isInitialized && !state.hasAutoUnseal && (
              <label class="row muted">
                {fill(t.keysOf, { entered: state.entered, threshold: state.threshold })}
                <progress max={state.threshold} value={state.entered} />
              </label>
            )}
            <NodeTag state={state} isClosed={isClosed} />
          </li>
        );
      })}
    </ul>
  );
}

function NodeTag({ state, isClosed }: Omit<ObservedNode, "address">) {
  if (!state) return <span class="tag">{isClosed ? t.joinedLater : t.notReached}</span>;
  if (!state.isInitialized) return <span class="tag">{t.waitsForCluster}</span>;
  return state.isSealed ? (
    <span class="tag bad">{t.isSealed}</span>
  ) : (
    <span class="tag good">{t.isOpen}</span>
  );
}
