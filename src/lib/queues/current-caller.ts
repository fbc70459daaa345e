// Tells the queues behind a handler whose work they hold, so that no engine has to pass its request along.
import { AsyncLocalStorage } from "node:async_hooks";
import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";

export interface Caller {
  /** The accessor of the mount that the request addresses. */
  readonly mount: string;
  /** How much longer the client waits; 0 once it has left. Undefined: the work has no client. */
  remainingMs: (() => number) | undefined;
  /** Throws if the client has lost its permission. Absent: the work has no client. */
  authority?: { authorizeAfterWait(): void } | undefined;
}

const NOBODY: Caller = { mount: "", remainingMs: undefined };
const callers = new AsyncLocalStorage<Caller>();

export function currentCaller(): Readonly<Caller> {
  return callers.getStore() ?? NOBODY;
}

/** Work that outlives `handle`, such as a background job, no longer depends on the client. */
export function runForCaller<T>(caller: Caller, handle: () => MaybePromise<T>): MaybePromise<T> {
  const detach = (): void => {
    caller.remainingMs = undefined;
    caller.authority = undefined;
  };
  let result: MaybePromise<T> | undefined;
  try {
    result = callers.run(caller, handle);
    return result;
  } finally {
    if (isPromise(result)) result.then(detach, detach);
    else detach();
  }
}

/** For a callback that runs in the context of another request. */
export function resumeCaller<T>(caller: Caller, work: () => T): T {
  return callers.run(caller, work);
}
