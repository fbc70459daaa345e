// Google Cloud's IAM and project policies, with replication, write conflicts and members that were deleted.
import { randomBytes } from "node:crypto";
import type { Question } from "#test/accounts/over-http.ts";
import { type CloudModel, GRANTED, type ModelClock, type ModelResponse } from "./model.ts";

/** A service account that exists from the start. */
export const ROBOT = "robot@web.iam.gserviceaccount.com";

/** Bindings that grant the Viewer role in these projects. */
export function viewerOf(...projects: string[]): string {
  const resources = projects.map((project) => `//cloudresourcemanager.googleapis.com/projects/${project}`);
  return resources.map((resource) => `resource "${resource}" {\n  roles = ["roles/viewer"]\n}\n`).join("");
}

export function rolesetOf(...projects: string[]): Record<string, string> {
  return { project: "web", secret_type: "service_account_key", bindings: viewerOf(...projects) };
}

interface Account {
  readonly keys: Set<string>;
  readonly madeAtMs: number;
}

interface Policy {
  readonly etag: string;
  readonly bindings?: { role: string; members: string[] }[];
}

const failure = (code: number, status: string, message = status): ModelResponse => [
  code,
  { error: { code, status, message } },
];
const unknownAccount = (email: string) => `Service account ${email} does not exist.`;

export class GoogleModel implements CloudModel {
  lagMs = 0;
  writeMs = 0;
  denies: CloudModel["denies"] = () => false;
  readonly accounts = new Map<string, Account>([
    [ROBOT, { keys: new Set(), madeAtMs: Number.NEGATIVE_INFINITY }],
  ]);
  readonly #policies = new Map<string, Policy>();
  readonly #clock: ModelClock;

  constructor(clock: ModelClock) {
    this.#clock = clock;
  }

  /** The accounts that a client has created. */
  get made(): string[] {
    return [...this.accounts.keys()].filter((email) => email !== ROBOT);
  }

  membersOf(project: string): string[] {
    return this.#policies.get(project)?.bindings?.flatMap(({ members }) => members) ?? [];
  }

  logsIn({ private_key_data }: { private_key_data: string }): boolean {
    const { client_email, private_key_id } = JSON.parse(atob(private_key_data));
    return this.accounts.get(client_email)?.keys.has(private_key_id) === true;
  }

  async respond(question: Question): Promise<ModelResponse> {
    const [service] = question.host.split(".");
    if (service === "oauth2") return GRANTED;
    if (this.denies(question)) return failure(403, "PERMISSION_DENIED");
    if (service === "cloudresourcemanager") return this.#policy(question);
    return service === "iam" ? this.#iam(question) : failure(404, "NOT_FOUND");
  }

  #isLate(email: string): boolean {
    const account = this.accounts.get(email);
    return account !== undefined && this.#clock.nowMs() - account.madeAtMs < this.lagMs;
  }

  async #policy({ path, sent }: Question): Promise<ModelResponse> {
    const [, project = "", action] = /projects\/([^:]+):(\w+)/.exec(path) ?? [];
    if (this.writeMs > 0) await this.#clock.pause(this.writeMs);
    const policy = this.#policies.get(project) ?? { etag: "AAAA" };
    if (action === "getIamPolicy") return [200, policy];
    const { etag, bindings = [] }: Policy = sent.policy;
    if (etag !== policy.etag) return failure(409, "ABORTED");
    const late = bindings
      .flatMap(({ members }) => members.map((member) => member.replace("serviceAccount:", "")))
      .find((email) => this.#isLate(email));
    if (late) return failure(400, "INVALID_ARGUMENT", unknownAccount(late));
    this.#policies.set(project, { etag: randomBytes(6).toString("base64"), bindings });
    return [200, this.#policies.get(project) ?? {}];
  }

  #iam({ method, path, sent }: Question): ModelResponse {
    const [, , , , , named, folder, keyId = ""] = path.split("/");
    const email = named ?? `${sent.accountId}@web.iam.gserviceaccount.com`;
    const name = `projects/web/serviceAccounts/${email}`;
    const described = { name, email, projectId: "web", uniqueId: "100" };
    const account = this.accounts.get(email);
    if (!named) {
      if (account) return failure(409, "ALREADY_EXISTS");
      this.accounts.set(email, { keys: new Set(), madeAtMs: this.#clock.nowMs() });
      return [200, described];
    }
    if (!account || this.#isLate(email)) return failure(404, "NOT_FOUND", unknownAccount(email));
    if (!folder) {
      if (method === "DELETE") this.#delete(email);
      return [200, described];
    }
    if (method === "POST") {
      const id = randomBytes(8).toHex();
      account.keys.add(id);
      const privateKeyData = btoa(JSON.stringify({ client_email: email, private_key_id: id }));
      return [200, { name: `${name}/keys/${id}`, privateKeyData }];
    }
    const isThere = method === "DELETE" ? account.keys.delete(keyId) : account.keys.has(keyId);
    return isThere ? [200, {}] : failure(404, "NOT_FOUND");
  }

  /** Policies keep a deleted account under another name. */
  #delete(email: string): void {
    this.accounts.delete(email);
    const member = `serviceAccount:${email}`;
    for (const { bindings = [] } of this.#policies.values())
      for (const binding of bindings)
        binding.members = binding.members.map((one) => (one === member ? `deleted:${member}?uid=100` : one));
  }
}
