// A secret value that is hidden until the user reveals it.
import { useState } from "preact/hooks";
import { fill, t } from "../texts/texts.ts";
import { IconButton } from "./button.tsx";
import { CopyButton } from "./copy.tsx";

interface MaskedProps {
  /** Name of the value, for the labels. */
  name: string;
  value: string;
  isShown?: boolean;
  /** Whether it was just created. */
  isResult?: boolean | undefined;
}

export const MASK = "••••••••••";

export function Masked({ name, value, isShown = false, isResult }: MaskedProps) {
  const [isOpen, setOpen] = useState(false);
  const isVisible = isShown || isOpen;
  return (
    <div class="masked">
      <span class={isVisible ? "code value" : "code mask"}>{isVisible ? value || t.emptyValue : MASK}</span>
      <IconButton
        icon="eye"
        aria-pressed={isVisible}
        label={fill(t.showOf, { name })}
        title={t.show}
        onClick={() => setOpen(!isOpen)}
      />
      <CopyButton text={value} label={name} isSecret isResult={isResult} />
    </div>
  );
}

/** A standalone secret, outside a list of names and values. */
export function NamedSecret(props: MaskedProps) {
  return (
    <dl class="values">
      <div>
        <dt>{props.name}</dt>
        <dd>
          <Masked {...props} />
        </dd>
      </div>
    </dl>
  );
}
