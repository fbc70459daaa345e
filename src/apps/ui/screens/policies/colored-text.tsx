// The colored copy of a policy, which shows through the transparent text area above it.
import type { Ref } from "preact";
import { piecesOf } from "./syntax.ts";

/** Every keystroke renders all pieces, so longer policies stay uncolored. */
const MAX_COLORED_LENGTH = 50_000;

export function ColoredText({ text, element }: { text: string; element: Ref<HTMLPreElement> }) {
  if (text.length > MAX_COLORED_LENGTH) return null;
  return (
    <pre ref={element} aria-hidden="true">
      {piecesOf(text).map(({ text, kind }, at) =>
        kind === "plain" ? (
          text
        ) : (
          <span key={at} class={`syntax-${kind}`}>
            {text}
          </span>
        ),
      )}
    </pre>
  );
}
