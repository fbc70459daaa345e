// A turn moves the core's clock by a millisecond, and thousands of turns fit into the time that a real server needs for its response, or another
// thread for a new key: the time limits of a core would be over too soon. So a turn takes a real millisecond meanwhile.
import { setImmediate, setTimeout } from "node:timers/promises";

let questions = 0;

/** @param ask asks a real server or another thread */
export async function inRealTime<T>(ask: () => Promise<T>): Promise<T> {
  questions++;
  try {
    return await ask();
  } finally {
    questions--;
  }
}

export function nextTurn(): Promise<void> {
  return questions > 0 ? setTimeout(1) : setImmediate();
}
