// Creates a token with selected policies, for a program or another person.
import { useState } from "preact/hooks";
import { ask } from "../../api/client.ts";
import { objectOf, textOf } from "../../api/json.ts";
import { Check, Choice, Field, fieldsFor } from "../../parts/field.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ShownOnceSecret } from "../../parts/shown-once.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { POLICY_NAMES, useKnownNames } from "../../state/known-names.ts";
import { t } from "../../texts/texts.ts";

interface Input {
  readonly policies: readonly string[];
  readonly ttl: string;
  readonly name: string;
  readonly uses: string;
  readonly type: "service" | "batch";
  readonly isOrphan: boolean;
}

const TYPES = [
  { value: "service", text: t.serviceToken },
  { value: "batch", text: t.batchToken },
] as const;

const FIRST: Input = {
  policies: ["default"],
  ttl: "1h",
  name: "",
  uses: "",
  type: "service",
  isOrphan: false,
};

export function NewToken() {
  const [input, setInput] = useState(FIRST);
  const [made, setMade] = useState<string | undefined>(undefined);
  const set = (part: Partial<Input>): void => setInput((before) => ({ ...before, ...part }));
  const partOf = fieldsFor(input, set);
  const submit = async (): Promise<void> => {
    const { policies, ttl, name, uses, type, isOrphan } = input;
    const body = {
      policies,
      type,
      ...(ttl !== "" && { ttl }),
      ...(name !== "" && { display_name: name }),
      ...(uses !== "" && type === "service" && { num_uses: Number(uses) }),
    };
    const path = `auth/token/create${isOrphan ? "-orphan" : ""}`;
    const response = await ask({ method: "POST", path, body });
    setMade(textOf(objectOf(response.body.auth).client_token));
  };
  return (
    <Panel title={t.newToken} text={t.newTokenHint}>
      <SubmitForm submit={t.create} onSubmit={submit} isOpened>
        <div class="fields">
          <NamesField
            label={t.policies}
            names={input.policies}
            onNames={(policies) => set({ policies })}
            options={useKnownNames(POLICY_NAMES)}
          />
          <Field label={t.lifetime} {...partOf("ttl")} hint={t.asDuration} />
          <Field label={t.displayName} {...partOf("name")} />
          <Field label={t.uses} type="number" min={0} {...partOf("uses")} hint={t.usesHint} />
          <Choice label={t.type} {...partOf("type")} options={TYPES} />
        </div>
        <Check label={t.orphan} isOn={input.isOrphan} onChange={(isOrphan) => set({ isOrphan })} />
      </SubmitForm>
      {made && <Notice kind="good">{t.tokenShownOnce}</Notice>}
      {made && <ShownOnceSecret name={t.token} value={made} file="token.txt" />}
    </Panel>
  );
}
