// Messages between real KMIP clients and servers, as they were recorded (test/unit/integrations/kmip/testdata).
import { readFileSync } from "node:fs";

export interface Recorded {
  /** Such as `KMIP 1.0 Get(UniqueIdentifier=id) -> Success`. */
  readonly title: string;
  readonly request: Uint8Array;
  readonly response: Uint8Array;
}

/** @param name of the file, without its ending */
export function recorded(name: string): Recorded[] {
  const text = readFileSync(
    new URL(`../../unit/integrations/kmip/testdata/${name}.txt`, import.meta.url),
    "utf8",
  );
  return [...text.matchAll(/^# (KMIP .*)\n> ([0-9a-f]+)\n< ([0-9a-f]+)$/gm)].map(
    ([, title = "", request = "", response = ""]) => ({
      title,
      request: Uint8Array.fromHex(request),
      response: Uint8Array.fromHex(response),
    }),
  );
}
