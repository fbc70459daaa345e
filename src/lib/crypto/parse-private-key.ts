// Node leaves an OpenSSL error on the thread after some operations on invalid public keys, such as describing
// an oversized DSA key. `createPrivateKey` then throws that error for a valid key of an unrelated request.
import { createPrivateKey, getFips, type KeyObject } from "node:crypto";

/** Use it instead of `createPrivateKey`. @throws TypeError or OpenSSL's error */
export function parsePrivateKey(source: Parameters<typeof createPrivateKey>[0]): KeyObject {
  // Node has no function that only clears OpenSSL's errors. This cheap one clears them as a side effect.
  getFips();
  return createPrivateKey(source);
}
