// Serves the methods of proto/members.proto to members that have proved that they hold the root key.
import { type Server, type ServerUnaryCall, type sendUnaryData, status } from "@grpc/grpc-js";
import type { ForwardingService } from "#cluster/forwarding/receiver/forwarding-service.ts";
import type { Logger } from "#lib/base/logger.ts";
import { resendRuleOf, VaultError } from "#lib/base/vault-error.ts";
import { faultText } from "#lib/http/app.ts";
import { byteMethod } from "#raft/grpc/byte-methods.ts";
import { MEMBER_METHODS, type MemberHandlers, type MethodName, pathOf } from "./member-methods.ts";

export class MemberService {
  readonly #handlers: MemberHandlers;
  readonly #streams: ForwardingService;
  readonly #logger: Logger;

  constructor(handlers: MemberHandlers, streams: ForwardingService, logger: Logger) {
    this.#handlers = handlers;
    this.#streams = streams;
    this.#logger = logger;
  }

  addTo(server: Server): void {
    for (const name of Object.keys(MEMBER_METHODS) as MethodName[]) {
      const serve = (call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>): void => {
        if (!this.#streams.isProved(call.metadata))
          respond({
            code: status.PERMISSION_DENIED,
            details: "the caller has not proved that it holds the root key",
          });
        else
          this.#serve(name, call.request).then(
            (response) => respond(null, response),
            (error: unknown) => respond(this.#statusOf(error)),
          );
      };
      server.addService({ [name]: byteMethod(pathOf(name)) }, { [name]: serve });
    }
  }

  async #serve<Name extends MethodName>(name: Name, bytes: Buffer): Promise<Buffer> {
    const { request, response } = MEMBER_METHODS[name];
    return Buffer.from(response.encode(await this.#handlers[name](request.decode(bytes))));
  }

  #statusOf(error: unknown): { code: status; details: string } {
    if (error instanceof VaultError && error.code !== "internal") {
      const isFinal = resendRuleOf(error) === "never";
      return { code: isFinal ? status.FAILED_PRECONDITION : status.UNAVAILABLE, details: error.message };
    }
    this.#logger.error("request failed", { error: faultText(error) });
    return { code: status.INTERNAL, details: "the request failed on that node: check its log" };
  }
}
