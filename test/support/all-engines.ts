// Every engine and auth method of the server, loaded.
import { ENGINES as LISTED } from "#apps/server/engines/engine-list.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";

export const ENGINES: readonly AnyEngine[] = LISTED.map(({ load }) => load());
