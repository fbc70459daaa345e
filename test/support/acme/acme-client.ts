// A client of ACME that shows every step, for a server whose address is https://pki.example.
import assert from "node:assert/strict";
import { createHash, createPrivateKey, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { pemOf } from "#lib/base/pem.ts";
import { extension, subjectNamesExtension } from "#lib/crypto/x509/extensions.ts";
import { NO_NAMES } from "#lib/crypto/x509/general-names.ts";
import { writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import { octetString } from "#lib/crypto/x509/write-der.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import type { Hosts } from "./hosts.ts";

export const ACME_BASE = "https://pki.example/v1/pki";

export type AcmeResponse = Pick<TestResponse, "status" | "headers" | "body">;

/** The server: a core, or the nodes of a cluster. */
export interface AcmeServer {
  request(asked: { method: "GET"; path: string; token: null }): Promise<AcmeResponse>;
  post(path: string, body: Record<string, string>, token: null): Promise<AcmeResponse>;
}

const encoded = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");

export class AcmeClient {
  readonly server: AcmeServer;
  readonly directory: string;
  readonly key: KeyObject;
  kid = "";

  constructor(server: AcmeServer, directory = "acme", key?: KeyObject) {
    this.server = server;
    this.directory = directory;
    this.key = key ?? generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  }

  get jwk(): Record<string, unknown> {
    const { crv, kty, x, y } = this.key.export({ format: "jwk" });
    return { crv, kty, x, y };
  }

  get thumbprint(): string {
    return createHash("sha256").update(JSON.stringify(this.jwk)).digest("base64url");
  }

  async nonce(): Promise<string> {
    const path = `pki/${this.directory}/new-nonce`;
    const { headers } = await this.server.request({ method: "GET", path, token: null });
    return headers["Replay-Nonce"] ?? "";
  }

  signed(header: object, payload: unknown): Record<string, string> {
    const protectedText = encoded({ alg: "ES256", ...header });
    const text = payload === undefined ? "" : encoded(payload);
    const input = Buffer.from(`${protectedText}.${text}`);
    const signature = sign("sha256", input, { key: this.key, dsaEncoding: "ieee-p1363" }).toString(
      "base64url",
    );
    return { protected: protectedText, payload: text, signature };
  }

  /** @param url whole, or below the directory. @param payload absent: a read */
  async send(url: string, payload?: unknown, header: object = {}): Promise<AcmeResponse> {
    const whole = url.startsWith("https:") ? url : `${ACME_BASE}/${this.directory}/${url}`;
    const who = this.kid === "" ? { jwk: this.jwk } : { kid: this.kid };
    const body = this.signed({ nonce: await this.nonce(), url: whole, ...who, ...header }, payload);
    return this.server.post(whole.replace("https://pki.example/v1/", ""), body, null);
  }

  async register(more: object = {}): Promise<AcmeResponse> {
    const response = await this.send("new-account", { termsOfServiceAgreed: true, ...more });
    this.kid = response.headers.Location ?? "";
    return response;
  }

  async order(...names: string[]): Promise<AcmeResponse> {
    return this.send("new-order", { identifiers: names.map((value) => ({ type: "dns", value })) });
  }

  /** A signing request in base64url, and its key. */
  async csr(names: readonly string[], more: object = {}): Promise<{ csr: string; pem: string }> {
    const key = await makeKey({ type: "ec", bits: 256 });
    const extensions = [
      subjectNamesExtension({ ...NO_NAMES, dns: names, ...more }, true) ?? new Uint8Array(),
    ];
    const content = { subject: writeName([]), publicKey: key.toBytes().publicKey, extensions };
    const der = await writeCertificateRequest(content, signerOf(key));
    return { csr: Buffer.from(der).toString("base64url"), pem: pemOf("PRIVATE KEY", key.toBytes().secret) };
  }
}

/** Shows what each kind of challenge wants to see, and has the server look. */
export async function prove(
  hosts: Hosts,
  client: AcmeClient,
  url: string,
  type: string,
): Promise<AcmeResponse> {
  return client.send(await show(hosts, client, url, type), {});
}

/** @returns the challenge's address */
export async function show(hosts: Hosts, client: AcmeClient, url: string, type: string): Promise<string> {
  const { body } = await client.send(url);
  const name = body.identifier.value;
  const challenge = body.challenges.find((one: { type: string }) => one.type === type);
  const proof = `${challenge.token}.${client.thumbprint}`;
  hosts.files.set(`${name}/.well-known/acme-challenge/${challenge.token}`, proof);
  hosts.texts.set(`_acme-challenge.${name}`, createHash("sha256").update(proof).digest("base64url"));
  if (type === "tls-alpn-01") {
    const { key, cert } = await provingCertificate(name, proof);
    hosts.showCertificate(key, cert);
  }
  return challenge.url;
}

/** The certificate that proves a name to `tls-alpn-01`. */
async function provingCertificate(name: string, proof: string): Promise<{ key: string; cert: string }> {
  const key = await makeKey({ type: "ec", bits: 256 });
  const subject = writeName([]);
  const digest = createHash("sha256").update(proof).digest();
  const der = await signCertificate(
    {
      serialNumber: Uint8Array.of(1),
      issuer: subject,
      subject,
      notBeforeMs: Date.UTC(2020, 0),
      notAfterMs: Date.UTC(2049, 0),
      publicKey: key.toBytes().publicKey,
      extensions: [
        subjectNamesExtension({ ...NO_NAMES, dns: [name] }, true) ?? new Uint8Array(),
        extension("1.3.6.1.5.5.7.1.31", octetString(digest), true),
      ],
    },
    signerOf(key),
  );
  const secret = pemOf("PRIVATE KEY", key.toBytes().secret);
  assert.ok(createPrivateKey(secret));
  return { key: secret, cert: pemOf("CERTIFICATE", der) };
}
