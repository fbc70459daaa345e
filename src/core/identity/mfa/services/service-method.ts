// Other services' MFA methods: they notify the person's phone, and this server waits for the answer.

interface CommonSettings {
  readonly id: string;
  /** "" for none. */
  readonly name: string;
  /** The person's name at the service, with expressions as in policies. "": the name of the entity. */
  readonly usernameFormat: string;
}

export interface DuoMethod extends CommonSettings {
  readonly type: "duo";
  readonly integrationKey: string;
  readonly secretKey: string;
  /** Such as `api-1234.duosecurity.com`. */
  readonly apiHostname: string;
  /** Shown on the phone: `from=…&domain=…`, encoded as in a query. */
  readonly pushInfo: string;
  readonly usesPasscode: boolean;
}

export interface OktaMethod extends CommonSettings {
  readonly type: "okta";
  readonly orgName: string;
  readonly apiToken: string;
  /** Such as `okta.com`, below which the organization has its host; or the address of a domain of its own. */
  readonly baseUrl: string;
  /** People are found by their first mail address in place of their login. */
  readonly byPrimaryEmail: boolean;
}

/** These settings come from the properties file that PingID gives its customers. */
export interface PingidMethod extends CommonSettings {
  readonly type: "pingid";
  readonly base64Key: string;
  readonly token: string;
  readonly orgAlias: string;
  readonly idpUrl: string;
  readonly adminUrl: string;
  readonly authenticatorUrl: string;
  readonly usesSignature: boolean;
}

export type ServiceMethod = DuoMethod | OktaMethod | PingidMethod;
export type ServiceType = ServiceMethod["type"];

/** Somebody who logs in, as the service knows them. */
export interface VerificationInput {
  readonly username: string;
  /** Of the client. */
  readonly address: string;
  /** "": the person answers on the phone. */
  readonly code: string;
}

/** The service denied the login. The message is shown to the person, and contains no secret. */
export class MfaRejection extends Error {}
