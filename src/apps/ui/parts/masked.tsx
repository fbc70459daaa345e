// A secret value that is hidden until the user reveals it.
import { useLayoutEffect, useState } from "preact/hooks";
import { useRevealed } from "../state/revealed.ts";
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
  const [isVisible, setVisible] = useState(isShown);
  useLayoutEffect(() => setVisible(isShown), [isShown]);
  useRevealed(isVisible);
  return (
    <div class="masked">
      <span class={isVisible ? "code value" : "code mask"}>{isVisible ? value || t.emptyValue : MASK}</span>
      <IconButton
        icon="eye"
        aria-pressed={isVisible}
        label={fill(t.showOf, { name })}
        title={t.show}
        onClick={() => setVisible(!isVisible)}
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
