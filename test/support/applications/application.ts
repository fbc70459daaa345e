// An application that keeps using whatever its agent has written to its files.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client, DatabaseError } from "pg";
import { Secret } from "#lib/base/secret.ts";
import { ApiError } from "#lib/client/response.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";
import { type Environment, MAX_TTL_SECONDS, TIMEOUT_MS, TTL_SECONDS } from "./environment.ts";
import { type Check, Violation } from "./judge.ts";
import type { Watched } from "./leak-watch.ts";
import { queryMysql } from "./mysql-accounts.ts";
import type { KvWriter } from "./observers.ts";

export interface ApplicationOptions {
  readonly agent: "coffer" | "vault";
  readonly program: string;
  /** An expiring login forces the agent to log in again, and to replace all its leases. */
  readonly login: "periodic" | "expiring";
}

const LOGIN = "{{ .Data.username }} {{ .Data.password }}";
const TEMPLATES = {
  account: `{{ with secret "database/creds/app" }}${LOGIN}{{ end }}`,
  "static-account": `{{ with secret "database/static-creds/reports" }}${LOGIN}{{ end }}`,
  "mysql-account": `{{ with secret "database/creds/shop" }}${LOGIN}{{ end }}`,
  "mysql-static-account": `{{ with secret "database/static-creds/shop-reports" }}${LOGIN}{{ end }}`,
  certificate:
    '{{ with secret "pki/issue/app" "common_name=app.test" }}{{ .Data.certificate }}\n{{ .Data.private_key }}{{ end }}',
  "service-token":
    '{{ with secret "auth/token/create/service" "policies=default" }}{{ .Auth.ClientToken }}{{ end }}',
  kv: '{{ with secret "secret/data/app" }}{{ .Data.data.revision }}{{ end }}',
};
const LOGINS = {
  periodic: { token_period: TTL_SECONDS },
  expiring: { token_ttl: TTL_SECONDS, token_max_ttl: MAX_TTL_SECONDS },
};
/** PostgreSQL's error codes for a failed login and a missing privilege. */
const REJECTED = /^28|^42501$/;

type FileName = keyof typeof TEMPLATES | "token";

export class Application implements AsyncDisposable {
  readonly #environment: Environment;
  readonly #options: ApplicationOptions;
  readonly #name: string;
  #listener = "";
  #agent: PrintingProcess | undefined;

  constructor(environment: Environment, options: ApplicationOptions) {
    this.#environment = environment;
    this.#options = options;
    this.#name = `${options.agent}-${options.login}`;
    mkdirSync(this.#path(""));
  }

  /** Resolves when the agent has written all files. */
  async start(): Promise<void> {
    const { root } = this.#environment;
    this.#listener = `127.0.0.1:${await freePort()}`;
    const role = `auth/approle/role/${this.#name}`;
    await root.post(role, { role_id: this.#name, token_policies: "app", ...LOGINS[this.#options.login] });
    writeFileSync(this.#path("role-id"), this.#name);
    writeFileSync(this.#path("secret-id"), String((await root.post(`${role}/secret-id`))?.data?.secret_id));
    writeFileSync(this.#path("agent.json"), JSON.stringify(this.#config()));
    // The environment takes precedence over the configuration.
    const place = { cwd: this.#path(""), env: { ...this.#environment.env, VAULT_ADDR: root.origin } };
    const [program, ...flags] = this.#command();
    this.#agent = new PrintingProcess(program, [...flags, "agent", "-config=agent.json"], place);
    const files = [...Object.keys(TEMPLATES), "token"];
    await until(`the files of ${this.#name}`, () => files.every((file) => existsSync(this.#path(file))));
  }

  /** Empty for Vault Agent. */
  get watched(): Watched[] {
    if (!this.#agent || this.#options.agent !== "coffer") return [];
    const metricsUrl = `http://${this.#listener}/agent/v1/metrics`;
    return [{ name: this.#name, pid: this.#agent.pid, dataDirectory: this.#path(""), metricsUrl }];
  }

  checks(kv: KvWriter): Check[] {
    const { agent, login } = this.#options;
    const check = (file: FileName, minDistinct: number, use: (content: string) => unknown): Check => ({
      name: `${this.#name} ${file}`,
      minDistinct,
      run: async () => {
        const content = readFileSync(this.#path(file), "utf8");
        await use(content);
        return content;
      },
    });
    // Many services read a periodic token only once. Vault Agent replaces it if one renewal fails.
    const readsOnce = agent === "coffer" && login === "periodic";
    const first = readFileSync(this.#path("service-token"), "utf8");
    const logins = login === "expiring" ? 2 : 1;
    return [
      check("account", 2, (account) => this.#useAccount(account)),
      // Each rotation causes a short outage, until the agent has written the new password.
      check("static-account", 2, (account) => query(this.#environment.pooler.port, account)),
      check("mysql-account", 2, (account) => queryMysql(this.#environment.mysql, account, true)),
      check("mysql-static-account", 2, (account) => queryMysql(this.#environment.mysql, account, false)),
      check("certificate", 3, (pem) => verifyCertificate(pem, this.#environment.caPem)),
      check("token", logins, (token) => this.#useToken(token)),
      check("service-token", logins, (token) => this.#useToken(readsOnce ? first : token)),
      check("kv", 3, (revision) => kv.requireRecent(Number(revision))),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent?.end("SIGKILL");
    writeFileSync(this.#path("agent.log"), this.#agent?.output ?? "");
  }

  /** The launcher keeps preloaded modules from an agent, so a watched one starts without it. */
  #command(): [string, ...string[]] {
    const { agent, program } = this.#options;
    if (agent !== "coffer" || !this.#environment.env.NODE_OPTIONS) return [program];
    return [process.execPath, "--max-semi-space-size=1", join(program, "../../.cache/program/main.js")];
  }

  #path(file: string): string {
    return join(this.#environment.folder, this.#name, file);
  }

  #config(): object {
    const config = { role_id_file_path: "role-id", secret_id_file_path: "secret-id" };
    return {
      vault: { address: this.#environment.root.origin },
      ...(this.#options.agent === "coffer" && {
        listener: [{ type: "tcp", address: this.#listener, tls_disable: true, role: "metrics_only" }],
      }),
      auto_auth: {
        method: [{ type: "approle", config }],
        sink: [{ type: "file", config: { path: this.#path("token") } }],
      },
      template_config: {
        // The default would leave only 6 seconds to replace a certificate.
        lease_renewal_threshold: 0.5,
        // Coffer's agent must learn of changes from events.
        static_secret_render_interval: this.#options.agent === "vault" ? "5s" : "1h",
      },
      template: Object.entries(TEMPLATES).map(([file, contents]) => ({
        destination: this.#path(file),
        contents,
      })),
    };
  }

  async #useAccount(account: string): Promise<void> {
    const { pooler, database } = this.#environment;
    try {
      await query(pooler.port, account);
    } catch (error) {
      // PgBouncer has one error code for rejections and outages, so the database decides.
      const direct: unknown = await query(database.port, account).catch((failure: unknown) => failure);
      const isRejected = direct instanceof DatabaseError && REJECTED.test(direct.code ?? "");
      throw isRejected ? new Violation(direct.message) : error;
    }
  }

  async #useToken(token: string): Promise<void> {
    try {
      await this.#environment.root.with({ token: Secret.ofText(token) }).read("auth/token/lookup-self");
    } catch (error) {
      throw error instanceof ApiError && error.status === 403
        ? new Violation("the token was rejected")
        : error;
    }
  }
}

async function query(port: number, account: string): Promise<void> {
  const [user, password] = account.split(" ");
  const limits = { connectionTimeoutMillis: TIMEOUT_MS, query_timeout: TIMEOUT_MS };
  const client = new Client({
    host: "127.0.0.1",
    port,
    database: "postgres",
    user,
    password,
    ssl: false,
    ...limits,
  });
  // The pending call gets the same error.
  client.on("error", () => undefined);
  try {
    await client.connect();
    await client.query("SELECT count(*) FROM orders");
  } finally {
    await client.end();
  }
}

/** As a TLS peer with a correct clock would. */
function verifyCertificate(pem: string, caPem: string): void {
  const certificate = new X509Certificate(pem);
  const now = new Date();
  if (now < certificate.validFromDate || now > certificate.validToDate)
    throw new Violation(`it is valid only from ${certificate.validFrom} to ${certificate.validTo}`);
  if (!certificate.verify(new X509Certificate(caPem).publicKey))
    throw new Violation("its signature is invalid");
  if (!certificate.checkPrivateKey(createPrivateKey(pem))) throw new Violation("its key does not match");
}
