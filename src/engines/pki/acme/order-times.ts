// When an order's certificate begins and ends: as clients ask, but for no longer than the directory gives.
import type { JsonValue } from "#lib/base/json/raw-json.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { longestLife } from "../certificates/validity.ts";
import type { PkiMount } from "../pki-mount.ts";
import type { Directory } from "./directory.ts";
import type { Order } from "./orders.ts";
import { AcmeProblem } from "./problem.ts";
import type { AcmeCall } from "./signed-request.ts";

/** The longest life of a certificate, in seconds. */
export function longestOrder({ limits }: PkiMount, { role, config }: Directory): number {
  return Math.min(longestLife(role, limits), config.max_ttl);
}

/** @throws AcmeProblem for other times than the directory gives (RFC 8555 §7.4) */
export function timesOf(
  { mount, directory }: AcmeCall,
  notBefore: JsonValue,
  notAfter: JsonValue,
): Pick<Order, "notBefore" | "notAfter"> {
  const nowMs = mount.wallMs();
  const { not_before_duration: backdate } = directory.role;
  const begin = timeOf("notBefore", notBefore);
  if (begin.ms !== undefined && begin.ms < nowMs - backdate * 1000)
    throw new AcmeProblem("malformed", `notBefore must not be earlier than ${backdate} s ago`);
  const longest = longestOrder(mount, directory);
  const end = timeOf("notAfter", notAfter);
  if (end.ms !== undefined && end.ms > nowMs + longest * 1000)
    throw new AcmeProblem(
      "malformed",
      `notAfter is too late: certificates of this directory are valid for at most ${longest} s`,
    );
  return { notBefore: begin.text, notAfter: end.text };
}

function timeOf(field: string, value: JsonValue): { readonly text: string; readonly ms: number | undefined } {
  if (value === "") return { text: value, ms: undefined };
  const ms = typeof value === "string" ? parseRfc3339(value) : undefined;
  if (typeof value === "string" && ms !== undefined) return { text: value, ms };
  throw new AcmeProblem("malformed", `${field} must be a time like 2030-12-31T23:59:59Z`);
}
