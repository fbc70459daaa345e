// A transit key: its latest version, rotation, and a form to encrypt, decrypt or sign.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, numberOf, objectOf, textOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { fromBase64, toBase64 } from "../../parts/base64.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Check, Field, Switch } from "../../parts/field.tsx";
import { Masked } from "../../parts/masked.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Notice, Waiting } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { announceChange, useAction, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import type { PartProps } from "../mounts/part-props.ts";

export function KeyPart({ mount, name }: PartProps) {
  const path = `${mount}keys/${name}`;
  const key = useLoaded(() => dataAt(path), [path]);
  const { isBusy, error, run } = useAction();
  const rotate = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.rotateKeyQuestion, { name }), t.rotateKey))) return;
      await send({ method: "POST", path: `${path}/rotate` });
      key.reload();
      announceChange();
    });
  // A key may be usable without being readable.
  if (!key.value)
    return key.error ? <TryKey mount={mount} name={name} operations={ALL_OPERATIONS} /> : <Waiting />;
  const version = numberOf(key.value.latest_version);
  const made = createdAt(key.value, version);
  return (
    <>
      <section class="panel" aria-label={t.newestVersion}>
        <div class="panel-head">
          <div class="grow">
            <h2>{fill(t.version, { version })}</h2>
            {made !== "" && <p class="muted">{fill(t.keyMade, { ago: agoText(made) })}</p>}
          </div>
          <May to={["write"]} at={`${path}/rotate`}>
            <Button disabled={isBusy} text={t.rotateKey} onClick={rotate} />
          </May>
        </div>
        <Failure error={error} />
      </section>
      <TryKey
        mount={mount}
        name={name}
        operations={operationsOf(key.value)}
        isDerived={key.value.derived === true}
      />
    </>
  );
}

function operationsOf({ supports_encryption, supports_signing }: JsonObject): readonly KeyOperation[] {
  const operations: KeyOperation[] = [];
  if (supports_encryption === true) operations.push("encrypt", "decrypt", "rewrap");
  if (supports_signing === true) operations.push("sign", "verify");
  return [...operations, "hmac"];
}

/** Signing keys have an object for each version, and its creation time as text. */
function createdAt({ keys }: JsonObject, version: number): string {
  const known = objectOf(keys)[version];
  if (typeof known === "number") return new Date(known * 1000).toISOString();
  const { creation_time } = objectOf(known);
  return typeof creation_time === "string" ? creation_time : "";
}

type KeyOperation = "encrypt" | "decrypt" | "rewrap" | "sign" | "verify" | "hmac";

/** Its label, and the fields of the request and the response that contain the text. */
const OPERATIONS: Readonly<Record<KeyOperation, readonly [name: string, sent: string, got: string]>> = {
  encrypt: [t.encrypt, "plaintext", "ciphertext"],
  decrypt: [t.decrypt, "ciphertext", "plaintext"],
  rewrap: [t.rewrap, "ciphertext", "ciphertext"],
  sign: [t.sign, "input", "signature"],
  verify: [t.verify, "input", "valid"],
  hmac: [t.hmac, "input", "hmac"],
};

const ALL_OPERATIONS = Object.keys(OPERATIONS) as KeyOperation[];

interface ByHandProps {
  mount: string;
  name: string;
  /** The operations that this type of key supports. */
  operations: readonly KeyOperation[];
  /** Absent if the key cannot be read, so it may need a context. */
  isDerived?: boolean;
}

function TryKey({ mount, name, operations, isDerived = true }: ByHandProps) {
  const [operation, setOperation] = useState<KeyOperation>(operations[0] ?? "hmac");
  const [text, setText] = useState("");
  const [context, setContext] = useState("");
  const [proof, setProof] = useState<Proof>({ field: "signature", value: "" });
  const [isEncoded, setEncoded] = useState(false);
  const [result, setResult] = useState<string | undefined>(undefined);
  const edits = useRef(0);
  // "Valid" must not stay below a text or signature that was not verified.
  useLayoutEffect(() => {
    edits.current++;
    setResult(undefined);
  }, [operation, text, context, proof, isEncoded]);
  const [action, sent, got] = OPERATIONS[operation];
  const takesCipher = sent === "ciphertext";
  const needsContext = isDerived && operation !== "hmac";
  const submit = async (): Promise<void> => {
    setResult(undefined);
    const value = takesCipher ? text.trim() : isEncoded ? text.trim() : toBase64(text);
    const extra = {
      ...(operation === "verify" && { [proof.field]: proof.value.trim() }),
      ...(needsContext && context.trim() !== "" && { context: context.trim() }),
    };
    const path = `${mount}${operation}/${name}`;
    const editsBefore = edits.current;
    const { data } = await send({ method: "POST", path, body: { [sent]: value, ...extra } });
    if (edits.current !== editsBefore) return;
    const response = textOf(data[got]);
    setResult(got === "plaintext" && !isEncoded ? (fromBase64(response) ?? response) : response);
  };
  return (
    <Panel title={t.byHand}>
      <Switch
        label={t.byHand}
        value={operation}
        options={operations.map((one) => ({ value: one, text: OPERATIONS[one][0] }))}
        onValue={(to) => {
          setOperation(to);
          // Uses the result as the next input. A plaintext stays hidden.
          if (takesCipher !== (OPERATIONS[to][1] === "ciphertext"))
            setText(operation === "encrypt" ? (result ?? "") : "");
          if (to === "verify" && (operation === "sign" || operation === "hmac"))
            setProof({ field: got, value: result ?? "" });
          setResult(undefined);
        }}
      />
      <SubmitForm submit={action} onSubmit={submit}>
        <Field
          label={takesCipher ? t.ciphertext : t.text}
          apiName={sent}
          value={text}
          onValue={setText}
          rows={4}
          required
          isCode
        />
        {needsContext && (
          <Field label={t.keyContext} apiName="context" value={context} onValue={setContext} isCode />
        )}
        {operation === "verify" && <ProofFields proof={proof} onProof={setProof} />}
        {operation !== "rewrap" && <Check label={t.isBase64} isOn={isEncoded} onChange={setEncoded} />}
      </SubmitForm>
      {result !== undefined && <Result operation={operation} text={result} />}
    </Panel>
  );
}

/** Signatures and HMACs have the same format, so the value does not tell its API field. */
interface Proof {
  readonly field: string;
  readonly value: string;
}

function ProofFields({ proof: { field, value }, onProof }: { proof: Proof; onProof(proof: Proof): void }) {
  return (
    <>
      <Field
        label={t.signature}
        apiName={field}
        value={value}
        onValue={(to) => onProof({ field, value: to })}
        required
        isCode
      />
      <Check
        label={t.hmac}
        isOn={field === "hmac"}
        onChange={(isOn) => onProof({ field: isOn ? "hmac" : "signature", value })}
      />
    </>
  );
}

function Result({ operation, text }: { operation: KeyOperation; text: string }) {
  if (operation === "verify")
    return <Notice kind={text === "true" ? "good" : "bad"}>{text === "true" ? t.valid : t.notValid}</Notice>;
  return <Masked name={t.result} value={text} isShown={operation !== "decrypt"} />;
}
