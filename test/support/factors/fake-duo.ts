// Duo's Auth API as duo.com/docs/authapi describes it. It answers nobody whose signature is wrong.
import { createHmac } from "node:crypto";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

export class FakeDuo implements AsyncDisposable {
  readonly integrationKey = "DIXXXXXXXXXXXXXXXXXX";
  readonly secretKey = "secret-of-the-application";
  /** What preauth says of a user. */
  preauth = "auth";
  passcode = "755248";
  /** What the user does with the notification, one answer for each question; the last one stays. */
  phone: readonly ("waiting" | "allow" | "deny")[] = ["waiting", "allow"];
  /** The parameters of each call, by its path. */
  readonly calls: { readonly path: string; readonly parameters: Readonly<Record<string, string>> }[] = [];
  #questions = 0;
  #server: FakeVault | undefined;

  static async start(): Promise<FakeDuo> {
    const duo = new FakeDuo();
    duo.#server = await FakeVault.start((request) => duo.#respond(request));
    return duo;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond(request: FakeRequest): FakeResponse {
    const { pathname, search } = new URL(request.url, this.address);
    const query = request.method === "GET" ? search.slice(1) : request.body;
    if (!this.#isSigned(request, pathname, query)) {
      return {
        status: 401,
        json: { stat: "FAIL", code: 40103, message: "Invalid signature in request credentials" },
      };
    }
    const parameters = Object.fromEntries(new URLSearchParams(query));
    this.calls.push({ path: pathname, parameters });
    return { json: { stat: "OK", response: this.#response(pathname, parameters) } };
  }

  /** Over the date, the method, the host, the path, and the parameters in the order of their names. */
  #isSigned({ method, headers }: FakeRequest, path: string, query: string): boolean {
    const sorted = query.split("&").sort().join("&");
    const text = [headers.date, method, headers.host, path, sorted].join("\n");
    const signature = createHmac("sha512", this.secretKey).update(text).digest("hex");
    const expected = Buffer.from(`${this.integrationKey}:${signature}`).toString("base64");
    const isNow = Math.abs(Date.parse(headers.date ?? "") - Date.now()) < 5 * 60_000 || this.isTimeless;
    return isNow && headers.authorization === `Basic ${expected}`;
  }

  /** For callers whose clock is not that of the day. */
  isTimeless = false;

  #response(path: string, { factor, passcode }: Readonly<Record<string, string>>): object {
    if (path === "/auth/v2/preauth") {
      const enrolment = this.preauth === "enroll" && { enroll_portal_url: "https://duo.example/enroll" };
      return { result: this.preauth, status_msg: `Account is: ${this.preauth}`, ...enrolment };
    }
    if (path === "/auth/v2/auth") return { txid: factor === "passcode" ? `code-${passcode}` : "push" };
    const { txid } = this.calls.at(-1)?.parameters ?? {};
    const result = txid === "push" ? this.#ask() : txid === `code-${this.passcode}` ? "allow" : "deny";
    return { result, status: result, status_msg: result === "deny" ? "Login request denied." : "Success." };
  }

  #ask(): string {
    const response = this.phone[Math.min(this.#questions, this.phone.length - 1)] ?? "deny";
    this.#questions++;
    return response;
  }
}
