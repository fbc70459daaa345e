// Measures a node before and after there are very many revoked certificates.
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { writeOcspRequest } from "#lib/crypto/x509/ocsp.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { atMost, median, type Report } from "../report/report.ts";
import { type Cost, type RevokingNode, serialOf } from "./revoking-node.ts";

const PARTS = 4;
const TRIES = 5;
/** "About as much as two kv writes". */
const MOST_OF_TWO_WRITES = 1.25;
const MAX_GROWTH_MIB = 64;

export class RevocationRun {
  readonly #node: RevokingNode;
  readonly #report: Report;
  readonly #sample: number;
  readonly #costs: number[] = [];
  readonly #memory: number[] = [];

  constructor(node: RevokingNode, report: Report, sample: number) {
    this.#node = node;
    this.#report = report;
    this.#sample = sample;
  }

  async fill(certificates: number): Promise<void> {
    for (let part = 1; part <= PARTS; part++) {
      const cost = await this.#node.revokeNew(Math.round(certificates / PARTS));
      this.#note(`certificates that were not stored, part ${part} of ${PARTS}`, cost);
    }
  }

  async measure(when: string): Promise<void> {
    const { root } = this.#node.server;
    const serials: string[] = [];
    const issue = (role: string) => async () => {
      const response = await root.put(`/v1/pki/issue/${role}`, { common_name: "www.example.org" });
      if (role === "stored") serials.push(serialOf(response));
      return response;
    };
    this.#note(`issue without storing, ${when}`, await this.#node.cost(this.#sample, issue("fleeting")));
    this.#note(`issue, ${when}`, await this.#node.cost(this.#sample, issue("stored")));
    const data = { username: "app", password: "s3cr3t-0123456789" };
    const write = await this.#node.cost(this.#sample, (at) => root.put(`/v1/kv/data/app/${at}`, { data }));
    this.#note(`kv2 write, ${when}`, write);
    const revoke = await this.#node.cost(serials.length, (at) =>
      root.put("/v1/pki/revoke", { serial_number: serials[at] }),
    );
    this.#note(`revoke, ${when}`, revoke);
    this.#costs.push(revoke.cpuUs / (2 * write.cpuUs));
    await this.#lists(when);
    await this.#responses(when, serials);
  }

  async afterRestart(): Promise<void> {
    const { server } = this.#node;
    await server.process.restart();
    await server.unseal();
    this.#report.rows.push({
      name: "first list after a restart",
      figures: { ms: await this.#time("/v1/pki/crl") },
    });
  }

  evaluate(): void {
    const [before = 0, after = 0] = this.#memory;
    this.#report.gates = [
      ...this.#costs.map((cost, at) =>
        atMost(`revoke, of two kv2 writes, ${at === 0 ? "with none" : "with all"}`, cost, MOST_OF_TWO_WRITES),
      ),
      atMost("memory: growth in MiB", after - before, MAX_GROWTH_MIB),
    ];
  }

  /** Each list is asked for after one more revocation. */
  async #lists(when: string): Promise<void> {
    const { root } = this.#node.server;
    const times: number[] = [];
    for (let turn = 0; turn <= TRIES; turn++) {
      await this.#node.revokeNew(1);
      times.push(await this.#time("/v1/pki/crl"));
    }
    const [firstMs = 0, ...others] = times;
    const bytes = (await root.get("/v1/pki/crl")).expect(200).bytes.length;
    const pageMs = await this.#time("/v1/pki/certs/revoked?list=true&limit=1000");
    const memoryMiB = this.#node.memoryMiB;
    this.#memory.push(memoryMiB);
    const figures = { firstMs, nextMs: median(others), bytes, pageMs, memoryMiB };
    this.#report.rows.push({ name: `list, ${when}`, figures });
  }

  async #time(path: string): Promise<number> {
    const startedMs = performance.now();
    (await this.#node.server.root.get(path)).expect(200);
    return performance.now() - startedMs;
  }

  async #responses(when: string, serials: readonly string[]): Promise<void> {
    const { root } = this.#node.server;
    const ca = readCertificate((await root.get("/v1/pki/cert/ca")).data.certificate);
    if (!ca) throw new TypeError("the CA's certificate cannot be read");
    const authority = { name: sequence(ca.subject), publicKey: sequence(ca.publicKey) };
    const questions = serials.map((serial) =>
      writeOcspRequest(authority, Buffer.from(serial.replaceAll(":", ""), "hex")),
    );
    const headers = { "Content-Type": "application/ocsp-request" };
    const cost = await this.#node.cost(questions.length, (at) =>
      root.send({ method: "POST", path: "/v1/pki/ocsp", body: questions[at], headers }),
    );
    this.#note(`OCSP, ${when}`, cost);
  }

  #note(name: string, { perSecond, cpuUs }: Cost): void {
    console.error(`${name}: ${Math.round(perSecond)}/s`);
    this.#report.rows.push({ name, figures: { perSecond, cpuUs } });
  }
}
