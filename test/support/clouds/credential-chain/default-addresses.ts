// Mocks at the clouds' default addresses, for a process in an empty network namespace. Each source of
// credentials issues a key whose ID names that source.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { text } from "node:stream/consumers";
import { createSecureContext, setDefaultCACertificates } from "node:tls";
import { issue, TestAuthority } from "#test/certificates/test-authority.ts";
import { enterOwnNetwork } from "#test/own-network.ts";
import { cloudTime } from "../api-limits.ts";
import type { ModelResponse } from "../models/model.ts";
import { FILES } from "./environments.ts";
import { resolveToLoopback } from "./loopback-names.ts";

const LOCAL_SERVICES = ["169.254.169.254", "169.254.170.2", "169.254.170.23", "100.100.100.200"];
const YEAR_MS = 365 * 86_400_000;

export interface Observed {
  issuer?: string;
  kms?: { identity: string; endpoint: string; region: string };
}

export class DefaultAddresses {
  /** The mocks' observations since it was last replaced. */
  observed: Observed = {};
  readonly caPem: string;

  private constructor(caPem: string) {
    this.caPem = caPem;
  }

  /** The servers last until the process exits. @param model responds instead of AWS and Alibaba Cloud */
  static async start(
    model?: (request: IncomingMessage, body: string) => ModelResponse,
  ): Promise<DefaultAddresses> {
    enterOwnNetwork();
    for (const address of LOCAL_SERVICES) execFileSync("ip", ["address", "add", address, "dev", "lo"]);
    resolveToLoopback();
    const validity = { notBefore: new Date(0), notAfter: new Date(Date.now() + YEAR_MS) };
    const authority = new TestAuthority(
      "CN=mock",
      await issue({ subject: "CN=mock", isCa: true, ...validity }),
    );
    const mocks = new DefaultAddresses(authority.own.pem);
    const listener: RequestListener = async (request, response) => {
      // A client may give up while it sends.
      const body = await text(request).catch(() => undefined);
      if (body === undefined) return;
      const own = model ? undefined : mocks.#respond(request, body);
      const [status, content, headers] = model?.(request, body) ?? [own === undefined ? 404 : 200, own];
      response.writeHead(status, { Connection: "close", ...headers });
      response.end(typeof content === "object" ? JSON.stringify(content) : content);
    };
    const secure = createSecureServer(
      {
        async SNICallback(value, done) {
          const { pem, keyPem } = await authority.issue({ names: [{ type: "dns", value }], ...validity });
          done(null, createSecureContext({ cert: pem, key: keyPem }));
        },
      },
      listener,
    );
    await once(createServer(listener).listen(80, "0.0.0.0"), "listening");
    await once(secure.listen(443, "127.0.0.1"), "listening");
    return mocks;
  }

  /** Makes the mocks' CA one of the process's default roots. */
  trust(): void {
    setDefaultCACertificates([this.caPem]);
  }

  #respond(request: IncomingMessage, body: string): string | object | undefined {
    const { host = "", authorization = "" } = request.headers;
    const { pathname, searchParams } = new URL(request.url ?? "", "http://mock");
    const operation = request.headers["x-amz-target"];
    if (operation) {
      const [, identity = "", region = ""] = /Credential=([^/]+)\/\d+\/([^/]+)/.exec(authorization) ?? [];
      this.observed.kms = { identity, endpoint: host, region };
      const { Plaintext, CiphertextBlob } = JSON.parse(body);
      return { KeyId: "key", CiphertextBlob: Plaintext, Plaintext: CiphertextBlob };
    }
    if (pathname === "/latest/api/token") return "session";
    if (pathname.endsWith("/security-credentials/")) return "node";
    if (pathname.endsWith("/security-credentials/node")) return this.#grant("instance", host);
    if (host === "169.254.170.2" || (host === "169.254.170.23" && authorization === FILES["pod-identity"]))
      return this.#grant("container", host);
    const given = new URLSearchParams([...searchParams, ...new URLSearchParams(body)]);
    if ((given.get("WebIdentityToken") ?? given.get("OIDCToken")) !== FILES.token) return undefined;
    const Credentials = this.#grant(`role-${given.get("RoleArn")?.split("/")[1]}`, host);
    if (given.has("OIDCToken")) return { Credentials };
    const members = Object.entries(Credentials).map(([name, value]) => `<${name}>${value}</${name}>`);
    const action = "AssumeRoleWithWebIdentity";
    return `<${action}Response><${action}Result><Credentials>${members.join("")}</Credentials></${action}Result></${action}Response>`;
  }

  /** Has the members that any of the services returns. */
  #grant(AccessKeyId: string, host: string): object {
    this.observed.issuer = host;
    const secrets = { SecretAccessKey: "s", AccessKeySecret: "s" };
    const tokens = { Token: "t", SessionToken: "t", SecurityToken: "t" };
    return {
      Code: "Success",
      AccessKeyId,
      ...secrets,
      ...tokens,
      Expiration: cloudTime(Date.now() + 3_600_000),
    };
  }
}
