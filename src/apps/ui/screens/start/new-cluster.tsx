// Initializes a cluster: chooses the number of keys, shows them, and unseals the nodes.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { textOf, textsOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { Field, Form, fieldsFor } from "../../parts/field.tsx";
import { Failure } from "../../parts/notice.tsx";
import { useAction } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import type { NodeState } from "./node-state.ts";

/** Kept only in memory: browsers write even session storage to disk. */
export interface NewKeys {
  /** Unseal keys, or recovery keys with auto-unseal. */
  readonly keys: readonly string[];
  readonly rootToken: string;
  /** Whether the keys are PGP-encrypted, so that the web UI cannot use them. */
  readonly areEncrypted: boolean;
  readonly isTokenEncrypted: boolean;
  readonly hasAutoUnseal: boolean;
}

const IMPORT_COMMAND = "coffer import old.snap";

interface Input {
  readonly shares: string;
  readonly threshold: string;
  readonly pgpKeys: string;
  readonly tokenKey: string;
}

export function NewCluster({ node, onKeys }: { node: NodeState; onKeys(keys: NewKeys): void }) {
  const [input, setInput] = useState<Input>({ shares: "5", threshold: "3", pgpKeys: "", tokenKey: "" });
  const { isBusy, error, run } = useAction();
  const partOf = fieldsFor(input, (part) => setInput((before) => ({ ...before, ...part })));
  const number = { type: "number", min: 1, max: 255 } as const;
  const kind = node.hasAutoUnseal ? "recovery" : "secret";
  const submit = (): Promise<void> => run(async () => onKeys(await initialize(input, node.hasAutoUnseal)));
  return (
    <Form onSubmit={submit}>
      <p>{node.hasAutoUnseal ? t.recoveryHint : t.sharesHint}</p>
      <div class="pair">
        <Field label={t.shares} apiName={`${kind}_shares`} {...number} {...partOf("shares")} />
        <Field label={t.threshold} apiName={`${kind}_threshold`} {...number} {...partOf("threshold")} />
      </div>
      <details>
        <summary>{t.pgpTitle}</summary>
        <div class="form">
          <Field
            label={t.pgpKeys}
            apiName={kind === "recovery" ? "recovery_pgp_keys" : "pgp_keys"}
            hint={t.pgpHint}
            {...partOf("pgpKeys")}
            rows={5}
            isCode
          />
          <Field label={t.pgpToken} apiName="root_token_pgp_key" {...partOf("tokenKey")} rows={3} isCode />
        </div>
      </details>
      <Failure error={error} />
      <Button type="submit" class="primary" disabled={isBusy} text={t.initialize} />
      <details>
        <summary>{t.bringVault}</summary>
        <div class="form">
          <p class="hint">{t.bringVaultHint}</p>
          <div>
            <code>{IMPORT_COMMAND}</code>
            <CopyButton text={IMPORT_COMMAND} label={t.bringVault} />
          </div>
        </div>
      </details>
    </Form>
  );
}

/** Built from pgp-keys.ts (scripts/build/build-ui.ts), and loaded on first use. */
const PGP_KEYS = "/ui/pgp-keys.js";

async function initialize(input: Input, hasAutoUnseal: boolean): Promise<NewKeys> {
  const { shares, threshold } = input;
  const { pgpKeysOf } = (await import(PGP_KEYS)) as typeof import("./pgp-keys.ts");
  const [pgpKeys, tokenKeys] = [pgpKeysOf(input.pgpKeys), pgpKeysOf(input.tokenKey)];
  const kind = hasAutoUnseal ? "recovery" : "secret";
  const body = {
    [`${kind}_shares`]: Number(shares),
    [`${kind}_threshold`]: Number(threshold),
    ...(pgpKeys.length > 0 && { [hasAutoUnseal ? "recovery_pgp_keys" : "pgp_keys"]: pgpKeys }),
    ...(tokenKeys[0] !== undefined && { root_token_pgp_key: tokenKeys[0] }),
  };
  const { data } = await send({ method: "POST", path: "sys/init", body, token: "" });
  return {
    keys: textsOf(hasAutoUnseal ? data.recovery_keys_base64 : data.keys_base64),
    rootToken: textOf(data.root_token),
    areEncrypted: pgpKeys.length > 0,
    isTokenEncrypted: tokenKeys.length > 0,
    hasAutoUnseal,
  };
}
