// PingID's Authentication API: it takes requests that are signed with the key of the settings file, and signs its responses so.
import { createHmac } from "node:crypto";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

const KEY = Buffer.alloc(32, 7);
const TOKEN = "1a2b3c4d5e6f";
const ORGANISATION = "aaaaaaaa-a1b2-123a-b456-1234abcd5678";

export class FakePingid implements AsyncDisposable {
  /** `errorId` of the next answers; 200: the user has confirmed. */
  outcome = 200;
  /** Signs with another key, like an on-path attacker. */
  isForged = false;
  readonly names: string[] = [];
  #server: FakeVault | undefined;

  static async start(): Promise<FakePingid> {
    const pingid = new FakePingid();
    pingid.#server = await FakeVault.start((request) => pingid.#respond(request));
    return pingid;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  /** As customers download it. */
  get settingsFile(): string {
    const address = `${this.address}/pingid`;
    return [
      "#Auto-Generated from PingOne",
      `use_base64_key=${KEY.toString("base64")}`,
      "use_signature=true",
      `token=${TOKEN}`,
      `idp_url=${address}`,
      `org_alias=${ORGANISATION}`,
      `admin_url=${address}`,
      `authenticator_url=${address}/ppm`,
    ].join("\r\n");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond({ url, body }: FakeRequest): FakeResponse {
    const [header = "", payload = "", signature] = body.split(".");
    const { reqHeader, reqBody } = JSON.parse(Buffer.from(payload, "base64url").toString());
    const isKnown = reqHeader.orgAlias === ORGANISATION && reqHeader.secretKey === TOKEN;
    const isDated = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}$/.test(reqHeader.timestamp);
    if (signature !== sign(`${header}.${payload}`) || !isKnown || !isDated)
      return this.#say(10564, "Invalid signature");
    if (url !== "/pingid/rest/4/authonline/do" || reqBody.authType !== "CONFIRM")
      return this.#say(400, "Invalid input");
    this.names.push(reqBody.userName);
    return this.#say(this.outcome, this.outcome === 200 ? "ok" : "Authentication Denied");
  }

  #say(errorId: number, errorMsg: string): FakeResponse {
    const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
    const header = encode({ alg: "HS256", orgAlias: ORGANISATION, token: TOKEN });
    const input = `${header}.${encode({ responseBody: { errorId, errorMsg } })}`;
    return { text: `${input}.${sign(this.isForged ? `${input}x` : input)}` };
  }
}

function sign(input: string): string {
  return createHmac("sha256", KEY).update(input).digest("base64url");
}
