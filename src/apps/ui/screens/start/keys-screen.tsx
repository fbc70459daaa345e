// Shows the keys of a new cluster once, then unseals all nodes with them.
import { useEffect, useRef, useState } from "preact/hooks";
import { logIn } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { download } from "../../parts/download.ts";
import { Check } from "../../parts/field.tsx";
import { Masked } from "../../parts/masked.tsx";
import { Failure } from "../../parts/notice.tsx";
import { StartFrame } from "../../parts/start-frame.tsx";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import type { NewKeys } from "./new-cluster.tsx";
import { type ObservedNode, sendUnsealKeys, useAllNodes } from "./node-state.ts";
import { NodeList } from "./unseal.tsx";

export function KeysScreen({ made, onDone }: { made: NewKeys; onDone(): void }) {
  const [isStored, setStored] = useState(false);
  const [isOpening, setOpening] = useState(false);
  useUnsaved(!isOpening);
  if (isOpening) return <Opening made={made} onDone={onDone} />;
  const keyText = made.hasAutoUnseal ? t.recoveryKeyNumber : t.keyNumber;
  const secrets = [
    ...made.keys.map((key, at) => [fill(keyText, { number: at + 1 }), key] as const),
    [t.rootToken, made.rootToken] as const,
  ];
  const file = JSON.stringify(
    { [made.hasAutoUnseal ? "recovery_keys_base64" : "keys_base64"]: made.keys, root_token: made.rootToken },
    null,
    2,
  );
  return (
    <StartFrame title={t.yourKeys} text={t.yourKeysHint} isWide>
      <dl class="values panel">
        {secrets.map(([name, value]) => (
          <div key={value}>
            <dt>{name}</dt>
            <dd>
              <Masked name={name} value={value} />
            </dd>
          </div>
        ))}
      </dl>
      <div class="row">
        <Button text={t.download} onClick={() => download("coffer-keys.json", file)} />
      </div>
      <Check label={t.stored} isOn={isStored} onChange={setStored} />
      <Button
        class="primary"
        disabled={!isStored}
        text={made.areEncrypted || made.hasAutoUnseal ? t.goOn : t.openNodes}
        onClick={() => setOpening(true)}
      />
    </StartFrame>
  );
}

/** Unseals the first node, and the others after they have joined it. */
function Opening({ made, onDone }: { made: NewKeys; onDone(): void }) {
  const nodes = useAllNodes();
  const isSending = useRef(false);
  const { isBusy, error, run } = useAction();
  const opens = !made.areEncrypted && !made.hasAutoUnseal;
  useEffect(() => {
    if (!opens || isSending.current) return;
    isSending.current = true;
    void sendUnsealKeys(nodes, made.keys).finally(() => {
      isSending.current = false;
    });
  }, [nodes]);
  const hasOpen = nodes.some(isOpen);
  const goOn = (): Promise<void> =>
    run(async () => {
      if (!made.isTokenEncrypted && hasOpen) await logIn(made.rootToken, false);
      onDone();
    });
  return (
    <StartFrame title={t.opening} text={nodes.length > 1 ? t.openingHint : undefined}>
      <NodeList nodes={nodes} />
      <Failure error={error} />
      <Button
        class="primary"
        disabled={isBusy || (opens && !hasOpen)}
        text={nodes.every(isOpen) ? t.goOn : t.goOnAnyway}
        onClick={goOn}
      />
    </StartFrame>
  );
}

function isOpen({ state }: ObservedNode): boolean {
  return state?.isInitialized === true && !state.isSealed;
}
