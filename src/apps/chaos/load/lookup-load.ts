// Requests that a long-running application sends about its own token: renewals, and lookups by POST.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf, textOf } from "#lib/client/json-text.ts";
import type { Request, Requester } from "../requester.ts";
import { expectStatus, type Load, type Step } from "./step.ts";

export class LookupLoad implements Load {
  readonly weight = 4;
  #requests: [name: string, request: Request][] = [];

  async prepare(requester: Requester): Promise<void> {
    const json = { policies: ["default"], no_parent: true, period: "24h" };
    const { body } = await requester.require({ method: "POST", path: "auth/token/create", json });
    const token = textOf(objectOf(body.auth).client_token);
    this.#requests = [
      ["token renewal", { method: "POST", path: "auth/token/renew-self", token }],
      ["token lookup by POST", { method: "POST", path: "auth/token/lookup", json: { token } }],
      [
        "capabilities",
        { method: "POST", path: "sys/capabilities-self", json: { paths: ["sys/mounts"] }, token },
      ],
    ];
  }

  next(_client: number, random: SeededRandom): Step {
    const [name, request] = this.#requests[random.below(this.#requests.length)] as [string, Request];
    return {
      name,
      check: "revocation",
      request,
      settle: (result) => void expectStatus(result, 200),
    };
  }
}
