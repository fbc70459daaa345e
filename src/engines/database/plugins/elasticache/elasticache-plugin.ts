// Amazon ElastiCache for Redis: rotates passwords only, since AWS takes minutes to create a user.
import { type AwsApi, elasticacheApi, numbered, queryAws } from "#integrations/clouds/aws/aws-query.ts";
import { type StaticKeys, staticAwsAccount } from "#integrations/clouds/aws/static-account.ts";
import { explained } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type CredentialUpdate,
  type DatabasePlugin,
  type Line,
  passwordOf,
  type Session,
  textIn,
} from "../plugin.ts";

interface ElasticacheSettings {
  readonly keys: StaticKeys;
  readonly api: AwsApi;
}

/** In `my.abc123.clustercfg.use1.cache.amazonaws.com` the region is `use1`. */
const IN_ADDRESS = /\.([a-z]{2})(g?)([nsewc][ew]?)(\d)\.cache\.amazonaws\.com/;
const DIRECTIONS: Readonly<Record<string, string>> = {
  ...{ n: "north", s: "south", e: "east", w: "west", c: "central" },
  ...{ ne: "northeast", nw: "northwest", se: "southeast", sw: "southwest" },
};

export const elasticachePlugin: DatabasePlugin<ElasticacheSettings> = {
  names: ["redis-elasticache-database-plugin"],
  credentialTypes: ["password"],
  hasOwnKey: true,
  needsStatements: false,
  supportsExpiration: false,
  defaultName: "{{.RoleName}}",
  settingsOf(details) {
    const region = textIn(details, "region") || regionIn(textIn(details, "url"));
    if (region === "") throwInvalid("region is missing: set the region of the cluster, such as eu-west-1");
    if (!/^[a-z]{2,4}(-[a-z]+)+-\d$/.test(region))
      throwInvalid("region: expected an AWS region, such as eu-west-1");
    // The fallbacks are legacy field names.
    const id = textIn(details, "access_key_id") || textIn(details, "username");
    return { api: elasticacheApi(region), keys: { id, secret: textIn(details, "secret_access_key") } };
  },
  // The key signs requests and is never sent.
  serversOf: () => [],
  async connect({ api, keys }, password, line) {
    const secret = keys.secret || password;
    if (keys.id === "" || secret === "") throwInvalid("access_key_id and secret_access_key are missing");
    return new ElasticacheSession(api, { ...keys, secret }, line);
  },
};

function regionIn(url: string): string {
  const [, area, gov, direction = "", number] = IN_ADDRESS.exec(url) ?? [];
  const word = DIRECTIONS[direction];
  return word ? `${area}-${gov && "gov-"}${word}-${number}` : "";
}

class ElasticacheSession implements Session {
  readonly #api: AwsApi;
  readonly #keys: StaticKeys;
  readonly #line: Line;

  constructor(api: AwsApi, keys: StaticKeys, line: Line) {
    this.#api = api;
    this.#keys = keys;
    this.#line = line;
  }

  async verify(): Promise<void> {
    await explained("access_key_id, secret_access_key, region", this.#call("DescribeUsers", {}));
  }

  create(): Promise<void> {
    return Promise.reject(
      new RejectedCallError(
        "refused",
        "user creation not supported: create users in AWS, and a static role for each",
      ),
    );
  }

  async exists(username: string): Promise<boolean> {
    return (await this.#statusOf(username)) !== undefined;
  }

  drop(): Promise<void> {
    return Promise.reject(new RejectedCallError("refused", "user deletion not supported"));
  }

  async setCredential({ username, credential }: CredentialUpdate): Promise<void> {
    const password = passwordOf(credential, "ElastiCache");
    const status = await this.#statusOf(username);
    if (status === undefined)
      throw new RejectedCallError("refused", `username: the user ${username} does not exist`);
    if (status !== "active") {
      throw new EgressError(
        "busy",
        `username: AWS is still changing ${username} (status ${status}): try again later`,
      );
    }
    const parameters = { UserId: username, ...numbered("Passwords", [{ "": password }]) };
    await explained("username", this.#call("ModifyUser", parameters));
  }

  async extend(): Promise<void> {}

  async #statusOf(username: string): Promise<string | undefined> {
    try {
      return xmlText(await this.#call("DescribeUsers", { UserId: username }), "Status");
    } catch (error) {
      if (error instanceof ServiceRejection && error.code.startsWith("UserNotFound")) return undefined;
      throw await explained("username", Promise.reject(error)).catch((reason: unknown) => reason);
    }
  }

  #call(action: string, parameters: Readonly<Record<string, string>>): Promise<string> {
    const { web, clock, signal } = this.#line;
    const egress = { exchange: web.exchange.bind(web), close() {} };
    const account = staticAwsAccount(this.#keys, { ...clock, egress });
    // AWS rejects a repeated change while it applies the first one.
    const isRepeatable = action !== "ModifyUser";
    return queryAws(account, this.#api, { action, parameters, isRepeatable, signal });
  }
}
