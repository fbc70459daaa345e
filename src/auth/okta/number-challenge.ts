// auth/<mount>/verify/:nonce: if Okta shows several numbers on the phone, the client gets the one to tap here
// while its login is pending. The number is stored, so any node can return it.
import { utf8 } from "#lib/base/bytes.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { removeExpired } from "#sdk/framework/remove-over.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { Okta } from "./config.ts";

interface Challenge {
  readonly answer: number;
  readonly endsAtMs: number;
}

const challengeRecord = jsonRecord<Challenge>("okta-challenge", 1);
const FOLDER = "verify/";
const LIFE_MS = 5 * 60_000;

const fields = { nonce: text("The nonce that the client has sent with its login.") };

export const verifyPath = definePath<Okta>()(fields, {
  pattern: "verify/:nonce",
  access: "none",
  summary: "Get the number to tap on the phone.",
  operations: {
    read: reads((_okta, { storage, nowMs, fields: { nonce = "" } }) => {
      const found = storage.read(challengeRecord, keyOf(nonce));
      return found && found.endsAtMs > nowMs ? { data: { correct_answer: found.answer } } : undefined;
    }),
  },
});

function keyOf(nonce: string): string {
  return FOLDER + sha256Text(utf8(nonce));
}

/** Commits separately, because the pending login has not written anything yet. */
export function publishNumber({ commitPart }: MountContext, nonce: string, answer: number): Promise<void> {
  return commitPart(({ storage, nowMs }) => {
    storage.write(challengeRecord, keyOf(nonce), { answer, endsAtMs: nowMs + LIFE_MS });
  });
}

/** @returns where to continue; `undefined`: done */
export function removeOldNumbers(
  storage: StorageView,
  after: string | undefined,
): Promise<string | undefined> {
  const step = { folder: FOLDER, record: challengeRecord, after };
  return removeExpired(storage, step, ({ endsAtMs }) => endsAtMs <= storage.nowMs);
}
