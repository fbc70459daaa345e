// Queries another node, leader or not, over a connection on which both ends have proved that they hold the
// root key. serve-for-member.ts responds.
import type { Leader } from "#cluster/forwarding/serve-or-forward.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Clock } from "#lib/base/clock.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { RequestForwarding } from "./request-forwarding.ts";

interface MemberRequest {
  readonly to: Leader;
  readonly question: { readonly kind: string };
  /** On the monotonic clock. */
  readonly untilMs: number;
}

/** @throws VaultError if the node rejects the request; Error if it fails there; ForwardError */
export async function queryMember(
  forwarding: Pick<RequestForwarding, "forward">,
  clock: Pick<Clock, "monotonicMs">,
  { to, question, untilMs }: MemberRequest,
): Promise<unknown> {
  const { status, body } = await forwarding.forward(to, {
    id: randomUuid(),
    operation: "help",
    path: "",
    namespace: ROOT_NAMESPACE,
    parameters: new Map(),
    token: undefined,
    connection: { remoteAddress: "", remotePort: 0 },
    headers: { get: () => undefined, names: () => [] },
    question: JSON.stringify(question),
    remainingMs: () => untilMs - clock.monotonicMs(),
  });
  const response = JSON.parse(utf8Text(body ?? new Uint8Array(0)));
  if (status === 500) throw new Error("the request failed on that node: check its log");
  if (status >= 300) throw new VaultError("invalid_request", response.errors?.join("; ") ?? String(status));
  return response;
}
