// One request, sent once. Afterwards its client knows the answer, or that nothing was done, or nothing at all.

import type { HttpCall, HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";

/** The status of a write that no disk has room for. */
export const DISK_FULL = 423;

export type Outcome = "answered" | "not executed" | "unknown" | "unexpected";

export interface Told {
  readonly outcome: Outcome;
  /** 0: none came. */
  readonly status: number;
  /** When answered. */
  readonly response?: HttpResponse;
  /** The reason of a failure. */
  readonly reason: string;
}

/** Refusals that are answers too: a check-and-set that does not match, no such key, a token that is no more. */
const RESPONSES: ReadonlySet<number> = new Set([200, 204, 400, 403, 404]);
/** Nothing was done: no leader, another node is meant, or no room on the disks of most nodes. */
const REJECTIONS: ReadonlySet<number> = new Set([503, 307, DISK_FULL]);
/** No node leads, and this one knows of none that will. */
const NO_LEADER = "active cluster node not found";

export async function responseOf(client: HttpClient, call: HttpCall): Promise<Told> {
  try {
    return evaluate(await client.send(call));
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    const outcome = code === "ECONNREFUSED" ? "not executed" : "unknown";
    return { outcome, status: 0, reason: `${code} ${message}` };
  }
}

function evaluate(response: HttpResponse): Told {
  const { status } = response;
  if (RESPONSES.has(status)) return { outcome: "answered", status, response, reason: "" };
  const reason = response.text.slice(0, 300);
  const isRejected = REJECTIONS.has(status) || (status === 500 && reason.includes(NO_LEADER));
  if (isRejected) return { outcome: "not executed", status, reason };
  return { outcome: status === 409 ? "unknown" : "unexpected", status, reason };
}
