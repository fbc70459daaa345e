// Reads a local file in the browser, without sending it.
import { useRef } from "preact/hooks";
import { decodeText, placeOfFault } from "#lib/base/text-file.ts";
import { fill, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";

interface FileButtonProps {
  text: string;
  accept?: string;
  onFile(file: File): void;
}

export function FileButton({ text, accept, onFile }: FileButtonProps) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <Button icon="upload" text={text} onClick={() => input.current?.click()} />
      <input
        ref={input}
        type="file"
        hidden
        accept={accept}
        aria-label={text}
        onChange={(event) => {
          const [file] = event.currentTarget.files ?? [];
          event.currentTarget.value = "";
          if (file) onFile(file);
        }}
      />
    </>
  );
}

/** @throws Error with the line of invalid UTF-8: replacing it could change a password */
export async function textOfFile(file: File): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const text = decodeText(bytes);
  if (text === undefined) throw new Error(fill(t.notUtf8, { place: placeOfFault(bytes) }));
  return text;
}
