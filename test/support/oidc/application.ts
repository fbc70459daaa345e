// An application that lets users in with their account elsewhere: a web server of its own, with `openid-client` as in many real ones.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as relyingParty from "openid-client";

interface Registration {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** Further parameters with which it sends users away. */
  readonly asks?: Readonly<Record<string, string>>;
}

interface LoginUnderWay {
  readonly pkceCodeVerifier: string;
  readonly expectedNonce: string;
  readonly expectedState: string;
}

export class ApplicationWithLogin implements AsyncDisposable {
  readonly #server = createServer((request, response) => {
    this.#respond(new URL(request.url ?? "/", this.address)).then(
      ({ location, text }) => {
        if (location) response.writeHead(302, { location }).end();
        else response.writeHead(200, { "content-type": "text/plain" }).end(text);
      },
      (error: Error) => response.writeHead(500).end(`${error.name}: ${error.message}`),
    );
  });
  #login: LoginUnderWay | undefined;
  #registration: Registration | undefined;

  static async start(): Promise<ApplicationWithLogin> {
    const application = new ApplicationWithLogin();
    await new Promise<void>((resolve) => application.#server.listen(0, "127.0.0.1", resolve));
    return application;
  }

  get address(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get redirectUri(): string {
    return `${this.address}/callback`;
  }

  register(registration: Registration): void {
    this.#registration = registration;
  }

  async #respond(asked: URL): Promise<{ location?: string; text?: string }> {
    if (!this.#registration) throw new Error("the application is not registered");
    const { issuer, clientId, clientSecret, asks } = this.#registration;
    const provider = await relyingParty.discovery(new URL(issuer), clientId, clientSecret, undefined, {
      execute: [relyingParty.allowInsecureRequests],
    });
    if (asked.pathname === "/callback") {
      const rejection = asked.searchParams.get("error_description");
      return { text: rejection ? `Refused: ${rejection}` : await this.#greet(provider, asked) };
    }
    const login = {
      pkceCodeVerifier: relyingParty.randomPKCECodeVerifier(),
      expectedNonce: relyingParty.randomNonce(),
      expectedState: relyingParty.randomState(),
    };
    this.#login = login;
    const location = relyingParty.buildAuthorizationUrl(provider, {
      redirect_uri: this.redirectUri,
      scope: "openid profile",
      nonce: login.expectedNonce,
      state: login.expectedState,
      code_challenge: await relyingParty.calculatePKCECodeChallenge(login.pkceCodeVerifier),
      code_challenge_method: "S256",
      ...asks,
    });
    return { location: location.href };
  }

  async #greet(provider: relyingParty.Configuration, back: URL): Promise<string> {
    const tokens = await relyingParty.authorizationCodeGrant(provider, back, this.#login);
    const subject = tokens.claims()?.sub ?? "";
    const { name } = await relyingParty.fetchUserInfo(provider, tokens.access_token, subject);
    return `Hello, ${name}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
