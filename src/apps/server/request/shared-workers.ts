// Workers that all request threads of the process share: slots for slow password hashes and private keys, and
// the main thread's count of failed logins.

import type { FailureCounters } from "#core/lockout/failure-counters.ts";
import type { AskToken } from "#core/managed-keys/managed-keys.ts";
import { KeyWorkQueue } from "#sdk/framework/key-work-queue.ts";
import { PasswordQueue } from "#sdk/framework/password-queue.ts";
import type { KeyWork, PasswordHasher } from "#sdk/logical/mount-context.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { KeyThreads } from "./key-threads.ts";

export interface SharedWorkers {
  passwords: PasswordHasher;
  keyWork: KeyWork;
  loginFailures: FailureCounters;
  askToken: AskToken;
}

export function sharedWorkers(
  main: Rpc<MainMethods>,
  keyThreads: KeyThreads,
  { memory }: RequestThreadData,
): SharedWorkers {
  const loginFailures: FailureCounters = {
    isLocked: (login) => main.call("isLoginLocked", login),
    failed: (login) => main.call("loginFailed", login),
    succeeded: (login) => main.call("loginSucceeded", login),
    unlock: (login) => main.call("unlockLogin", login),
    locked: () => main.call("lockedLogins"),
  };
  return {
    passwords: new PasswordQueue({
      slots: memory.passwordSlots,
      slowSlots: memory.slowPasswordSlots,
      isBcryptPassword: keyThreads.isBcryptPassword,
    }),
    keyWork: new KeyWorkQueue(memory.keyWorkSlots, {
      generateRsa: keyThreads.generate,
      isBusy: busyWatch(),
    }),
    loginFailures,
    askToken: (library, question) => main.call("askToken", { library, question }) as Promise<never>,
  };
}

/** Making certificates alone takes a tenth of a thread's time, with reads beside it more than half. */
const BUSY_SHARE = 0.3;
const LEAST_WINDOW_MS = 50;

/** Reports whether this thread was busy since the last call. */
function busyWatch(): () => boolean {
  let before = performance.eventLoopUtilization();
  let isBusy = false;
  return () => {
    const now = performance.eventLoopUtilization();
    const { active, idle, utilization } = performance.eventLoopUtilization(now, before);
    if (active + idle < LEAST_WINDOW_MS) return isBusy;
    before = now;
    isBusy = utilization > BUSY_SHARE;
    return isBusy;
  };
}
