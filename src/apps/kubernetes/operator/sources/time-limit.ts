// Limits the time that a resource's templates and patterns may take: any namespace's users may write them,
// and all other resources wait meanwhile. Their own limits count steps, whose cost varies widely.
import { createContext, Script } from "node:vm";
import { Rejection } from "../rejection.ts";

/** Usual templates take some milliseconds, also on a busy machine. */
const LIMIT_MS = 2000;

const place: { task?: () => void } = {};
const context = createContext(place);
const script = new Script("task()");

/** @param task must be pure: it can be aborted anywhere, skipping `finally`. @throws Rejection on timeout */
export function withinTimeLimit<T>(task: () => T, limitMs = LIMIT_MS): T {
  let result: { readonly value: T } | undefined;
  place.task = () => {
    result = { value: task() };
  };
  try {
    script.runInContext(context, { timeout: limitMs, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  } finally {
    delete place.task;
  }
  if (result) return result.value;
  throw new Rejection("TransformationError", `the templates take longer than ${limitMs} ms`);
}
