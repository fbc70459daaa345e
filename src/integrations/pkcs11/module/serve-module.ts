// The child process that loads a PKCS#11 module, so that a library that hangs or crashes fails only one call.

import { PLATFORM } from "#lib/process/platform.ts";
import { type RequestMessage, type ResponseMessage, TokenError } from "../token-work.ts";
import { type Cryptoki, loadCryptoki } from "./cryptoki.ts";
import { operationsOf } from "./token-operations.ts";
import { isLost, RejectedPinError, TokenSessions } from "./token-sessions.ts";

/** Serves the parent process, and exits with it. @param load replaces the library in tests */
export function serveModule(load: () => Promise<Cryptoki>): void {
  const library = load();
  library.catch(() => {});
  let loading: Promise<TokenSessions> | undefined;
  process.on("message", async (question: RequestMessage) => {
    loading ??= library.then((cryptoki) => new TokenSessions(cryptoki, question.suspectPins));
    const response = await respondTo(loading, question);
    question.access.pin.fill(0);
    process.send?.(response);
  });
  process.on("disconnect", async () => {
    await loading?.then((sessions) => sessions.close()).catch(() => {});
    process.exit();
  });
}

async function respondTo(
  loading: Promise<TokenSessions>,
  question: RequestMessage,
): Promise<ResponseMessage> {
  const { id, access, rejectedPins, pinRound, operation, argument } = question;
  let sessions: TokenSessions | undefined;
  try {
    sessions = await loading;
    sessions.enterPinRound(pinRound);
    const value = sessions.run(access, rejectedPins, (token) => {
      const run = operationsOf(token)[operation] as (given: typeof argument) => unknown;
      return run(argument);
    });
    return { id, value, suspectPins: sessions.suspectPins };
  } catch (error) {
    const { message } = error as Error;
    const suspectPins = sessions?.suspectPins ?? question.suspectPins;
    if (error instanceof TokenError) {
      const rejectedPin = error instanceof RejectedPinError ? error.pinName : undefined;
      return { id, failure: error.failure, message, rejectedPin, suspectPins };
    }
    return { id, failure: sessions && !isLost(error) ? "refused" : "away", message, suspectPins };
  }
}

/** Linux kills this process when the server is killed, even while the library hangs. */
async function endWithParent(): Promise<void> {
  if (!PLATFORM.hasParentDeathSignal) return;
  const { dlopen } = await import("node:ffi");
  const { functions } = dlopen(null, { prctl: { arguments: ["int32", "uint64"], return: "int32" } });
  functions.prctl(PR_SET_PDEATHSIG, SIGKILL);
}

const PR_SET_PDEATHSIG = 1;
const SIGKILL = 9n;

export function serveLibrary(path: string): void {
  serveModule(async () => {
    await endWithParent();
    return loadCryptoki(path);
  });
}
