// initialize "name" { request "name" { … } }: the requests with which a new cluster configures itself.
import type { HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { rejected, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import type { StorageOptions } from "../storage.ts";
import { type DeclaredValue, toDeclaredValue } from "./declared-value.ts";

export interface DeclaredRequest {
  /** `<initialize block>.<request block>` */
  readonly name: string;
  readonly operation: DeclaredValue;
  readonly path: DeclaredValue;
  /** `undefined`: the root token. */
  readonly token: DeclaredValue | undefined;
  readonly data: DeclaredValue | undefined;
  readonly allowFailure: DeclaredValue | undefined;
}

export interface RecoveryOptions {
  /** One per recovery key. */
  readonly pgpKeyFiles: readonly string[];
  readonly threshold: number;
  readonly unseals: boolean;
}

export interface SelfInitOptions {
  readonly requests: readonly DeclaredRequest[];
  /** Development mode initializes the cluster, and only the requests remain. */
  readonly isDev?: true;
  /** `undefined`: no recovery keys. */
  readonly recovery: RecoveryOptions | undefined;
}

export const REQUEST_OPERATIONS = ["create", "update", "patch", "read", "list", "scan", "delete"] as const;

/** An empty condition is not true, so ignoring it would run requests that were meant to be skipped. */
const NO_CONDITIONS = rejected("conditions are not supported; remove the block instead", {
  rejectsEmpty: true,
});

export const INITIALIZE = {
  title: 'initialize "name"',
  description: "Requests that a new cluster runs once to configure itself. Repeatable.",
  keys: { request: used("Block: one API request. Repeatable; run in order."), when: NO_CONDITIONS },
} satisfies StanzaShape;

export const INITIALIZE_REQUEST = {
  title: 'initialize "name" { request "name" }',
  description: "One API request. Each value can come from an `eval_source`.",
  keys: {
    operation: used(`One of ${REQUEST_OPERATIONS.join(", ")}.`),
    path: used("API path without /v1/. May start with a namespace."),
    data: used("Request parameters.", { secret: true }),
    token: used('Token to use instead of the root token; "" for none.', { secret: true }),
    allow_failure: used("Continue if the request is rejected.", { defaultValue: "false" }),
    when: NO_CONDITIONS,
    headers: rejected("headers are not supported; put a namespace in the path"),
  },
} satisfies StanzaShape;

export const INITIALIZE_RECOVERY = {
  title: "initialize_recovery",
  description: "Recovery keys that self-initialization creates. Without this block there are none.",
  keys: {
    pgp_keys: used("Paths of public PGP keys. One recovery key is encrypted to each."),
    threshold: used("Number of recovery keys required for an operation."),
    unseals: used("Allow the recovery keys to unseal if the seal is lost.", { defaultValue: "false" }),
  },
} satisfies StanzaShape;

type Root = Stanza<"initialize" | "initialize_recovery">;

const NAME = /^[A-Za-z_][\w-]{0,63}$/;
const MAX_SHARES = 255;

/**
 * @param node its settings, where they are valid @returns `undefined`: an operator initializes the cluster
 */
export function readSelfInit(
  root: Root,
  node: {
    readonly storage: StorageOptions | undefined;
    readonly sealType: string | undefined;
    readonly isDev: boolean;
  },
): SelfInitOptions | undefined {
  const blocks = root.blocks("initialize", 1);
  const recovery = readRecovery(root);
  if (blocks.length === 0) {
    if (recovery) root.error("initialize_recovery", "requires an initialize block");
    return undefined;
  }
  if (node.isDev && recovery) root.warn("initialize_recovery", "is ignored with -dev");
  if (node.sealType === "shamir" && !node.isDev)
    root.error("initialize", "requires auto-unseal: add a seal block");
  if (node.storage?.cluster?.retryJoin.some(({ leader }) => !("apiAddr" in leader))) {
    root.error(
      "initialize",
      "cannot be combined with auto_join, which does not find stopped nodes: list each node in leader_api_addr",
    );
  }
  const earlier = new Set<string>();
  const requests = uniquelyNamed(root, "initialize", blocks).flatMap(([name, block]) =>
    root.child(INITIALIZE, { block, name: `initialize.${name}`, field: `initialize.${name}` }, (stanza) => {
      rejectUnknownKeys(stanza);
      const inner = uniquelyNamed(stanza, "request", stanza.blocks("request", 1));
      if (inner.length === 0) stanza.error("request", "is required");
      return inner.map(([own, block]) => {
        const request = stanza.child(INITIALIZE_REQUEST, { block, name: own, field: own }, (found) =>
          readRequest(found, `${name}.${own}`, earlier),
        );
        earlier.add(request.name);
        return request;
      });
    }),
  );
  return { requests, recovery, ...(node.isDev && { isDev: true }) };
}

function uniquelyNamed<Key extends string>(
  parent: Stanza<Key>,
  key: Key,
  blocks: readonly HclBlock[],
): [string, HclBlock][] {
  const named = new Map<string, HclBlock>();
  const field = [parent.location.field, key].filter((part) => part !== "").join(".");
  for (const block of blocks) {
    const [name = ""] = block.labels;
    const reject = (reason: string): void => parent.context.problems.error(block.position, field, reason);
    if (!NAME.test(name))
      reject("requires a name of up to 64 letters, digits, _ and -, starting with a letter or _");
    else if (named.has(name)) reject(`has the name "${name}" twice`);
    else named.set(name, block);
  }
  return [...named];
}

/** Elsewhere these are warnings. Here, a misspelled `data` could not be corrected after the first start. */
function rejectUnknownKeys<Key extends string>(stanza: Stanza<Key>): void {
  const { shape, location, context } = stanza;
  for (const { keys } of location.object.items) {
    const [{ name, position }] = keys;
    if (Object.hasOwn(shape.keys, name)) continue;
    context.problems.error(position, location.field, `supports only ${usedKeysOf(shape).join(", ")}`);
  }
}

function usedKeysOf({ keys }: StanzaShape): string[] {
  return Object.entries(keys).flatMap(([name, { use }]) => (use === "used" ? name : []));
}

function readRequest(
  stanza: Stanza<keyof (typeof INITIALIZE_REQUEST)["keys"]>,
  name: string,
  earlier: ReadonlySet<string>,
): DeclaredRequest {
  rejectUnknownKeys(stanza);
  const read = (
    key: "operation" | "path" | "data" | "token" | "allow_failure",
  ): DeclaredValue | undefined => {
    if (stanza.location.object.items.some(({ keys }) => keys[0].name === key && keys.length > 1))
      stanza.error(key, "cannot have a label");
    if (stanza.location.object.items.filter(({ keys }) => keys[0].name === key).length > 1)
      stanza.error(key, "is given twice");
    // A setting is text, so that a reload can compare it.
    const text = stanza.value(key, (value) => JSON.stringify(toDeclaredValue(value, earlier)));
    return text === undefined ? undefined : JSON.parse(text);
  };
  const required = (key: "operation" | "path"): DeclaredValue => {
    if (!stanza.has(key)) stanza.error(key, "is required");
    return read(key) ?? { kind: "literal", value: null };
  };
  const operation = required("operation");
  const given = operation.kind === "literal" ? operation.value : null;
  if (given !== null && !REQUEST_OPERATIONS.some((known) => known === given))
    stanza.error("operation", `must be one of ${REQUEST_OPERATIONS.join(", ")}`);
  const path = required("path");
  return {
    name,
    operation,
    path,
    token: read("token"),
    data: read("data"),
    allowFailure: read("allow_failure"),
  };
}

function readRecovery(root: Root): RecoveryOptions | undefined {
  const block = root.block("initialize_recovery");
  if (!block) return undefined;
  const location = { block, name: "initialize_recovery", field: "initialize_recovery" };
  return root.child(INITIALIZE_RECOVERY, location, (stanza) => {
    rejectUnknownKeys(stanza);
    const pgpKeyFiles = stanza.words("pgp_keys") ?? [];
    const shares = pgpKeyFiles.length;
    if (shares === 0 || shares > MAX_SHARES) stanza.error("pgp_keys", `must list 1 to ${MAX_SHARES} files`);
    const threshold = stanza.integer("threshold", { min: shares > 1 ? 2 : 1, max: Math.max(shares, 1) });
    if (!stanza.has("threshold")) stanza.error("threshold", "is required");
    return { pgpKeyFiles, threshold: threshold ?? 0, unseals: stanza.flag("unseals") ?? false };
  });
}
