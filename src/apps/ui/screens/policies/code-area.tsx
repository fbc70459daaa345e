// A text area with line numbers, syntax colors and completion. It marks and selects the line of an error.
import type { TargetedKeyboardEvent } from "preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { withOwnLineEnds } from "../../parts/line-ends.ts";
import { Failure, messageOf } from "../../parts/notice.tsx";
import { fill, t } from "../../texts/texts.ts";
import { ColoredText } from "./colored-text.tsx";
import { RULE, type Spot, type Suggestion, spotAt, suggestionsFor } from "./completion.ts";
import { pathsIn } from "./known-paths.ts";

interface CodeAreaProps {
  text: string;
  onText(text: string): void;
  error: unknown;
}

const MIN_LINES = 12;

export function CodeArea({ text, onText, error }: CodeAreaProps) {
  const id = useId();
  const area = useRef<HTMLTextAreaElement>(null);
  const colored = useRef<HTMLPreElement>(null);
  const wrong = error === undefined ? undefined : lineOf(messageOf(error));
  const count = Math.max(MIN_LINES, text.split("\n").length);
  const offered = useSuggestions(area);
  useEffect(() => {
    if (area.current && wrong !== undefined) selectLine(area.current, wrong);
  }, [error]);
  return (
    <div class="field">
      <label for={id}>{t.policyText}</label>
      <div class="code-frame">
        <div class="code-area">
          <LineNumbers count={count} wrong={wrong} />
          <ColoredText text={text} element={colored} />
          <textarea
            ref={area}
            id={id}
            class="code"
            rows={count}
            wrap="off"
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            value={text}
            aria-autocomplete="list"
            aria-describedby={`${id}-hint ${id}-error`}
            aria-invalid={wrong !== undefined}
            {...(offered.isOpen && {
              "aria-controls": `${id}-offered`,
              "aria-activedescendant": `${id}-${offered.chosen}`,
            })}
            onInput={(event) => {
              onText(withOwnLineEnds(text, event.currentTarget.value));
              void offered.look(false);
            }}
            onKeyDown={offered.onKeyDown}
            onScroll={(event) =>
              colored.current?.scrollTo(event.currentTarget.scrollLeft, event.currentTarget.scrollTop)
            }
            onBlur={offered.close}
            onClick={offered.close}
          />
        </div>
        {offered.isOpen && <SuggestionList id={id} offered={offered} />}
      </div>
      <div class="panel-head">
        <p class="hint" id={`${id}-hint`}>
          {t.completionHint}
        </p>
        <Button icon="add" text={t.newRule} onClick={offered.addRule} />
      </div>
      <p class="unseen" role="status">
        {offered.isOpen && fill(t.suggestions, { count: offered.all.length })}
      </p>
      <div id={`${id}-error`}>
        <Failure error={error} />
      </div>
    </div>
  );
}

function LineNumbers({ count, wrong }: { count: number; wrong: number | undefined }) {
  return (
    <ol aria-hidden="true">
      {Array.from({ length: count }, (_, at) => (
        <li key={at} class={at + 1 === wrong ? "wrong" : ""}>
          {at + 1}
        </li>
      ))}
    </ol>
  );
}

type OpenSuggestions = ReturnType<typeof useSuggestions>;

function SuggestionList({
  id,
  offered: { all, chosen, place, take },
}: {
  id: string;
  offered: OpenSuggestions;
}) {
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    list.current?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: "nearest" });
  }, [chosen]);
  return (
    <div
      class="offered code"
      id={`${id}-offered`}
      role="listbox"
      aria-label={t.offered}
      ref={list}
      style={place}
    >
      {all.map((one, at) => (
        // biome-ignore lint/a11y/useKeyWithClickEvents: the text area has the keys
        <div
          key={one.text}
          id={`${id}-${at}`}
          role="option"
          tabIndex={-1}
          aria-selected={at === chosen}
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => take(one)}
        >
          {one.text.split("\n")[0]}
        </div>
      ))}
    </div>
  );
}

const LIMIT = 100;

interface Open {
  readonly spot: Spot;
  readonly all: readonly Suggestion[];
  readonly place: Readonly<Record<string, string>>;
}

function useSuggestions(area: { readonly current: HTMLTextAreaElement | null }) {
  const [open, setOpen] = useState<Open | undefined>(undefined);
  const [chosen, setChosen] = useState(0);
  const asked = useRef(0);
  const close = (): void => {
    asked.current++;
    setOpen(undefined);
  };
  /** @param isWanted whether the user requested completion; otherwise there is none on an empty line */
  const look = async (isWanted: boolean): Promise<void> => {
    const number = ++asked.current;
    const { current } = area;
    const spot = current && spotAt(current.value, current.selectionStart);
    if (!current || !spot || !(isWanted || isQuoted(spot) || spot.typed !== "")) return close();
    const folder = spot.typed.slice(0, spot.typed.lastIndexOf("/") + 1);
    const all = suggestionsFor(spot, spot.kind === "path" ? await pathsIn(folder) : []).slice(0, LIMIT);
    // The text has changed since then.
    if (number !== asked.current) return;
    setChosen(0);
    setOpen(all.length > 0 ? { spot, all, place: placeOf(current, spot) } : undefined);
  };
  const take = ({ text, cursor = text.length }: Suggestion, from = open?.spot.from ?? 0): void => {
    const { current } = area;
    if (!current) return;
    current.focus();
    current.setSelectionRange(from, current.selectionStart);
    // Deprecated, but the only way to keep the undo history.
    document.execCommand("insertText", false, text);
    current.setSelectionRange(from + cursor, from + cursor);
    // After a folder, or with the cursor between quotes, completion continues.
    if (cursor < text.length || text.endsWith("/")) void look(false);
    else close();
  };
  const addRule = (): void => {
    const { current } = area;
    if (!current) return;
    const end = current.value.length;
    const gap = /(^|\n\n)$/.test(current.value) ? "" : current.value.endsWith("\n") ? "\n" : "\n\n";
    current.setSelectionRange(end, end);
    take({ text: `${gap}${RULE.text}\n`, cursor: gap.length + (RULE.cursor ?? 0) }, end);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLTextAreaElement>): void => {
    if (event.key === " " && event.ctrlKey) {
      event.preventDefault();
      void look(true);
      return;
    }
    if (!open) return;
    const steps: Record<string, number> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    const one = open.all[chosen];
    if (step) setChosen((chosen + step + open.all.length) % open.all.length);
    else if ((event.key === "Enter" || event.key === "Tab") && one) take(one);
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
  };
  const { all = [], place = {} } = open ?? {};
  return { isOpen: open !== undefined, all, place, chosen, look, take, close, onKeyDown, addRule };
}

function isQuoted({ kind }: Spot): boolean {
  return kind === "path" || kind === "capability";
}

/** Below the line, at the start of the completed word. */
function placeOf(area: HTMLTextAreaElement, { from }: Spot): Open["place"] {
  const { lineHeight, paddingTop, paddingLeft, font } = getComputedStyle(area);
  const lines = area.value.slice(0, from).split("\n");
  const pen = document.createElement("canvas").getContext("2d");
  if (pen) pen.font = font;
  const left = pen?.measureText(lines.at(-1) ?? "").width ?? 0;
  const top = lines.length * Number.parseFloat(lineHeight) + Number.parseFloat(paddingTop);
  const start = area.offsetLeft + Number.parseFloat(paddingLeft) + left - area.scrollLeft;
  return { top: `${top}px`, left: `min(${Math.max(0, start)}px, 100% - 14rem)` };
}

function selectLine(area: HTMLTextAreaElement, line: number): void {
  const lines = area.value.split("\n");
  const start = lines.slice(0, line - 1).join("\n").length + (line > 1 ? 1 : 0);
  area.focus();
  area.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
}

function lineOf(message: string): number | undefined {
  const found = /\bline (\d+)|^\D*(\d+):\d+/.exec(message);
  return found ? Number(found[1] ?? found[2]) : undefined;
}
