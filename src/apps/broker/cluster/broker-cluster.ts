// The proxy's interface to the cluster, which stores all services, credentials and permissions.
import type { SecureContext } from "node:tls";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import type { RequestRules } from "#lib/broker/request-pattern.ts";
import type { BrokerRejection } from "../broker-rejection.ts";

/** The client of a request, identified by a token that may be bound to addresses. */
export interface Program {
  readonly token: string;
  readonly address: string;
}

/** Where the client puts the placeholder, and the proxy the credential. */
export type Place = "header" | "basic" | "query" | "path" | "aws";

export interface Service extends RequestRules {
  readonly name: string;
  readonly hosts: readonly string[];
  /** Requests that need approval: `POST /repos/*`. */
  readonly approve: readonly string[];
  readonly place: Place;
  /** Names of headers or of a query parameter, separated by commas. */
  readonly placeName: string;
  /** For programs that send the placeholder alone: `Bearer {credential}`. */
  readonly placeFormat: string;
  /** Replaces the client's username; "" keeps it. */
  readonly username: string;
  readonly placeholder: string;
  /** Private networks that the hosts may lead to. */
  readonly allowedAddresses: readonly string[];
  /** Lets the cluster detect that this copy is outdated. */
  readonly digest?: string;
}

export interface Session {
  readonly accessor: string;
  readonly services: readonly Service[];
}

export type Credential = string | AwsCredentials;

export interface Use {
  readonly program: Program;
  readonly accessor: string;
  readonly service: Service;
  /** With its port, unless that is 443. */
  readonly host: string;
  readonly method: string;
  /** As the program sent it, without the query. */
  readonly path: string;
  /** A header, a query parameter or another service's credential may override the method or path. */
  readonly hasOverride?: boolean;
  /** Names of the request's other services. */
  readonly combinedWith?: readonly string[];
}

/** Like every BrokerCluster method, it may throw a BrokerRejection with a message for the client. */
export type OnWait = (reason: BrokerRejection) => void;

export interface BrokerCluster {
  session(program: Program): Promise<Session>;
  /** The same, but the last known session during an outage. Only for requests that get no credential. */
  lastKnownSession(program: Program): Promise<Session>;
  /**
   * Authorizes and audits one request, after approval if required.
   * @param signal cancels the wait. @param onWait is called repeatedly during the wait, and may throw to stop
   * it
   * @throws ServiceChanged
   */
  credential(use: Use, signal: AbortSignal, onWait?: OnWait): Promise<Credential>;
  /** Has a certificate for the host that clients trust. */
  secureContext(host: string): Promise<SecureContext>;
}
