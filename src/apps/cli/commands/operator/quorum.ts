// Requests for rekey and generate-root, which need a quorum of key holders. There are two sets of API paths:
// Vault's, with bare responses, and newer ones that need a token and return envelopes. A server may have
// disabled the first set.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { promptHidden, readOneValue, warnOfSecretInArguments } from "../../input/prompt.ts";
import { plainText } from "../../output/text.ts";

/** Paths by step: `status` starts, reports and cancels the operation, `update` accepts a key. */
export type QuorumPaths = Readonly<Record<"status" | "update" | "verify" | "backup", string>>;

export interface QuorumRoutes {
  readonly bare: QuorumPaths;
  readonly enveloped: QuorumPaths;
  /** Whether a server with this status supports the operation only on the enveloped paths. */
  needsEnvelope?(status: JsonObject): boolean;
}

export interface QuorumRequest {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly step: keyof QuorumPaths;
  readonly body?: JsonObject;
}

export class QuorumRoute {
  readonly #call: Call<FlagSet>;
  readonly #paths: QuorumPaths;
  readonly #isEnveloped: boolean;

  private constructor(call: Call<FlagSet>, paths: QuorumPaths, isEnveloped: boolean) {
    this.#call = call;
    this.#paths = paths;
    this.#isEnveloped = isEnveloped;
  }

  /** @param what begins the message of a failure */
  static async choose(call: Call<FlagSet>, routes: QuorumRoutes, what: string): Promise<QuorumRoute> {
    const client = await call.preflightClient();
    const asking = client.json({ method: "GET", path: routes.bare.status }).then(
      (status) => isJsonObject(status) && routes.needsEnvelope?.(status) === true,
      (error: unknown) => {
        if (error instanceof ApiError && [403, 404, 405].includes(error.status)) return true;
        throw error;
      },
    );
    const isEnveloped = await call.attempt(what, asking);
    return new QuorumRoute(call, isEnveloped ? routes.enveloped : routes.bare, isEnveloped);
  }

  /** @returns the response fields without an envelope; `{}` if there are none */
  async ask({ method, step, body }: QuorumRequest, what: string): Promise<JsonObject> {
    const response = await this.#call.request(what, (client) =>
      client.json({
        method,
        path: this.#paths[step],
        ...(body === undefined ? {} : { json: body }),
      }),
    );
    if (!isJsonObject(response)) return {};
    if (Array.isArray(response.warnings))
      for (const warning of response.warnings) this.#call.warn(`WARNING! ${plainText(warning)}`);
    if (!this.#isEnveloped) return response;
    if (!isJsonObject(response.data))
      throw new CliError(`${what}: the server's response contains no data`, 2);
    return response.data;
  }
}

interface KeyQuestion {
  /** `Unseal Key` or `Recovery Key`. */
  readonly name: string;
  /** Nonce of the running operation, as the server reports it. */
  readonly currentNonce: string;
  /** The nonce given with -nonce. */
  readonly givenNonce: string | undefined;
}

/**
 * Reads one key: from a prompt, standard input or an argument.
 * @returns the body of the request: `key`, and the `nonce` of the operation that it is for
 * @throws CliError if the key is not prompted for and -nonce is missing
 */
export async function readKey(call: Call<FlagSet>, question: KeyQuestion): Promise<JsonObject> {
  const [argument] = call.args;
  if (argument === undefined) {
    call.warn(`Operation nonce: ${question.currentNonce}`);
    const key = await promptHidden(
      call,
      `${question.name} (will be hidden): `,
      'pass "-" to read the key from standard input',
    );
    return { key: pastedKey(key), nonce: question.currentNonce };
  }
  const nonce = question.givenNonce;
  if (!nonce) throw new CliError("Missing nonce value: specify it via the -nonce flag");
  if (argument === "-") return { key: pastedKey(await readOneValue(call)), nonce };
  warnOfSecretInArguments(call, question.name.toLowerCase());
  return { key: pastedKey(argument), nonce };
}
