// Warns about mistakes in a policy while it is typed. The server still decides what can be saved.
import { useEffect, useMemo, useState } from "preact/hooks";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { lostRules } from "#sdk/logical/kv-paths.ts";
import { messageOf } from "../../parts/notice.tsx";
import { allMounts } from "../../state/all-mounts.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { unknownCapabilities } from "./syntax.ts";

/** A half-typed word is not a mistake yet. */
const PAUSE_MS = 600;

export function PolicyHints({ text: typed }: { text: string }) {
  const [text, setText] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setText(typed), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const mounts = useLoaded(() => allMounts("secret"), []).value;
  const errors = useMemo(() => errorsIn(text), [text]);
  const lost = useMemo(() => lostRules(text, mounts ?? []), [text, mounts]);
  return (
    <div class="form policy-hints" aria-live="polite">
      <Hint title={t.policyErrors} lines={errors} />
      <Hint title={t.lostRules} lines={lost.map((rule) => fill(t.lostRule, { ...rule }))} />
    </div>
  );
}

function errorsIn(text: string): readonly string[] {
  try {
    parseHcl(text);
  } catch (error) {
    return [messageOf(error)];
  }
  return unknownCapabilities(text).map((unknown) => fill(t.unknownCapability, unknown));
}

function Hint({ title, lines }: { title: string; lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <div class="notice warn">
      <p>{title}</p>
      <ul>
        {[...new Set(lines)].map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </div>
  );
}
