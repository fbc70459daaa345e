// Responds to an AdmissionReview:
// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
import type { Logger } from "#lib/base/logger.ts";
import type { InjectionMetrics } from "#lib/metrics/injection-metrics.ts";
import { type Injection, type InjectionDefaults, injectAgent } from "../pod/inject-agent.ts";
import { MalformedReview, membersOf, podOf } from "../pod/pod.ts";
import { Rejection } from "../pod/rejection.ts";

export interface ReviewerOptions {
  readonly defaults: InjectionDefaults;
  readonly logger: Logger;
  readonly metrics: InjectionMetrics | undefined;
}

type Members = Readonly<Record<string, unknown>>;

interface Subject {
  readonly namespace: string;
  /** Empty if the API server has not named the pod yet. */
  readonly pod: string;
}

export class Reviewer {
  readonly #options: ReviewerOptions;

  constructor(options: ReviewerOptions) {
    this.#options = options;
  }

  /** @returns the response to send. @throws MalformedReview */
  respond(review: unknown): object {
    const { kind, apiVersion, request } = membersOf(review, "the review");
    const asked = membersOf(request, "request");
    const response = { uid: textOf(asked.uid), ...this.#evaluate(asked) };
    // Echoes the request's version, which the API server is sure to support.
    return {
      kind: textOf(kind) || "AdmissionReview",
      apiVersion: textOf(apiVersion) || "admission.k8s.io/v1",
      response,
    };
  }

  #evaluate(request: Members): Members {
    const subject = { namespace: textOf(request.namespace), pod: nameOf(request.object) };
    try {
      const pod = podOf(request.object);
      const injection = injectAgent(pod, subject.namespace, this.#options.defaults);
      if (injection === undefined) return { allowed: true };
      this.#report(subject, injection);
      const patch = Buffer.from(JSON.stringify(injection.patch)).toString("base64");
      const { warnings } = injection;
      return { allowed: true, patch, patchType: "JSONPatch", ...(warnings.length > 0 && { warnings }) };
    } catch (error) {
      return this.#rejection(subject, error);
    }
  }

  #report(subject: Subject, { mode, warnings }: Injection): void {
    const { logger, metrics } = this.#options;
    for (const warning of warnings) logger.warn(warning, { ...subject });
    logger.info("added agents to a pod", { ...subject, init: mode.hasInit, resident: mode.hasResident });
    if (!mode.hasInit && !mode.hasResident) return;
    const one = mode.hasInit ? "init_only" : "sidecar_only";
    metrics?.injected(subject.namespace, mode.hasInit && mode.hasResident ? "init_and_sidecar" : one);
  }

  #rejection(subject: Subject, error: unknown): Members {
    const { logger, metrics } = this.#options;
    if (!(error instanceof Rejection || error instanceof MalformedReview)) throw error;
    const remedy = error instanceof Rejection ? error.remedy : undefined;
    logger.warn("rejected a pod", { ...subject, reason: error.message, remedy });
    metrics?.rejected(subject.namespace);
    return {
      allowed: false,
      status: { metadata: {}, message: error.message },
      ...(remedy !== undefined && { warnings: [remedy] }),
    };
  }
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function nameOf(object: unknown): string {
  const { name, generateName } = (object as { metadata?: Members } | undefined)?.metadata ?? {};
  return textOf(name) || textOf(generateName);
}
