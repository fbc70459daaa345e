// A node with a CA, and certificates that are revoked by the thousand: the CA's key is known here, so that certificates that are not
// stored need no request of their own.
import { createPrivateKey, createPublicKey } from "node:crypto";
import { pemOf } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { processMicros, rssAnonMiB } from "../process/usage.ts";

const DAY_MS = 86_400_000;
const AT_ONCE = 64;

export interface Cost {
  readonly perSecond: number;
  /** Processor time of the server for one. */
  readonly cpuUs: number;
}

type Made = (at: number) => Promise<string>;

export class RevokingNode implements AsyncDisposable {
  readonly server: UnsealedServer;
  readonly #newCertificate: Made;
  #made = 0;

  private constructor(server: UnsealedServer, newCertificate: Made) {
    this.server = server;
    this.#newCertificate = newCertificate;
  }

  /** `folder` is there and stays. */
  static async start(folder: string): Promise<RevokingNode> {
    const server = await UnsealedServer.start({ folder, tls: false, requestThreads: 0 });
    const { root } = server;
    (await root.put("/v1/sys/mounts/kv", { type: "kv", options: { version: "2" } })).expect(204);
    (await root.put("/v1/sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } })).expect(204);
    const ca = { common_name: "Bench Root", key_type: "ec", ttl: "87600h" };
    const made = (await root.put("/v1/pki/root/generate/exported", ca)).expect(200).data;
    for (const [name, isFleeting] of Object.entries({ stored: false, fleeting: true })) {
      const role = { key_type: "ec", allow_any_name: true, ttl: "24h", no_store: isFleeting };
      (await root.put(`/v1/pki/roles/${name}`, role)).expect(200);
    }
    return new RevokingNode(server, await maker(made.certificate, made.private_key));
  }

  /** Revokes so many certificates that the node has never seen. */
  async revokeNew(count: number): Promise<Cost> {
    const from = this.#made;
    this.#made += count;
    return this.cost(count, async (at) => {
      const certificate = await this.#newCertificate(from + at);
      return this.server.root.put("/v1/pki/revoke", { certificate });
    });
  }

  /** Has the server answer so many requests, some at a time. */
  async cost(count: number, ask: (at: number) => Promise<HttpResponse>): Promise<Cost> {
    let next = 0;
    const { pid } = this.server.process;
    const [startedMs, startedMicros] = [performance.now(), processMicros(pid)];
    const work = async (): Promise<void> => {
      while (next < count) (await ask(next++)).expect(200, 204);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    const seconds = (performance.now() - startedMs) / 1000;
    return { perSecond: count / seconds, cpuUs: (processMicros(pid) - startedMicros) / count };
  }

  get memoryMiB(): number {
    return rssAnonMiB(this.server.process.pid);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.server[Symbol.asyncDispose]();
  }
}

async function maker(caPem: string, keyPem: string): Promise<Made> {
  const ca = readCertificate(caPem);
  if (!ca) throw new TypeError("the CA's certificate cannot be read");
  const privateKey = createPrivateKey(keyPem);
  const signer = signerOf(AsymmetricKey.ofPair({ privateKey, publicKey: createPublicKey(privateKey) }));
  const publicKey = (await makeKey({ type: "ec", bits: 256 })).publicDer();
  const subject = writeName([]);
  const nowMs = Date.now();
  return async (at) => {
    const serialNumber = new Uint8Array(20);
    new DataView(serialNumber.buffer).setUint32(0, 0x10_00_00_00 + at);
    const der = await signCertificate(
      {
        serialNumber,
        issuer: sequence(ca.subject),
        subject,
        notBeforeMs: nowMs - DAY_MS,
        notAfterMs: nowMs + DAY_MS,
        publicKey,
        extensions: [],
      },
      signer,
    );
    return pemOf("CERTIFICATE", der);
  };
}

/** Of a certificate that the server has answered. */
export function serialOf({ data }: HttpResponse): string {
  return data.serial_number;
}
