// Forwards a request to a service: parses and authorizes it, adds the credential, and redacts the response.
import type { IncomingMessage } from "node:http";
import { constants, type Http2ServerRequest } from "node:http2";
import { withoutBrackets } from "#lib/base/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { WireResponse } from "#lib/client/transport.ts";
import type { Exchange, HttpResponse } from "#lib/http/exchange.ts";
import { hasBody } from "#lib/http/read-body.ts";
import { tunnel, UPGRADE_HEADERS } from "#lib/http/tunnel.ts";
import type { TakeChannel } from "#lib/http/upgrade.ts";
import { BrokerRejection, rejectionOf, rejectionResponse, ServiceChanged } from "./broker-rejection.ts";
import { type RangedResponse, sendWithWiderRange, withoutRange } from "./byte-ranges.ts";
import type { BrokerCluster, Program, Use } from "./cluster/broker-cluster.ts";
import { requirePlainMessages } from "./content-encoding.ts";
import { chooseServices, overrideFor, servicesOf } from "./credentials/choose-services.ts";
import { formsOfAll } from "./credentials/credential-forms.ts";
import { fetchCredentials } from "./credentials/fetch-credentials.ts";
import { type Filling, fillIn } from "./credentials/fill-in.ts";
import { webSocketCleaner } from "./credentials/message-cleaner.ts";
import type { RequestHead } from "./credentials/place-credential.ts";
import { authorityOf, type Destination, readHead } from "./credentials/request-head.ts";
import { ResponseCleaner } from "./credentials/response-cleaner.ts";
import { discardRest } from "./early-response.ts";
import { networksOf, type OtherHosts } from "./listener/other-hosts.ts";
import type { Origins, Owner } from "./origin/origins.ts";
import { cleanHeaders, passBack, rejectedUpgrade } from "./pass-back.ts";
import { WaitingBodies } from "./waiting-bodies.ts";

/** What the proxy knows of a connection before its first request. */
export interface Connection {
  readonly program: Program;
  readonly destination: Destination;
}

export interface ForwarderOptions {
  readonly cluster: BrokerCluster;
  readonly origins: Origins;
  readonly otherHosts: OtherHosts;
  readonly logger: Logger;
}

interface JudgedRequest {
  readonly head: RequestHead;
  readonly uses: readonly Use[];
  readonly owner: Owner;
}

interface Sending {
  readonly source: IncomingMessage;
  readonly destination: Destination;
  readonly signal: AbortSignal;
  /** Called when the client may send the body. */
  readonly onAdmitted: () => void;
}

interface Received extends RangedResponse {
  readonly cleaner: ResponseCleaner;
}

/** Not gRPC-Web, which exists for hosts without HTTP/2. */
const NEEDS_HTTP2 = /^application\/grpc(?!-web)/;

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #waiting = new WaitingBodies();

  constructor(options: ForwarderOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async forward(exchange: Exchange, { program, destination }: Connection): Promise<void> {
    const { incoming, outgoing } = exchange;
    const leaving = new AbortController();
    outgoing.once("close", () => {
      // Not `writableFinished`, which is also true for an HTTP/2 stream that the client has reset.
      if (!outgoing.writableEnded) leaving.abort();
    });
    releaseHttp2Stream(incoming, () => leaving.abort());
    const onAdmitted = (): void => {
      if (incoming.headers.expect !== undefined) outgoing.writeContinue();
    };
    try {
      const sending = { source: incoming, destination, signal: leaving.signal, onAdmitted };
      const { cleaner, ...ranged } = await withCurrentServices(async () =>
        this.#send(await this.#judge(incoming, { program, destination }), sending),
      );
      discardRest(incoming, outgoing);
      await passBack(ranged, outgoing, cleaner, leaving.signal);
      if (hasBody(incoming) && !incoming.readableEnded) {
        // An incomplete upload would keep its connection to the host.
        leaving.abort();
        incoming.unpipe().resume();
      }
    } catch (error) {
      if (outgoing.headersSent || outgoing.destroyed) {
        // Only the log can state the reason after the headers were sent.
        if (outgoing.headersSent && error instanceof BrokerRejection)
          this.#rejection(incoming, destination, error);
        outgoing.destroy();
        return;
      }
      const { status, contentType = "", headers, body } = this.#rejection(incoming, destination, error);
      discardRest(incoming, outgoing);
      // A response that could not be sent leaves its headers behind, and they would fail this one too.
      for (const name of outgoing.getHeaderNames()) outgoing.removeHeader(name);
      outgoing.writeHead(status, { ...headers, "content-type": contentType });
      // Node ends the stream with a separate frame, so gRPC clients read the status only in trailers.
      if (headers?.["grpc-status"] !== undefined) outgoing.addTrailers(headers);
      outgoing.end(body);
    }
  }

  /** A request for a WebSocket. Never rejects. */
  async upgrade(
    incoming: IncomingMessage,
    { program, destination }: Connection,
  ): Promise<HttpResponse | TakeChannel> {
    const leaving = new AbortController();
    const abort = (): void => leaving.abort();
    // The socket is half-open, so a client that leaves during the handshake does not close it.
    incoming.socket.once("close", abort).once("end", abort);
    try {
      const sending = { source: incoming, destination, signal: leaving.signal, onAdmitted: () => undefined };
      const { response, cleaner } = await withCurrentServices(async () => {
        const judged = await this.#judge(incoming, { program, destination });
        // Compressed messages could not be redacted.
        const { "sec-websocket-extensions": _, ...headers } = withoutRange(judged.head).headers;
        const head = { ...judged.head, headers: { ...headers, ...Object.fromEntries(UPGRADE_HEADERS) } };
        return this.#send({ ...judged, head }, sending);
      });
      if (response.channel === undefined) return await rejectedUpgrade(response, cleaner, leaving.signal);
      const between = cleaner.isIdle ? [] : [webSocketCleaner(cleaner)];
      return tunnel(response.channel, { headers: cleanHeaders(response.headers, cleaner) }, ...between);
    } catch (error) {
      return this.#rejection(incoming, destination, error);
    } finally {
      incoming.socket.off("end", abort);
    }
  }

  async #judge(incoming: IncomingMessage, { program, destination }: Connection): Promise<JudgedRequest> {
    const head = readHead(incoming, destination);
    const { cluster } = this.#options;
    const isPlain = destination.scheme === "http";
    const session = isPlain ? cluster.lastKnownSession(program) : cluster.session(program);
    const { accessor, services } = await this.#waiting.during(incoming, session);
    if (isPlain) {
      const { host } = destination;
      if (servicesOf(services, { host, port: 443 }).length > 0)
        throw new BrokerRejection(403, `credentials are never sent in plain text: use https://${host}`);
      return {
        head,
        uses: [],
        owner: { name: accessor, networks: networksOf(this.#options.otherHosts, host) },
      };
    }
    const ofHost = servicesOf(services, destination);
    const [path = ""] = head.target.split("?");
    const asked = { program, accessor, host: authorityOf(destination), method: head.method, path };
    const chosen = chooseServices(ofHost, head);
    const uses = chosen.map((service) => {
      const combinedWith = chosen.filter((other) => other !== service).map(({ name }) => name);
      const hasOverride = overrideFor(service, chosen, head) !== undefined;
      return { ...asked, service, hasOverride, combinedWith };
    });
    return {
      head,
      uses,
      owner: { name: accessor, networks: ofHost.flatMap((service) => service.allowedAddresses) },
    };
  }

  async #send({ head, uses, owner }: JudgedRequest, sending: Sending): Promise<Received> {
    const { origins } = this.#options;
    const { source, destination, signal, onAdmitted } = sending;
    const fillings = await this.#fillings(uses, sending);
    if (signal.aborted) throw new BrokerRejection(400, "the client canceled the request");
    onAdmitted();
    const { scheme, host, port } = destination;
    const origin = `${scheme}://${authorityOf(destination)}`;
    const address = {
      scheme,
      host: withoutBrackets(host),
      port,
      socketPath: undefined,
      basePath: "",
    };
    const isGrpc = NEEDS_HTTP2.test(head.headers["content-type"] ?? "");
    const send = async (sent: RequestHead): Promise<WireResponse> => {
      const filled = await fillIn(sent, fillings, { source, origin });
      const response = await origins.send({ method: head.method, address, signal, ...filled }, owner, isGrpc);
      if (fillings.length > 0) requirePlainMessages(response);
      return response;
    };
    const cleaner = new ResponseCleaner(formsOfAll(head, fillings), fillings.some(isSent));
    if (cleaner.isIdle || isS3Part(head, fillings)) return { response: await send(head), cleaner };
    const options = {
      margin: cleaner.maxMatchBytes,
      decompresses: cleaner.wasSent,
      isRepeatable: head.method === "GET" && !hasBody(source),
    };
    return { ...(await sendWithWiderRange(head, options, send)), cleaner };
  }

  #fillings(uses: readonly Use[], { source, signal }: Sending): Promise<readonly Filling[]> {
    const onWait = (reason: BrokerRejection): void => this.#waiting.requireBuffered(source, reason);
    return this.#waiting.during(source, fetchCredentials(this.#options.cluster, uses, { signal, onWait }));
  }

  #rejection({ method, headers }: IncomingMessage, { host }: Destination, error: unknown): HttpResponse {
    const rejection = rejectionOf(error);
    // The path may hold a credential that the program should not have had.
    if (rejection) this.#options.logger.info("rejected", { host, method, reason: rejection.message });
    else this.#options.logger.error("request failed", { host, method, reason: String(error) });
    return rejectionResponse(rejection, headers);
  }
}

const MAX_ATTEMPTS = 3;

/** Repeating is safe: without a credential, nothing was sent and no body was consumed. */
async function withCurrentServices(checkAndSend: () => Promise<Received>): Promise<Received> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await checkAndSend();
    } catch (error) {
      if (!(error instanceof ServiceChanged) || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

/** A static AWS key signs the request but is never sent. */
function isSent({ credential }: Filling): boolean {
  return typeof credential === "string" || Boolean(credential.sessionToken);
}

/** An S3 part's range cannot be widened, but its bounds were fixed at upload, not by this client. */
function isS3Part({ target, headers }: RequestHead, fillings: readonly Filling[]): boolean {
  const isAws = fillings.every(({ credential }) => typeof credential !== "string");
  return isAws && /[?&]partNumber=\d/.test(target) && headers.range === undefined;
}

/** Node keeps a stream and its memory until the request body is read. @param cancel the upstream request */
function releaseHttp2Stream(incoming: IncomingMessage, cancel: () => void): void {
  const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
  // After a reset without an error code, Node would present a truncated body as complete.
  stream?.once("aborted", cancel);
  stream?.once("finish", () => {
    if (!hasBody(incoming) || incoming.readableEnded) return;
    cancel();
    incoming.unpipe().resume();
  });
  // If an API responds before reading an upload, clients wait for a stream reset (RFC 9113 §8.1).
  // Node sends the response's last frame one turn after this event.
  stream?.once("wantTrailers", () =>
    setImmediate(() => {
      if (!stream.destroyed && !stream.state.remoteClose) stream.close(constants.NGHTTP2_NO_ERROR);
    }),
  );
}
