// Debian's slapd as a process of the test, on loopback, with its data in a folder that goes with it.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";

const SLAPD = "/usr/sbin/slapd";
const START_MS = 60_000;

export const ADMIN = { binddn: "cn=admin,dc=example,dc=org", bindpass: "admin-pw" };

/** For node:test: false, or why the test is skipped. */
export function slapdMissing(): string | false {
  const isHere = spawnSync(SLAPD, ["-VV"], { stdio: "ignore" }).error === undefined;
  if (!isHere && process.env.COFFER_CI) throw new Error("slapd is missing: CI needs it");
  return isHere ? false : "slapd is not on this machine";
}

export class Slapd implements AsyncDisposable {
  readonly url: string;
  readonly tlsUrl: string;
  readonly caPem: string;
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(folder: string, ports: { plain: number; tls: number }, caPem: string) {
    this.#folder = folder;
    this.url = `ldap://127.0.0.1:${ports.plain}`;
    this.tlsUrl = `ldaps://127.0.0.1:${ports.tls}`;
    this.caPem = caPem;
    const urls = `${this.url}/ ${this.tlsUrl}/`;
    this.#process = new PrintingProcess(SLAPD, ["-d", "0", "-f", join(folder, "slapd.conf"), "-h", urls]);
  }

  /** @param ldif entries below dc=example,dc=org. @param settings further lines of slapd.conf for the whole server */
  static async start(ldif: string, settings = ""): Promise<Slapd> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-slapd-"));
    const made = await makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
    writeFileSync(join(folder, "tls.pem"), made.certificatePem);
    writeFileSync(join(folder, "tls.key"), made.keyPem, { mode: 0o600 });
    mkdirSync(join(folder, "data"));
    writeFileSync(join(folder, "slapd.conf"), configOf(folder, settings));
    const added = spawnSync(SLAPD, ["-T", "add", "-f", join(folder, "slapd.conf")], {
      input: `dn: dc=example,dc=org\nobjectClass: domain\ndc: example\n\n${ldif}`,
      encoding: "utf8",
    });
    if (added.status !== 0) throw new Error(`slapadd: ${added.stderr}`);
    const plain = await freePort();
    const slapd = new Slapd(folder, { plain, tls: plain + 1 }, made.certificatePem);
    await slapd.#listens(plain);
    return slapd;
  }

  async #listens(port: number): Promise<void> {
    const deadline = Date.now() + START_MS;
    while (!(await isOpen(port))) {
      if (this.#process.hasEnded || Date.now() > deadline) throw new Error(`slapd: ${this.#process.output}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function configOf(folder: string, settings: string): string {
  const schemas = ["core", "cosine", "inetorgperson", "nis", "dyngroup"].map(
    (name) => `include /etc/ldap/schema/${name}.schema`,
  );
  return `${schemas.join("\n")}
# As Active Directory has it.
attributetype ( 1.2.840.113556.1.4.656 NAME 'userPrincipalName' EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 SINGLE-VALUE )
attributetype ( 1.2.840.113556.1.4.221 NAME 'sAMAccountName' EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 SINGLE-VALUE )
objectclass ( 1.3.6.1.4.1.4203.666.1.1 NAME 'principal' AUXILIARY MAY ( userPrincipalName $ sAMAccountName ) )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload dynlist
moduleload ppolicy
TLSCertificateFile ${folder}/tls.pem
TLSCertificateKeyFile ${folder}/tls.key
${settings}
database mdb
suffix "dc=example,dc=org"
rootdn "${ADMIN.binddn}"
rootpw ${ADMIN.bindpass}
directory ${folder}/data
# Accounts can be locked.
overlay ppolicy
ppolicy_default "cn=policy,dc=example,dc=org"
# Users have the attribute memberOf, with the groups that hold their groups.
overlay dynlist
dynlist-attrset groupOfURLs memberURL member+memberOf@groupOfNames*
`;
}

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    socket.once("connect", () => socket.destroy());
  });
}
