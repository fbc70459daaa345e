// What saving a form would change, shown above its button.
import { t } from "../texts/texts.ts";
import { changeText } from "./change-text.ts";

export interface Change {
  readonly label: string;
  /** Absent for secrets. */
  readonly from?: string;
  readonly to: string;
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
            {from === undefined ? to : <span class="code">{changeText(from, to, t.emptyValue)}</span>}
          </li>
        ))}
      </ul>
    </div>
  );
}
