// A real OpenID provider on loopback, which any password opens.
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { exportJWK, generateKeyPair } from "jose";
import { Provider } from "oidc-provider";

// The package warns about each development default that these tests want, and has no option to stop that.
for (const level of ["info", "warn"] as const) {
  const print = console[level];
  console[level] = (...args: unknown[]) => {
    if (!/oidc-provider (NOTICE|WARNING): (a quick start|default )/.test(String(args[0]))) print(...args);
  };
}

export const CLIENT = { oidc_client_id: "coffer", oidc_client_secret: "client-secret-canary" };

interface ProviderOptions {
  readonly redirectUris: readonly string[];
  /** Settings of the package. */
  readonly configuration?: object;
  readonly client?: object;
}

export class TestProvider implements AsyncDisposable {
  readonly url: string;
  /** Paths that were asked for, in order. */
  readonly asked: string[] = [];
  /** Set to let it answer as a broken proxy does. */
  isAway = false;
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  static async start({ redirectUris, configuration, client }: ProviderOptions): Promise<TestProvider> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const started = new TestProvider(server);
    const { privateKey } = await generateKeyPair("RS256", { extractable: true });
    const provider = new Provider(started.url, {
      clients: [
        {
          client_id: CLIENT.oidc_client_id,
          client_secret: CLIENT.oidc_client_secret,
          redirect_uris: redirectUris,
          grant_types: ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
          response_types: ["code"],
          ...client,
        },
      ],
      cookies: { keys: ["cookie-key-of-the-test"] },
      jwks: { keys: [{ ...(await exportJWK(privateKey)), kid: "one", use: "sig", alg: "RS256" }] },
      claims: { openid: ["sub"], email: ["email"], profile: ["name"], groups: ["groups"] },
      scopes: ["openid", "email", "profile", "groups"],
      features: { deviceFlow: { enabled: true }, userinfo: { enabled: true } },
      findAccount: (_context: unknown, id: string) => ({
        accountId: id,
        claims: () => ({
          sub: id,
          name: `${id} of the test`,
          email: `${id}@example.org`,
          groups: ["ops", "dev"],
        }),
      }),
      ...configuration,
    });
    const respond = provider.callback();
    server.on("request", (incoming, outgoing) => {
      started.asked.push((incoming.url ?? "").split("?")[0] ?? "");
      if (started.isAway) outgoing.writeHead(200, { "content-type": "text/html" }).end("<h1>Sorry");
      else void respond(incoming, outgoing);
    });
    return started;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
