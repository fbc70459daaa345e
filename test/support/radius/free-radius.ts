// Debian's FreeRADIUS as a process of the test, on loopback, with its files in a folder that goes with it.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";

const PROGRAM = "/usr/sbin/freeradius";
const DICTIONARIES = "/usr/share/freeradius";
const START_MS = 60_000;

export const RADIUS_SECRET = "shared with the server";

/** For node:test: false, or why the test is skipped. */
export function freeRadiusMissing(): string | false {
  const isHere = spawnSync(PROGRAM, ["-v"], { stdio: "ignore" }).error === undefined;
  if (!isHere && process.env.COFFER_CI) throw new Error("freeradius is missing: CI needs it");
  return isHere ? false : "freeradius is not on this machine";
}

export class FreeRadius implements AsyncDisposable {
  readonly port: number;
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.port = port;
    const files = ["-d", folder, "-D", DICTIONARIES, "-n", "radiusd"];
    this.#process = new PrintingProcess(PROGRAM, ["-f", ...files]);
  }

  /** @param passwords by names */
  static async start(passwords: Readonly<Record<string, string>>): Promise<FreeRadius> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-radius-"));
    // The UDP port of the same number is this process's own.
    const port = (await freePort()) + 1;
    const users = Object.entries(passwords).map(
      ([name, password]) => `${name} Cleartext-Password := "${password}"\n`,
    );
    writeFileSync(join(folder, "users"), users.join(""));
    writeFileSync(join(folder, "radiusd.conf"), configOf(folder, port));
    const server = new FreeRadius(folder, port);
    await server.#ready();
    return server;
  }

  async #ready(): Promise<void> {
    const deadline = Date.now() + START_MS;
    while (!this.#process.output.includes("Ready to process requests")) {
      if (this.#process.hasEnded || Date.now() > deadline)
        throw new Error(`freeradius: ${this.#process.output}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function configOf(folder: string, port: number): string {
  return `prefix = ${folder}
localstatedir = ${folder}
run_dir = ${folder}
name = radiusd
libdir = /usr/lib/freeradius
log {
  destination = stdout
}
security {
  allow_vulnerable_openssl = yes
}
client test {
  ipaddr = 127.0.0.1
  secret = "${RADIUS_SECRET}"
  require_message_authenticator = yes
}
modules {
  files {
    filename = ${folder}/users
  }
  pap {
  }
}
server default {
  listen {
    type = auth
    ipaddr = 127.0.0.1
    port = ${port}
  }
  authorize {
    files
    pap
  }
  authenticate {
    Auth-Type PAP {
      pap
    }
  }
  # Versions before 3.2.5 sign a response only on request.
  post-auth {
    update reply {
      Message-Authenticator := 0x00
    }
    Post-Auth-Type REJECT {
      update reply {
        Message-Authenticator := 0x00
      }
    }
  }
}
`;
}
