// What the suite must be told about a mount: the data to put in it and valid values for its parameters.
// The routes themselves come from the server.
import type { HttpResponse } from "#test/http-client/http-response.ts";
import type { Api, Values } from "./api.ts";

export interface Stage {
  readonly api: Api;
  readonly namespace: string;
  /** With a trailing slash. */
  readonly mount: string;
  /** A canary to use as the name of the mount's records. */
  readonly name: string;
  /** Origin of the mock that stands in for external systems. */
  readonly external: string;
  readonly redisPort: number;
  /** A directory that the server may write to. */
  readonly directory: string;
  /** @param homes path prefixes whose routes are its direct source. Default: the mount */
  canary(kind: "name" | "value", homes?: readonly string[]): string;
  /** Registers a string that the server generated, such as an accessor, as a canary. */
  watch(text: string, homes: readonly string[]): void;
  /** A name that no other record has and that is no canary. */
  unique(prefix: string): string;
  /** Writes as root, relative to the mount. */
  write(path: string, body?: Values): Promise<HttpResponse>;
  read(path: string): Promise<HttpResponse>;
}

/** Values for the routes whose "METHOD template" matches. A list yields one request per element. */
export type Override = readonly [RegExp, Values | readonly Values[]];

export interface Fixture {
  /** By parameter name, for path and body alike. A path parameter without one gets `Stage.name`. */
  readonly samples?: Values;
  /** Later matches win. `$query`, `$body`, `$headers` and `$standIn` set those parts of the `Call`. */
  readonly overrides?: readonly Override[];
  /** A step that the coverage check takes before it calls a matching route. */
  readonly before?: readonly (readonly [RegExp, () => Promise<unknown>])[];
  /** Records to delete after the snapshot is saved, so that `recover` has something to restore. */
  readonly deleted?: readonly string[];
}

export type Prepare = (stage: Stage) => Promise<Fixture>;

/** For a mount that needs only a few records. Every body also serves as samples. */
export function records(
  build: (stage: Stage) => Readonly<Record<string, Values>>,
  more: Fixture = {},
): Prepare {
  return async (stage) => {
    const bodies = build(stage);
    for (const [path, body] of Object.entries(bodies)) await stage.write(path, body);
    return { ...more, samples: Object.assign({}, ...Object.values(bodies), more.samples) };
  };
}
