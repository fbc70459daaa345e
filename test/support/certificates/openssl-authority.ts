// A CA that OpenSSL's own tools run: `openssl ca` issues, revokes and lists, `openssl ocsp` answers. Both are reached on loopback.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

const CONFIG = `
[ca]
default_ca = own
[own]
database = index.txt
serial = serial
new_certs_dir = .
certificate = ca.pem
private_key = ca.key
default_md = sha256
default_days = 30
default_crl_days = 1
policy = any
unique_subject = no
[any]
commonName = supplied
[client]
extendedKeyUsage = clientAuth
[named]
extendedKeyUsage = clientAuth
authorityInfoAccess = OCSP;URI:$ENV::OCSP_URL
[responder]
extendedKeyUsage = OCSPSigning
`;

export interface OpensslCertificate {
  readonly name: string;
  readonly pem: string;
  readonly der: Uint8Array;
}

type Signer = "ca" | (string & {});

export class OpensslAuthority implements AsyncDisposable {
  readonly url: string;
  readonly pem: string;
  /** Paths that were asked for: `/crl`, `/ocsp`. */
  readonly asked: string[] = [];
  /** Name of the certificate that signs answers; the CA itself at first. */
  signer: Signer = "ca";
  /** Further options of the responder, such as `-nmin 5`. */
  options: readonly string[] = ["-ndays", "1"];
  /** Set to let the servers fail. */
  status = 200;
  readonly #folder: string;
  readonly #server: Server;

  private constructor(folder: string, server: Server) {
    this.#folder = folder;
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    this.pem = readFileSync(join(folder, "ca.pem"), "utf8");
  }

  static async start(): Promise<OpensslAuthority> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-openssl-"));
    writeFileSync(join(folder, "ca.cnf"), CONFIG);
    writeFileSync(join(folder, "index.txt"), "");
    writeFileSync(join(folder, "serial"), "1000\n");
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "ca.key"];
    await run("openssl", ["req", "-x509", ...key, "-subj", "/CN=openssl-ca", "-out", "ca.pem"], {
      cwd: folder,
    });
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const authority = new OpensslAuthority(folder, server);
    server.on("request", (incoming, outgoing) => void authority.#respond(incoming, outgoing));
    return authority;
  }

  /** @param kind `named`: the certificate names the OCSP server */
  async issue(name: string, kind: "client" | "named" | "responder" = "client"): Promise<OpensslCertificate> {
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", `${name}.key`];
    await this.#openssl("req", "-new", ...key, "-subj", `/CN=${name}`, "-out", `${name}.csr`);
    const files = ["-in", `${name}.csr`, "-out", `${name}.pem`];
    await this.#openssl("ca", "-batch", "-notext", "-config", "ca.cnf", "-extensions", kind, ...files);
    await this.#openssl("x509", "-in", `${name}.pem`, "-outform", "der", "-out", `${name}.der`);
    return {
      name,
      pem: this.#read(`${name}.pem`).toString(),
      der: new Uint8Array(this.#read(`${name}.der`)),
    };
  }

  async revoke({ name }: OpensslCertificate): Promise<void> {
    await this.#openssl("ca", "-config", "ca.cnf", "-revoke", `${name}.pem`);
  }

  async #respond(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const parts: Buffer[] = [];
    for await (const part of incoming) parts.push(part);
    this.asked.push(incoming.url ?? "");
    const body = this.status === 200 ? await this.#made(incoming.url ?? "", Buffer.concat(parts)) : "";
    outgoing.writeHead(this.status).end(body);
  }

  async #made(path: string, body: Buffer): Promise<Buffer> {
    if (path === "/crl") {
      await this.#openssl("ca", "-config", "ca.cnf", "-gencrl", "-out", "list.pem");
      return this.#read("list.pem");
    }
    if (path !== "/ocsp") return Buffer.from("there is nothing here");
    writeFileSync(join(this.#folder, "question.der"), body);
    const files = ["-reqin", "question.der", "-respout", "answer.der"];
    const signer = ["-rsigner", `${this.signer}.pem`, "-rkey", `${this.signer}.key`];
    await this.#openssl("ocsp", "-index", "index.txt", "-CA", "ca.pem", ...signer, ...files, ...this.options);
    return this.#read("answer.der");
  }

  async #openssl(...words: string[]): Promise<void> {
    const env = { ...process.env, OCSP_URL: `${this.url}/ocsp` };
    await run("openssl", words, { cwd: this.#folder, env });
  }

  #read(file: string): Buffer {
    return readFileSync(join(this.#folder, file));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
    rmSync(this.#folder, { recursive: true });
  }
}
