// Entry point of a key thread: generates RSA keys, checks bcrypt hashes and searches audit logs, one at a
// time. It has a low priority, so it mostly uses idle CPU time.
import { getPriority, setPriority } from "node:os";
import { parentPort } from "node:worker_threads";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
import { generateRsaSync } from "#lib/crypto/rsa-generation.ts";
import { PLATFORM } from "#lib/process/platform.ts";
import type { KeyThreadWork } from "../request/key-threads.ts";

/** Under load it still gets a third of a request thread's CPU time, so that clients do not starve. */
const NICENESS = 5;
const MIN_PRIORITY = 19;

rejectCodeFromStrings();
if (PLATFORM.hasThreadPriorities) setPriority(Math.min(getPriority() + NICENESS, MIN_PRIORITY));
parentPort?.on("message", async (work: KeyThreadWork) => {
  parentPort?.postMessage(await resultOf(work));
});

async function resultOf(work: KeyThreadWork): Promise<unknown> {
  if ("bits" in work) return generateRsaSync(work.bits);
  if ("password" in work) return isRight(work);
  const { searchLog } = await import("#core/activity/search-log.ts");
  return searchLog(work.log, () => performance.now());
}

async function isRight({ password, bcryptHash }: Extract<KeyThreadWork, { password: unknown }>) {
  const { isBcryptPassword } = await import("#lib/crypto/bcrypt.ts");
  const isSame = isBcryptPassword(password, bcryptHash);
  password.fill(0);
  return isSame;
}
