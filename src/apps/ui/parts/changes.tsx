// What saving a form would change, shown above its button.
import { t } from "../texts/texts.ts";

export interface Change {
  readonly label: string;
  /** Absent for secrets. */
  readonly from?: string;
  readonly to: string;
}

const MAX_LENGTH = 80;

function shortened(text: string): string {
  const line = text.trim().replace(/\s*\n\s*/g, " ");
  return line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH)}…` : line || t.emptyValue;
}

export function Changes({ all }: { all: readonly Change[] }) {
  if (all.length === 0) return null;
  return (
    <div class="notice plain">
      <strong>{t.changesToSave}</strong>
      <ul class="changes" aria-label={t.changesToSave}>
        {all.map(({ label, from, to }) => (
          <li key={label}>
            {label}:{" "}
            {from === undefined ? to : <span class="code">{`${shortened(from)} → ${shortened(to)}`}</span>}
          </li>
        ))}
      </ul>
    </div>
  );
}
