// A single Keycloak on loopback, with one imported realm, from the distribution that Maven fetches.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";

export const CLIENT = { client_id: "coffer", client_secret: "client-secret" };
/** Nothing connects to it: a test reads the code from the redirect. */
export const REDIRECT = "http://localhost:8250/oidc/callback";

const VERSION = "26.7.3";
const JAVA_OPTS = "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
const REALM = "test";
/** The password that `logInByBrowser` enters. */
const PASSWORD = "any";
const ADMIN = { username: "admin", password: "admin-pw" };

type GroupsByUser = Readonly<Record<string, readonly string[]>>;

export class Keycloak implements AsyncDisposable {
  readonly issuer: string;
  readonly #address: string;
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(folder: string, port: number) {
    this.#address = `http://127.0.0.1:${port}`;
    this.issuer = `${this.#address}/realms/${REALM}`;
    this.#folder = folder;
    const args = [
      ...["start", "--optimized", "--import-realm", "--cache=local", `--hostname=${this.#address}`],
      ...["--http-enabled=true", "--http-host=127.0.0.1", `--http-port=${port}`],
    ];
    const env = {
      JAVA_OPTS,
      KC_BOOTSTRAP_ADMIN_USERNAME: ADMIN.username,
      KC_BOOTSTRAP_ADMIN_PASSWORD: ADMIN.password,
    };
    // The script runs Java as its child.
    this.#process = new PrintingProcess(join(folder, "bin/kc.sh"), args, { env, isGroup: true });
  }

  static async start(users: GroupsByUser): Promise<Keycloak> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-keycloak-"));
    install(folder);
    mkdirSync(join(folder, "data/import"), { recursive: true });
    writeFileSync(join(folder, `data/import/${REALM}-realm.json`), JSON.stringify(realmOf(users)));
    const keycloak = new Keycloak(folder, await freePort());
    try {
      await keycloak.#process.printed("Listening on:");
      await keycloak.#process.printed("Bootstrap completed");
      return keycloak;
    } catch (error) {
      await keycloak[Symbol.asyncDispose]();
      throw error;
    }
  }

  async idTokenOf(username: string): Promise<string> {
    return (await this.#tokens(REALM, { ...CLIENT, username, password: PASSWORD })).id_token;
  }

  async removeFromGroup(user: string, group: string): Promise<void> {
    const { access_token } = await this.#tokens("master", { client_id: "admin-cli", ...ADMIN });
    const response = await fetch(`${this.#address}/admin/realms/${REALM}/users/${user}/groups/${group}`, {
      method: "DELETE",
      headers: { authorization: `Bearer ${access_token}` },
    });
    assert.equal(response.status, 204, await response.text());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #tokens(
    realm: string,
    fields: Readonly<Record<string, string>>,
  ): Promise<{ access_token: string; id_token: string }> {
    const response = await fetch(`${this.#address}/realms/${realm}/protocol/openid-connect/token`, {
      method: "POST",
      body: new URLSearchParams({ grant_type: "password", scope: "openid", ...fields }),
    });
    const text = await response.text();
    assert.equal(response.status, 200, text);
    return JSON.parse(text);
  }
}

function install(folder: string): void {
  const run = (program: string, ...args: readonly string[]): void => {
    execFileSync(program, args, { cwd: folder, env: { ...process.env, JAVA_OPTS }, encoding: "utf8" });
  };
  const artifact = `org.keycloak:keycloak-quarkus-dist:${VERSION}:tar.gz`;
  run("mvn", "-q", "-B", "dependency:copy", `-Dartifact=${artifact}`, `-DoutputDirectory=${folder}`);
  run("tar", "-xzf", `keycloak-quarkus-dist-${VERSION}.tar.gz`, "--strip-components=1");
  // The SSSD provider would connect to the host's D-Bus.
  run(join(folder, "bin/kc.sh"), "build", "--db=dev-mem", "--spi-storage--sssd--enabled=false");
}

/** The IDs of users and groups are their names, which saves lookups in the admin API. */
function realmOf(users: GroupsByUser): object {
  return {
    realm: REALM,
    enabled: true,
    groups: [...new Set(Object.values(users).flat())].map((name) => ({ id: name, name })),
    users: Object.entries(users).map(([name, groups]) => ({
      id: name,
      username: name,
      enabled: true,
      // Keycloak rejects or interrupts the login of a user whose profile is incomplete.
      firstName: name,
      lastName: "Test",
      email: `${name}@example.com`,
      credentials: [{ type: "password", value: PASSWORD }],
      groups,
    })),
    clients: [
      {
        clientId: CLIENT.client_id,
        secret: CLIENT.client_secret,
        redirectUris: [REDIRECT],
        directAccessGrantsEnabled: true,
        protocolMappers: [
          {
            name: "groups",
            protocol: "openid-connect",
            protocolMapper: "oidc-group-membership-mapper",
            config: { "claim.name": "groups", "full.path": "false", "id.token.claim": "true" },
          },
        ],
      },
    ],
  };
}
