// Shows the wrapping token of a request that a control group holds. Without it, the request could never run.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { HeldRequestError } from "#lib/client/held-request.ts";
import type { Call } from "./call.ts";
import { CliError } from "./cli-error.ts";
import { printEnvelope } from "./output/print.ts";
import { escapeControls } from "./output/text.ts";

/** As in Vault's client, these succeed with the token as their result. */
const PRINTS_RESPONSE = /^(read|write|list|patch|delete|kv (get|put|list|delete)|token create)$/;

export function heldRequestOf(error: unknown): HeldRequestError | undefined {
  const failure = error instanceof CliError ? error.cause : error;
  return failure instanceof HeldRequestError ? failure : undefined;
}

/** @param command without the program's name @returns the exit code @throws CliError */
export async function reportHeld(call: Call<FlagSet>, held: HeldRequestError, command: string): Promise<0> {
  call.held.delete(held);
  const { format, field = "wrapping_token" } = call;
  const isPrintable = format !== "raw" && format !== "pretty" && field.startsWith("wrapping_");
  if (isPrintable) await printEnvelope(call, held.envelope);
  if (isPrintable && PRINTS_RESPONSE.test(command)) return 0;
  throw new CliError(describe(held, !isPrintable), 2);
}

/** For commands that continue after a failed request, or send several at once. */
export function warnOfHeld(call: Call<FlagSet>): void {
  for (const held of call.held) call.warn(escapeControls(describe(held, true)));
}

function describe({ method, url, envelope }: HeldRequestError, showsToken: boolean): string {
  const { token, accessor } = envelope.wrapInfo ?? {};
  const wrapping = showsToken ? `\nWrapping token: ${token}\nAccessor: ${accessor}` : "";
  return `${method} ${url} awaits the approval of a control group${wrapping}`;
}
