// Headers between a client and an engine: those that the mount's settings allow, and never the token.
import type { Request, RequestHeaders } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { MountConfig } from "../state/mount-entry.ts";

const NO_HEADERS: RequestHeaders = { get: () => undefined, names: () => [] };

export function requestForEngine(
  request: Request,
  { passthroughRequestHeaders }: MountConfig,
  ofPath: readonly string[] = [],
): Request {
  const names = ofPath.length === 0 ? passthroughRequestHeaders : [...passthroughRequestHeaders, ...ofPath];
  const headers = names.length === 0 ? NO_HEADERS : pass(request, names);
  return { ...request, token: undefined, headers };
}

function pass({ headers }: Request, names: readonly string[]): RequestHeaders {
  const passed = new Set(names.map((name) => name.toLowerCase()));
  return {
    get: (name) => (passed.has(name) ? headers.get(name) : undefined),
    names: () => headers.names().filter((name) => passed.has(name)),
  };
}

/** The engine's response without the headers that the mount's settings do not allow. */
export function responseOfEngine(
  response: Response | undefined,
  config: MountConfig,
  ofPath: readonly string[] = [],
): Response | undefined {
  if (!response?.headers) return response;
  const allowed = new Set([...config.allowedResponseHeaders, ...ofPath].map((name) => name.toLowerCase()));
  const headers = Object.entries(response.headers).filter(([name]) => allowed.has(name.toLowerCase()));
  return { ...response, headers: Object.fromEntries(headers) };
}
