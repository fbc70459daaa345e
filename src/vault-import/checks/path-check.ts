import type { Rule } from "#core/policies/document/rule.ts";
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";

export interface ImportedNamespace {
  readonly part: ImportPart;
  /** `undefined`: the root namespace. */
  readonly namespace?: NamespaceRecord;
  readonly copied: readonly CopiedMount[];
}

/** A path that may mean something else in this cluster than on the old server. */
export interface PathCheck {
  /** From the root namespace. */
  readonly path: string;
  /** Otherwise only the policies that changed since the last import are checked. */
  readonly isNew: boolean;
  /** @param start length of the path of the policy's namespace @returns why the import stops, if it does */
  readonly faultOf: (rules: readonly Rule[], start: number) => string | undefined;
}
