// The audit entries of one request: the request as it was authorized, then its response or error.
import type { Operation } from "#sdk/logical/operation.ts";
import type { AuditLog, AuditOutcome, AuditSubject } from "../model/audit-log.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { RoutedRequest } from "./routed-request.ts";

export class AuditTrail {
  readonly #audit: AuditLog;
  readonly #routed: RoutedRequest;
  #subject: AuditSubject | undefined;
  #isRejected = false;

  /** @param routed its principal and route may be set later */
  constructor(audit: AuditLog, routed: RoutedRequest) {
    this.#audit = audit;
    this.#routed = routed;
  }

  request(operation: Operation): Promise<void> {
    return this.#begin(operation, {});
  }

  async respond(result: CoreResponse): Promise<void> {
    this.#subject ??= subjectOf(this.#routed, result.operation as Operation);
    await this.#audit.response(this.#subject, { response: result });
  }

  async rejection(error: unknown): Promise<void> {
    // If the request could not be recorded, its error is not recorded either.
    if (this.#isRejected) return;
    if (!this.#subject) await this.#begin(this.#routed.request.operation, { error });
    await this.#audit.response(this.#subject as AuditSubject, { error });
  }

  async #begin(operation: Operation, outcome: AuditOutcome): Promise<void> {
    this.#subject = subjectOf(this.#routed, operation);
    try {
      await this.#audit.request(this.#subject, outcome);
    } catch (error) {
      this.#isRejected = true;
      throw error;
    }
  }
}

function subjectOf({ request, route, principal }: RoutedRequest, operation: Operation): AuditSubject {
  return {
    request,
    operation,
    mount: route?.mount.entry,
    token: principal?.entry,
    policies: principal?.caller.policies ?? [],
    grantedBy: principal?.acl.grantingPolicies?.(request.path),
    remainingUses: principal && principal.entry.usesLeft > 0 ? principal.entry.usesLeft : undefined,
    carriesKeys: route?.match?.path.carriesKeys === true,
    fields: route?.match?.path.fields,
  };
}
