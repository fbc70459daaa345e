// The description of an engine for the engine contract.

import type { JsonObject } from "#apps/ui/api/json.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestMount } from "#test/core-harness/test-mount.ts";

export interface EngineSubject {
  /** In the names of the cases. */
  name: string;
  engine: AnyEngine;
  mount: TestMount;
  /** Right values by field, of the path and of the body alike. */
  samples: Readonly<Record<string, unknown>>;
  /** By path: further values without which other settings have no effect. */
  settings?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** By path: the write that makes a record for its form, where the samples make none. */
  forms?: Readonly<Record<string, { path?: string; body?: Readonly<Record<string, unknown>> }>>;
  /** Further `VARIANTS` (form-examples.ts), for values that name what `prepare` made. */
  variants?: readonly JsonObject[];
  /** Answers what the engine asks of other servers. Default: they are unreachable. */
  egress?: () => Egress;
  /** Makes what the samples name. */
  prepare(core: TestCore): Promise<void>;
}

export interface EngineCase {
  name: string;
  check(): Promise<void>;
}
