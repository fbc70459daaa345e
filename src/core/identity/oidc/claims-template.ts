// Additional claims of identity tokens: JSON with expressions such as `{{identity.entity.groups.names}}`,
// each of which stands for a whole JSON value.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Alias, type Entity, newEntity } from "../entity.ts";
import type { Group } from "../group.ts";
import type { Metadata } from "../metadata.ts";

export interface ClaimsSubject {
  readonly entity: Entity;
  /** Includes inherited groups. */
  readonly groups: readonly Group[];
  readonly nowMs: number;
}

type Value = string | number | readonly string[] | Metadata;
export type Claims = Readonly<Record<string, unknown>>;

/** Claims that the server sets. */
const RESERVED = ["iat", "aud", "exp", "iss", "sub", "namespace", "nonce", "auth_time", "at_hash", "c_hash"];
/** It also matches an unclosed expression, which would otherwise be scanned again from each `{{`. */
const EXPRESSION = /\{\{(.*?)(\}\}|$)/gs;
const MAX_CLAIMS_MIB = 1;

/** How many characters the templates of one token may still produce. */
export interface ClaimsBudget {
  left: number;
}

export function claimsBudget(): ClaimsBudget {
  return { left: MAX_CLAIMS_MIB * 1024 * 1024 };
}

function spend(budget: ClaimsBudget, length: number): void {
  budget.left -= length;
  if (budget.left < 0)
    throwInvalid(`template: the rendered claims exceed the limit of ${MAX_CLAIMS_MIB} MiB`);
}

/** The text of a template, which may be sent as base64. @throws VaultError invalid_request */
export function readTemplate(sent: string): string {
  const template = fromBase64(sent);
  if (template === "") return "";
  const claims = renderClaims(template, nobody());
  for (const name of RESERVED) {
    if (!Object.hasOwn(claims, name)) continue;
    throwInvalid(
      `top level key ${JSON.stringify(name)} not allowed. Restricted keys: ${RESERVED.join(", ")}`,
    );
  }
  return template;
}

/** An empty subject, to check a template and to list its claims. */
export function nobody(): ClaimsSubject {
  return { entity: newEntity(0), groups: [], nowMs: 0 };
}

function fromBase64(sent: string): string {
  const bytes = decodeBase64(sent);
  try {
    return bytes ? utf8Text(bytes) : sent;
  } catch {
    return sent;
  }
}

/** @throws VaultError invalid_request for an unknown expression, or if the result is not a JSON object */
export function renderClaims(template: string, subject: ClaimsSubject, budget = claimsBudget()): Claims {
  if (template === "") return {};
  spend(budget, template.length);
  const text = template.replace(EXPRESSION, (whole, written: string, closing: string) => {
    if (closing === "") return whole;
    const expression = written.trim();
    const value = expressionValue(expression, subject);
    if (value === undefined)
      throwInvalid(`error parsing template: unknown expression ${JSON.stringify(expression)}`);
    const json = JSON.stringify(value);
    spend(budget, json.length);
    return json;
  });
  const claims = parsed(text);
  if (typeof claims === "object" && claims !== null && !Array.isArray(claims)) return claims as Claims;
  throwInvalid("error parsing template JSON: it is not an object");
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throwInvalid("error parsing template JSON: put no quotes around {{expressions}}");
  }
}

function expressionValue(expression: string, { entity, groups, nowMs }: ClaimsSubject): Value | undefined {
  if (expression === "identity.entity.groups.ids") return groups.map(({ id }) => id);
  if (expression === "identity.entity.groups.names") return groups.map(({ name }) => name);
  const [head, field = "", ...rest] = expression.split(".");
  if (head === "time") return field === "now" ? timeAt(nowMs, rest) : undefined;
  if (head !== "identity" || field !== "entity") return undefined;
  if (rest[0] !== "aliases") return memberOf(entity, rest);
  const [, accessor, ...asked] = rest;
  const alias = entity.aliases.find(({ mountAccessor }) => mountAccessor === accessor);
  return memberOf(alias ?? NO_ALIAS, asked);
}

const NO_ALIAS = { id: "", name: "", metadata: null, customMetadata: null };

/** Missing metadata gives an empty value. */
function memberOf(
  about: Pick<Entity, "id" | "name" | "metadata"> & Partial<Pick<Alias, "customMetadata">>,
  [member, ...key]: readonly string[],
): Value | undefined {
  if (key.length === 0 && (member === "id" || member === "name")) return about[member];
  const isCustom = member === "custom_metadata" && about.customMetadata !== undefined;
  if (member !== "metadata" && !isCustom) return undefined;
  const metadata = (isCustom ? about.customMetadata : about.metadata) ?? {};
  return key.length === 0 ? metadata : (metadata[key.join(".")] ?? "");
}

/** `time.now`, `time.now.plus.1h`, `time.now.minus.1h`: seconds since 1970. */
function timeAt(nowMs: number, [direction, ...written]: readonly string[]): number | undefined {
  const now = Math.floor(nowMs / 1000);
  if (direction === undefined) return now;
  const seconds = parseDurationSeconds(written.join("."));
  if (typeof seconds !== "number") return undefined;
  if (direction === "plus") return now + seconds;
  return direction === "minus" ? now - seconds : undefined;
}
