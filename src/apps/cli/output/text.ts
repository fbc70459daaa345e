// Formats JSON values and durations for display, with control characters escaped.
import { isRawNumber, type Json, type JsonObject } from "#lib/client/json-text.ts";

/** A JSON value as Vault's tables show it, which is how Go prints it: map[a:1 b:2], [x y], <nil>. */
export function plainText(value: Json | undefined): string {
  if (value === undefined || value === null) return "<nil>";
  if (typeof value === "string") return value;
  if (isRawNumber(value)) return value.rawJSON;
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `[${value.map(plainText).join(" ")}]`;
  const object = value as JsonObject;
  const members = Object.keys(object).sort();
  return `map[${members.map((name) => `${name}:${plainText(object[name])}`).join(" ")}]`;
}

/** A list of quoted names, as for policies: ["default" "root"]. */
export function quotedList(names: readonly string[] | undefined): string {
  return `[${(names ?? []).map((name) => JSON.stringify(name)).join(" ")}]`;
}

/** Formats seconds as 768h, 1h30m, 45s or 0s. */
export function humanDuration(seconds: number): string {
  const whole = Math.trunc(Math.abs(seconds));
  const parts: [number, string][] = [
    [Math.trunc(whole / 3600), "h"],
    [Math.trunc(whole / 60) % 60, "m"],
    [whole % 60, "s"],
  ];
  const text = parts.map(([count, unit]) => (count === 0 ? "" : `${count}${unit}`)).join("");
  return text === "" ? "0s" : (seconds < 0 ? "-" : "") + text;
}

/** Names of fields whose numbers are seconds. */
const SECONDS_FIELDS = /^((.+_)?(period|ttl|duration)|lease_max|ttl_max)$/;

export function isInSeconds(name: string): boolean {
  return SECONDS_FIELDS.test(name);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is looked for
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/g;

/**
 * Shows control characters, carriage returns and marks that change the direction of text as `\u…` escapes, so
 * that a secret cannot control the terminal. Line ends and tabs stay.
 */
export function escapeControls(text: string): string {
  return text.replace(
    CONTROLS,
    (control) => `\\u${(control.codePointAt(0) ?? 0).toString(16).padStart(4, "0")}`,
  );
}
