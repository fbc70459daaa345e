// A request that a control group holds has status 200, but has not run. Clients must not take that for a
// completed write or an empty secret.
import { AWAITS_APPROVAL } from "#lib/base/awaits-approval.ts";
import { type Envelope, readEnvelope } from "./envelope.ts";
import { objectOf } from "./json-text.ts";
import { ApiError, readJson } from "./response.ts";
import type { RequestLine } from "./transport.ts";

/** Its message has no token, since it may be logged. */
export class HeldRequestError extends ApiError {
  readonly #envelope: Envelope;

  constructor(request: RequestLine, envelope: Envelope) {
    const reason = `the request has not run: a control group must approve it (accessor ${envelope.wrapInfo?.accessor})`;
    super({ ...request, status: 200, errors: [reason], warnings: [], rawBody: undefined, data: undefined });
    this.#envelope = envelope;
  }

  /** With the wrapping token. */
  get envelope(): Envelope {
    return this.#envelope;
  }
}

export function heldRequestIn(body: Uint8Array, request: RequestLine): HeldRequestError | undefined {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  if (!bytes.includes(JSON.stringify(AWAITS_APPROVAL))) return undefined;
  // A secret may contain the same text.
  const envelope = readEnvelope(objectOf(readJson(body, request)));
  const isHeld = envelope.wrapInfo && envelope.warnings?.includes(AWAITS_APPROVAL);
  return isHeld ? new HeldRequestError(request, envelope) : undefined;
}
