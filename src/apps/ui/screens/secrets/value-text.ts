// The text area of a value. A line break after a single line comes from habit or from copying, and would
// break a password, so it is not saved.
import { useState } from "preact/hooks";
import { asInTextArea } from "../../parts/line-ends.ts";

interface ValueText {
  value: string;
  rows: number;
  onValue(value: string): void;
  onPaste(event: ClipboardEvent): void;
}

const MAX_ROWS = 12;
const LINE_BREAK = /[\r\n]/;

export function useValueText(value: string, onChange: (value: string) => void): ValueText {
  /** Typed after a single line. They become part of the value once text follows them. */
  const [breaks, setBreaks] = useState("");
  const isOneLine = !LINE_BREAK.test(value);
  const text = isOneLine ? value + breaks : value;
  const shown = asInTextArea(text);
  return {
    value: text,
    rows: Math.min(MAX_ROWS, shown.split("\n").length),
    onValue(to) {
      const [, line = to, typed = ""] = (isOneLine && /^([^\n]*)(\n+)$/.exec(to)) || [];
      setBreaks(typed);
      onChange(line);
    },
    // A pasted file keeps its own line ends, unless it joins other lines.
    onPaste(event) {
      const pasted = event.clipboardData?.getData("text") ?? "";
      const { selectionStart, selectionEnd } = event.target as HTMLTextAreaElement;
      const [before, after] = [shown.slice(0, selectionStart), shown.slice(selectionEnd)];
      if (!LINE_BREAK.test(pasted) || LINE_BREAK.test(before + after)) return;
      event.preventDefault();
      setBreaks("");
      onChange(before + (LINE_BREAK.test(pasted.trim()) ? pasted : pasted.replace(/[\r\n]/g, "")) + after);
    },
  };
}
