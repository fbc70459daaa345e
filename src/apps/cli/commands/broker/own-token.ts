// A token for one run of a program, or for its proxy: kept alive while it runs, revoked at its end.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { Secret } from "#lib/base/secret.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";

const TTL_SECONDS = 3600;
const RENEWAL_MS = (TTL_SECONDS * 1000) / 3;

export interface TokenWish {
  /** In the message when it cannot be made. */
  readonly purpose: string;
  /** In the audit log. */
  readonly name: string;
  readonly policies: readonly string[];
}

export class OwnToken implements AsyncDisposable {
  readonly text: string;
  /** With this token. */
  readonly client: VaultClient;
  readonly #renewal: NodeJS.Timeout;

  private constructor(text: string, client: VaultClient) {
    this.text = text;
    this.client = client;
    // A failed renewal is followed by another before the token ends.
    const renew = () => void client.post("auth/token/renew-self", {}).catch(() => undefined);
    this.#renewal = setInterval(renew, RENEWAL_MS).unref();
  }

  /** @throws CliError */
  static async create(
    call: Pick<Call<FlagSet>, "client" | "requestResponse" | "warn">,
    { purpose, name, policies }: TokenWish,
  ): Promise<OwnToken> {
    const request = {
      policies,
      ttl: `${TTL_SECONDS}s`,
      no_default_policy: true,
      limit_identity_policies: true,
      display_name: name,
    };
    const failure = `Error creating a token for ${purpose}, with ${policies.join(", ")}`;
    const made = await call.requestResponse(failure, (client) => client.post("auth/token/create", request));
    const text = made.auth?.clientToken ?? "";
    if (text === "") throw new CliError("The server's response contains no token", 2);
    const client = (await call.client()).with({ token: Secret.ofText(text), retries: 5 });
    const token = new OwnToken(text, client);
    for (const name of policies)
      if (made.warnings?.includes(`Policy ${JSON.stringify(name)} does not exist`))
        call.warn(
          `Warning: the policy ${name} does not exist, so ${purpose} cannot use it: "broker add" creates it.`,
        );
    // Version 0.1.0 ignores the parameter with a warning.
    if (!made.auth?.entityId || !made.warnings?.some((one) => one.includes("limit_identity_policies")))
      return token;
    await token[Symbol.asyncDispose]();
    throw new CliError(`${failure}: the server cannot limit identity policies; upgrade it to 0.2.0`, 2);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewal);
    // Without it the token ends after its time.
    await this.client.post("auth/token/revoke-self", {}).catch(() => undefined);
  }
}
