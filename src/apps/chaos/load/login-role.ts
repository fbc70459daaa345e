// An AppRole role in the scratch space. Its tokens have only the default policy.
import { type JsonObject, textOf } from "#lib/client/json-text.ts";
import { dataOf, type Request, type Requester } from "../requester.ts";

export class LoginRole {
  readonly #mount: string;
  readonly #path: string;
  #roleId = "";
  #secretId = "";

  constructor(mount: string, name: string) {
    this.#mount = mount;
    this.#path = `auth/${mount}/role/${name}`;
  }

  /** Also generates a secret ID without a use limit. */
  async create(requester: Requester, settings: JsonObject = {}): Promise<void> {
    await requester.require({ method: "POST", path: this.#path, json: { token_ttl: "1h", ...settings } });
    // A standby of Vault or OpenBao may not have the role yet.
    const read = { method: "GET", path: `${this.#path}/role-id` };
    await requester.retry(read, ({ status }) => status !== 404);
    this.#roleId = textOf(dataOf(await requester.require(read)).role_id);
    this.#secretId = textOf(dataOf(await requester.require(this.generateSecretId({}))).secret_id);
  }

  generateSecretId(json: JsonObject): Request {
    return { method: "POST", path: `${this.#path}/secret-id`, json };
  }

  login(secretId = this.#secretId): Request {
    const json = { role_id: this.#roleId, secret_id: secretId };
    return { method: "POST", path: `auth/${this.#mount}/login`, json, token: "" };
  }
}
