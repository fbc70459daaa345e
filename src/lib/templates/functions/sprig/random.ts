import { randomBelow, randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { SafeError } from "../../function-error.ts";
import { ofBuffer } from "../../text/byte-text.ts";
import { define, type Functions } from "../define.ts";
import { encodeBase64, splitText } from "../texts.ts";

const MAX_LETTERS = 100_000;
const DIGITS = "0123456789";
const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const PRINTABLE = String.fromCharCode(...Array.from({ length: 95 }, (_, at) => 32 + at));

function countOf(count: bigint): number {
  if (count >= 0n && count <= MAX_LETTERS) return Number(count);
  throw new SafeError(`the length must be from 0 to ${MAX_LETTERS}`);
}

const lettersOf = (letters: string): Functions[string] =>
  define(["int"], (count) =>
    Array.from({ length: countOf(count) }, () => letters.charAt(randomBelow(letters.length))).join(""),
  );

function shuffled(text: string): string {
  const letters = splitText(text, "");
  for (let last = letters.length - 1; last > 0; last--) {
    const other = randomBelow(last + 1);
    [letters[last], letters[other]] = [letters[other] ?? "", letters[last] ?? ""];
  }
  return letters.join("");
}

export const SPRIG_RANDOM: Functions = {
  randAlphaNum: lettersOf(DIGITS + LETTERS),
  randAlpha: lettersOf(LETTERS),
  randNumeric: lettersOf(DIGITS),
  randAscii: lettersOf(PRINTABLE),
  randBytes: define(["int"], (count) => encodeBase64(ofBuffer(randomBytes(countOf(count))))),
  randInt: define(["int", "int"], (least, limit) => {
    if (limit <= least || limit - least >= 2n ** 48n)
      throw new SafeError("randInt: the second number must be above the first");
    return least + BigInt(randomBelow(Number(limit - least)));
  }),
  shuffle: define(["string"], shuffled),
  uuidv4: define([], () => randomUuid()),
};
