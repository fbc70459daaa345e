// Reads a cloud's instance metadata service, in a session if the cloud supports them.
import { utf8Text } from "#lib/base/bytes.ts";
import { isJsonObject, parseJson } from "#lib/client/json-text.ts";
import {
  EgressError,
  type EgressExchange,
  type EgressExchangeRequest,
  type EgressExchangeResponse,
} from "#sdk/logical/egress.ts";
import { ServiceRejection } from "./service-call.ts";

/** These services are local, but fetch their tokens remotely. One that is absent accepts no connection. */
export const IDENTITY_SERVICE = { isNearby: true, connectTimeoutMs: 1000, timeoutMs: 20_000 } as const;

export interface MetadataSession {
  /** The session token header. Its TTL header has the suffix `-ttl-seconds`. */
  readonly header: string;
  /** URL with the path that all others begin with. */
  readonly base: string;
}

export type ReadMetadata = (path: string) => Promise<string | undefined>;

/** @returns a function that reads a path, or returns `undefined`. @throws EgressError, ServiceRejection */
export async function openMetadata(
  egress: EgressExchange,
  { header, base }: MetadataSession,
): Promise<ReadMetadata> {
  const asked = egress.exchange({
    method: "PUT",
    url: `${base}/api/token`,
    isNearby: true,
    headers: { [`${header}-ttl-seconds`]: "300" },
  });
  // The response may not reach a container, because of its default hop limit.
  const session = await asked.catch((error: unknown) => {
    if (error instanceof EgressError && error.failure === "timed out") return undefined;
    throw error;
  });
  // Machines that do not require sessions may not support them.
  const headers = session?.status === 200 ? { [header]: utf8Text(session.bytes).trim() } : {};
  return (path) => fetchLocal(egress, { method: "GET", url: `${base}/${path}`, headers });
}

/** `undefined`: there is nothing at this address. @throws EgressError, ServiceRejection */
export async function fetchLocal(
  egress: EgressExchange,
  request: EgressExchangeRequest,
): Promise<string | undefined> {
  const response = await egress.exchange({ ...request, isNearby: true });
  if (response.status === 404) return undefined;
  if (response.status === 200) return utf8Text(response.bytes);
  throw localRejection(request.url, response);
}

/** These services explain an error in plain text or JSON. An HTML page only repeats the status. */
export function localRejection(url: string, { status, bytes }: EgressExchangeResponse): ServiceRejection {
  const text = new TextDecoder().decode(bytes).trim();
  const said = text.startsWith("<") ? "" : text;
  return new ServiceRejection(`the service at ${new URL(url).host}`, { status, code: "", said });
}

/** Returns an empty object for anything but a JSON object. */
export function jsonObjectOf(text: string | undefined): Record<string, unknown> {
  try {
    const value = parseJson(text ?? "");
    return isJsonObject(value) ? value : {};
  } catch {
    return {};
  }
}

/**
 * Parses and wipes a service's JSON response, which may be empty.
 * @throws EgressError for anything else, such as a proxy's page: it says nothing about what the service did
 */
export function responseObject(service: string, bytes: Uint8Array): Record<string, unknown> {
  if (bytes.length === 0) return {};
  try {
    const value = parseJson(utf8Text(bytes));
    if (isJsonObject(value)) return value;
  } catch {
    // Rejected below.
  } finally {
    bytes.fill(0);
  }
  throw new EgressError("unusable answer", `${service} did not return JSON: check for a proxy in between`);
}
