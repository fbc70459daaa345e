import { coffer } from "#proto/forwarding.js";
import { RelayedResponse } from "../outcome.ts";

const { Answer: Message } = coffer.forwarding.v1;
/** Field 4, length-delimited. */
const BODY_TAG = (4 << 3) | 2;

export interface ForwardedResponse {
  readonly response: RelayedResponse;
  /** The request is known to have had no effect. */
  readonly isNotExecuted: boolean;
}

export function encodeResponse({ response, isNotExecuted }: ForwardedResponse): Uint8Array {
  const { status, contentType, headers, body } = response;
  const head = Message.encode({
    status,
    contentType: contentType ?? "",
    headers: Object.entries(headers).map(([name, value]) => ({ name, value })),
    ...(body && { hasBody: true }),
    isNotExecuted,
  });
  if (!body) return head.finish();
  // The writer would copy a large body three times, and block the thread meanwhile.
  return Buffer.concat([head.uint32(BODY_TAG).uint32(body.length).finish(), body]);
}

/** `undefined`: the bytes are not a response. */
export function decodeResponse(bytes: Uint8Array): ForwardedResponse | undefined {
  const message = decoded(bytes);
  const status = message?.status ?? 0;
  if (message === undefined || status < 200 || status > 599) return undefined;
  const headers = (message.headers ?? []).map(({ name, value }) => [name ?? "", value ?? ""]);
  return {
    response: new RelayedResponse({
      status,
      contentType: message.contentType || undefined,
      headers: Object.fromEntries(headers),
      body: message.hasBody === true ? (message.body ?? new Uint8Array()) : undefined,
    }),
    isNotExecuted: message.isNotExecuted === true,
  };
}

function decoded(bytes: Uint8Array): coffer.forwarding.v1.IAnswer | undefined {
  try {
    return Message.decode(bytes);
  } catch {
    return undefined;
  }
}
