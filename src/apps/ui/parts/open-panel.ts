import { useState } from "preact/hooks";
import { mayLoseInput } from "./link.tsx";

/** The one panel that is open on a screen. Another one replaces it only after a question about its input. */
export function useOpenPanel<Name extends string>() {
  const [open, setOpen] = useState<Name | undefined>(undefined);
  const show = async (next: Name): Promise<void> => {
    if (open === undefined || open === next || (await mayLoseInput())) setOpen(next);
  };
  return { open, show, close: (): void => setOpen(undefined) };
}
