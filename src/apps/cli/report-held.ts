// Shows the wrapping token of a request that a control group holds. Without it, the request could never run.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { HeldRequestError } from "#lib/client/held-request.ts";
import type { Call } from "./call.ts";
import { CliError } from "./cli-error.ts";
import { printEnvelope } from "./output/print.ts";

/** As in Vault's client, these succeed with the token as their result. */
const PRINTS_RESPONSE = /^(read|write|list|patch|delete|kv (get|put|list|delete)|token create)$/;

export function heldRequestOf(error: unknown): HeldRequestError | undefined {
  const failure = error instanceof CliError ? error.cause : error;
  return failure instanceof HeldRequestError ? failure : undefined;
}

/** @param command without the program's name @returns the exit code @throws CliError */
export async function reportHeld(call: Call<FlagSet>, held: HeldRequestError, command: string): Promise<0> {
  const { method, url, envelope } = held;
  const { format, field = "wrapping_token" } = call;
  const isPrintable = format !== "raw" && format !== "pretty" && field.startsWith("wrapping_");
  if (isPrintable) await printEnvelope(call, envelope);
  if (isPrintable && PRINTS_RESPONSE.test(command)) return 0;
  const { token, accessor } = envelope.wrapInfo ?? {};
  const wrapping = isPrintable ? "" : `\nWrapping token: ${token}\nAccessor: ${accessor}`;
  throw new CliError(`${method} ${url} awaits the approval of a control group${wrapping}`, 2);
}
