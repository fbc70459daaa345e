// Splits an HCL or JSON policy for coloring. Unlike the parser, it accepts unfinished text.
import type { Capability } from "#sdk/logical/operation.ts";

export interface Piece {
  readonly text: string;
  readonly kind: "plain" | "comment" | "key" | "string" | "capability" | "deny" | "unknown-capability";
}

const CAPABILITIES: Readonly<Record<Exclude<Capability, "root">, true>> = {
  create: true,
  delete: true,
  deny: true,
  list: true,
  patch: true,
  read: true,
  recover: true,
  scan: true,
  subscribe: true,
  sudo: true,
  update: true,
};

const PIECE = /(?:#|\/\/).*|\/\*[\s\S]*?(?:\*\/|$)|"(?:\\.|[^"\\\n])*"?|[\w.-]+|\s+|[\s\S]/gu;

/** The texts of the pieces add up to the policy. */
export function piecesOf(policy: string): readonly Piece[] {
  let isInCapabilities = false;
  // A request parameter can also be named "capabilities".
  let isInParameters = false;
  return Array.from(policy.matchAll(PIECE), ([text]): Piece => {
    if (/^(#|\/[/*])/.test(text)) return { text, kind: "comment" };
    const word = text.replaceAll('"', "");
    const isQuoted = text.startsWith('"');
    if (isQuoted && isInCapabilities) return { text, kind: kindOfCapability(word) };
    if (/^(allowed|denied)_parameters$/.test(word)) isInParameters = true;
    else if (text === "}") isInParameters = false;
    if (word === "capabilities") isInCapabilities = !isInParameters;
    else if (/^[\]{}\w]/.test(text)) isInCapabilities = false;
    if (isQuoted) return { text, kind: "string" };
    return { text, kind: /^[a-z_]/i.test(text) ? "key" : "plain" };
  });
}

function kindOfCapability(word: string): Piece["kind"] {
  if (word === "deny") return "deny";
  return Object.hasOwn(CAPABILITIES, word) ? "capability" : "unknown-capability";
}

export function unknownCapabilities(policy: string): readonly { line: number; name: string }[] {
  let line = 1;
  return piecesOf(policy).flatMap(({ text, kind }) => {
    line += text.split("\n").length - 1;
    return kind === "unknown-capability" ? [{ line, name: text }] : [];
  });
}
