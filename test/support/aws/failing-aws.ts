// IAM with users and keys, in the process of a test, that can be away, ask to slow down or not know of new users for as long as the
// test's clock says.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type Egress, EgressError, type EgressExchangeResponse } from "#sdk/logical/egress.ts";
import { invalidParameter } from "../clouds/api-limits.ts";
import { connectOnlyTo } from "../core-harness/connect-only-to.ts";

export class FailingAws {
  state: "available" | "unreachable" | "throttling" = "available";
  /** The next so many calls are asked to slow down. */
  throttled = 0;
  /** Nothing is reached any more after this call. */
  lastCall = "";
  /** Only what makes something is known of new users. */
  isLate = false;
  /** Keys that are listed although they are deleted. */
  readonly staleKeys = new Set<string>();
  /** Ids of access keys, by user. */
  readonly users = new Map<string, Set<string>>();
  #made = 0;

  constructor(...users: string[]) {
    for (const user of users) this.users.set(user, new Set());
  }

  egress(): Egress {
    return { ...connectOnlyTo([]), exchange: async ({ body }) => this.#respond(utf8Text(body ?? utf8(""))) };
  }

  #respond(form: string): EgressExchangeResponse {
    if (this.state === "unreachable") throw new EgressError("unreachable", "AWS cannot be reached");
    if (this.state === "throttling" || this.throttled-- > 0)
      return rejection(400, "Throttling", "Rate exceeded");
    const sent = new URLSearchParams(form);
    const [user, id] = [sent.get("UserName") ?? "", sent.get("AccessKeyId") ?? ""];
    const action = sent.get("Action") ?? "";
    const invalid = invalidParameter(action === "GetCallerIdentity" ? "sts" : "iam", action, sent);
    if (invalid) return rejection(400, "ValidationError", invalid);
    const keys = this.users.get(user);
    if (action === this.lastCall) this.state = "unreachable";
    if (this.isLate && user !== "" && !action.startsWith("Create")) return unknownUser(user);
    switch (action) {
      case "GetUser":
        return user === "" || keys ? respond("<UserName>coffer</UserName>") : unknownUser(user);
      case "GetCallerIdentity":
        return respond("<Arn>arn</Arn>");
      case "CreateUser":
        this.users.set(user, new Set());
        return respond("");
      case "CreateAccessKey": {
        const made = `AKID${String(++this.#made).padStart(16, "0")}`;
        keys?.add(made);
        return respond(`<AccessKeyId>${made}</AccessKeyId><SecretAccessKey>of ${made}</SecretAccessKey>`);
      }
      case "DeleteAccessKey":
        return keys?.delete(id) ? respond("") : rejection(404, "NoSuchEntity", "There is no such key");
      case "DeleteUser":
        return this.users.delete(user) ? respond("") : unknownUser(user);
      case "ListAccessKeys": {
        if (!keys) return unknownUser(user);
        const members = [...keys, ...this.staleKeys].map(
          (key) => `<member><AccessKeyId>${key}</AccessKeyId><Status>Active</Status></member>`,
        );
        return respond(members.join(""));
      }
      default:
        return respond("");
    }
  }
}

const respond = (xml: string): EgressExchangeResponse => ({
  status: 200,
  headers: {},
  bytes: utf8(`<Answer>${xml}</Answer>`),
});

const unknownUser = (name: string): EgressExchangeResponse =>
  rejection(404, "NoSuchEntity", `The user with name ${name} cannot be found.`);

function rejection(status: number, code: string, message: string): EgressExchangeResponse {
  const xml = `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
  return { status, headers: {}, bytes: utf8(xml) };
}
