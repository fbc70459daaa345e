// Copies text. Secrets are removed from the clipboard after some time, unless it was changed.
import { useEffect, useState } from "preact/hooks";
import { addWarnings } from "../api/warnings.ts";
import { t } from "../texts/texts.ts";
import { Button, IconButton } from "./button.tsx";

const CLEARED_MS = 60_000;
const SHOWN_MS = 1500;

let clearing: ReturnType<typeof setTimeout> | undefined;

/** @returns false, after showing a message, if the browser denies access */
export async function copy(text: string, isSecret: boolean): Promise<boolean> {
  try {
    await write(text);
  } catch {
    addWarnings([t.copyFailed]);
    return false;
  }
  clearTimeout(clearing);
  if (isSecret) clearing = setTimeout(clear, CLEARED_MS);
  return true;
}

/** Browsers allow writing to the clipboard only while the window has the focus, so it may have to wait. */
function clear(): void {
  if (document.hasFocus()) void write("").catch(() => {});
  else window.addEventListener("focus", clear, { once: true });
}

async function write(text: string): Promise<void> {
  if (window.isSecureContext) return navigator.clipboard.writeText(text);
  // The Clipboard API requires HTTPS.
  const field = document.createElement("textarea");
  field.value = text || " ";
  field.className = "unseen";
  document.body.append(field);
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  if (!isCopied) throw new Error("not copied");
}

interface CopyButtonProps {
  text: string;
  /** What is copied, for the label. */
  label: string;
  isSecret?: boolean;
  /** Whether the value was just created, so that copying it is the next step. */
  isResult?: boolean | undefined;
}

/** Confirms for a moment that something was copied. */
export function useCopied(): [isCopied: boolean, copyNow: typeof copy] {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return undefined;
    const shown = setTimeout(() => setCopied(false), SHOWN_MS);
    return () => clearTimeout(shown);
  }, [isCopied]);
  const copyNow: typeof copy = async (text, isSecret) => {
    const isDone = await copy(text, isSecret);
    setCopied(isDone);
    return isDone;
  };
  return [isCopied, copyNow];
}

export function CopyButton({ text, label, isSecret = false, isResult }: CopyButtonProps) {
  const [isCopied, copyNow] = useCopied();
  if (isResult) {
    return (
      <Button
        class="primary result"
        aria-label={`${t.copy} ${label}`}
        icon={isCopied ? "check" : "copy"}
        text={isCopied ? t.copied : t.copy}
        onClick={() => void copyNow(text, isSecret)}
      />
    );
  }
  return (
    <IconButton
      icon={isCopied ? "check" : "copy"}
      title={t.copy}
      label={isCopied ? t.copied : `${t.copy} ${label}`}
      onClick={() => void copyNow(text, isSecret)}
    />
  );
}
