// The policies on their own: a store in memory, and requests that go to its declared paths as the pipeline
// would send them, decision about the path itself left out.

import type { Acl } from "#core/model/acl.ts";
import type { Target } from "#core/model/dispatcher.ts";
import type { PolicySubject } from "#core/model/policy-subject.ts";
import { readFields } from "#core/model/read-fields.ts";
import type { Route } from "#core/model/route.ts";
import type { SystemWriteCall } from "#core/model/system-path.ts";
import type { TokenLookup } from "#core/policies/paths/capability-paths.ts";
import { holderPaths, type KnownSubject, type SubjectSource } from "#core/policies/paths/holder-paths.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import { Policies } from "#core/policies/policies.ts";
import { writeDefaultPolicy, writePolicy } from "#core/policies/policy-store.ts";
import { PathMatcher } from "#core/router/match-path.ts";
import { StateCache } from "#core/state/state-cache.ts";
import { Transaction } from "#core/state/transaction.ts";
import { assert } from "#lib/base/assert.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { LogFields, Logger } from "#lib/base/logger.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { DeclaredOperation } from "#sdk/logical/operation.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { CHANGE_RING_BYTES, ChangeRingReader, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { may } from "./acl-of.ts";
import { PlainStore, plainBarrier } from "./plain-store.ts";

/** 2026-01-02T03:04:05Z */
const START_MS = Date.UTC(2026, 0, 2, 3, 4, 5);

export interface Received {
  response: Response | undefined;
  warnings: readonly string[];
}

export interface Asked {
  body?: Record<string, unknown>;
  /** Policies of the caller; root's unless said otherwise. */
  as?: readonly string[];
  query?: Record<string, string>;
}

interface PutOptions {
  namespace?: string;
  expiresAtMs?: number;
}

export class PolicyHarness {
  readonly store: PlainStore;
  readonly cache: StateCache;
  readonly policies: Policies;
  readonly logged: string[] = [];
  /** Tokens by id, and by accessor. */
  readonly tokens = new Map<string, readonly string[] | PolicySubject>();
  /** What the access reports search. An entity's ID is its name. */
  readonly subjects: KnownSubject[] = [];
  nowMs = START_MS;
  isSealed = false;
  readonly #barrier = plainBarrier(() => this.isSealed);
  readonly #matcher: PathMatcher<unknown>;

  constructor() {
    const ring = new SharedArrayBuffer(CHANGE_RING_BYTES);
    this.store = new PlainStore(new ChangeRingWriter(ring));
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    const { store } = this;
    const barrier = this.#barrier;
    this.cache = new StateCache({ store, barrier, ring: new ChangeRingReader(ring), status });
    const logTimeMs = (): number => this.nowMs;
    this.policies = new Policies({ cache: this.cache, store, barrier, logger: this.#logger(), logTimeMs });
    this.#matcher = new PathMatcher([
      ...policyPaths(this.policies, { tokens: this.#lookup(), routeOf }),
      ...holderPaths(this.policies, sourceOf(this.subjects), routeOf),
    ]);
    const transaction = this.transaction();
    writeDefaultPolicy(transaction, ROOT_NAMESPACE);
    this.commit(transaction);
  }

  transaction(): Transaction {
    return new Transaction({ store: this.store, barrier: this.#barrier, nowMs: this.nowMs });
  }

  /** @returns the key of a broken condition */
  commit(transaction: Transaction): string | undefined {
    return this.store.commit(transaction.proposal({ origin: 1, sequence: 1, sentAtMs: this.nowMs }));
  }

  /** Stores a policy without asking anybody. */
  put(name: string, text: string, { namespace = ROOT_NAMESPACE, ...more }: PutOptions = {}): void {
    const transaction = this.transaction();
    const rest = { version: 1, casRequired: false, modifiedAtMs: this.nowMs };
    writePolicy(transaction, namespace, { name, text, ...rest, ...more });
    this.commit(transaction);
  }

  aclFor(...names: string[]): Acl {
    this.cache.refresh();
    return this.policies.aclFor(ROOT_NAMESPACE, names);
  }

  /** @param path below `sys/`. @throws VaultError */
  async ask(operation: DeclaredOperation, path: string, asked: Asked = {}): Promise<Received> {
    this.cache.refresh();
    const asListed = operation === "list" && !path.endsWith("/") ? `${path}/` : path;
    const match = this.#matcher.match(asListed);
    const declared = match?.path.operations[operation];
    if (!match || !declared) throw new Error(`${operation} ${path} is not declared`);
    const parameters = parametersOf(asked);
    const { values, warnings } = readFields({
      fields: match.path.fields,
      parameters,
      captured: match.captured,
    });
    const transaction = this.transaction();
    const request: Partial<Request> = {
      operation,
      path: `sys/${asListed}`,
      namespace: ROOT_NAMESPACE,
      parameters,
    };
    const acl = this.policies.aclFor(ROOT_NAMESPACE, asked.as ?? ["root"]);
    const call = {
      request,
      fields: values,
      transaction,
      acl,
      requests: {
        check: (target: Target) =>
          may(acl, target.operation, (target.namespace?.namespacePath ?? "") + target.path),
      },
      nowMs: this.nowMs,
      emitEvent: () => {},
    } as unknown as SystemWriteCall;
    assert(!declared.isExternal, "no path of policies reaches another server");
    const response = await (declared.writes ? declared.run(undefined, call) : declared.run(undefined, call));
    if (transaction.hasWrites && this.commit(transaction) !== undefined) throw new Error("conflict");
    return { response, warnings: [...warnings, ...(response?.warnings ?? [])] };
  }

  #lookup(): TokenLookup {
    return {
      byId: (token) => holder(this.tokens.get(new TextDecoder().decode(token.reveal()))),
      byAccessor: async (_namespace, accessor) => holder(this.tokens.get(accessor)),
      // Named like the token whose policies it has.
      ofEntity: (_place, entityId, own) => {
        const found = holder([...own, ...(holder(this.tokens.get(entityId))?.policies ?? [])]);
        return found && { ...found, entityId };
      },
    };
  }

  #logger(): Logger {
    const write = (message: string, fields?: LogFields): void => {
      this.logged.push(`${message} ${JSON.stringify(fields ?? {})}`);
    };
    const logger: Logger = {
      trace: write,
      debug: write,
      info: write,
      warn: write,
      error: write,
      named: () => logger,
    };
    return logger;
  }
}

function holder(token: readonly string[] | PolicySubject | undefined): PolicySubject | undefined {
  return !token || "policies" in token ? token : { namespace: ROOT_NAMESPACE, policies: token };
}

function sourceOf(subjects: readonly KnownSubject[]): SubjectSource {
  return {
    async *all({ namespace }) {
      yield* subjects.filter((one) => one.holder.namespace === namespace);
    },
    entity: async (_scope, id) => subjects.find(({ name }) => name === id),
  };
}

/** The only mount is `users/`, which stores names in lowercase. */
function routeOf(_request: Request, path: string): Route | undefined {
  const relative = /^users\/(.*[A-Z].*)/.exec(path)?.[1];
  if (relative === undefined) return undefined;
  return { relative, match: { path: {}, normalizedPath: relative.toLowerCase() } } as Route;
}

function parametersOf({ body = {}, query = {} }: Asked): Map<string, Parameter> {
  const parameters = new Map<string, Parameter>(Object.entries(query));
  for (const [name, value] of Object.entries(body)) {
    parameters.set(name, new RawJson(utf8(JSON.stringify(value))));
  }
  return parameters;
}
