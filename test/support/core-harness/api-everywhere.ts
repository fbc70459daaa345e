// An outside whose servers answer JSON as a test says, for tests of what an engine does and not of the server.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "./connect-only-to.ts";

export interface ApiQuestion {
  readonly method: string;
  readonly path: string;
  /** Parsed; `undefined` when there is none. */
  readonly body: unknown;
}

/** @param answer `undefined`: 404 */
export function apiEverywhere(respond: (question: ApiQuestion) => object | undefined): Egress {
  return {
    ...connectOnlyTo([]),
    async exchange({ method, url, body }) {
      const { pathname, search } = new URL(url);
      const json = respond({ method, path: pathname + search, body: body && JSON.parse(utf8Text(body)) });
      return { status: json ? 200 : 404, headers: {}, bytes: utf8(JSON.stringify(json ?? {})) };
    },
  };
}
