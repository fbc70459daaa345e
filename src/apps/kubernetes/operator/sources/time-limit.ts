// Ends what the templates and patterns of a resource compute when it takes too long: anybody with a namespace
// may write them, and all other resources wait meanwhile. Their own limits count steps, of which some take
// much longer than others.
import { createContext, Script } from "node:vm";
import { Rejection } from "../rejection.ts";

/** Usual templates take some milliseconds, also on a busy machine. */
const LIMIT_MS = 2000;

const place: { task?: () => void } = {};
const context = createContext(place);
const script = new Script("task()");

/** @param task can end anywhere, without `finally` blocks: it only computes. @throws Rejection after it */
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
