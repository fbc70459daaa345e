import { utf8Text } from "#lib/base/bytes.ts";

/** Parses a small file. A damaged one has no members, so that the caller can name it in its own error. */
export function jsonMembers(content: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(utf8Text(content)));
  } catch {
    return {};
  }
}
