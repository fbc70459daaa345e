// MFA methods of external services: they notify the user's phone while the server waits.

interface CommonSettings {
  readonly id: string;
  /** "" for none. */
  readonly name: string;
  /** The user name at the service, with policy templates. "": the entity's name. */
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
  /** The parent domain of the organization's host, such as `okta.com`, or the URL of a custom domain. */
  readonly baseUrl: string;
  /** Look users up by primary email address instead of login. */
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

/** The user who logs in, as the service knows them. */
export interface VerificationInput {
  readonly username: string;
  /** The client's address. */
  readonly address: string;
  /** "": the user confirms on the phone. */
  readonly code: string;
}

/** The service denied the login. The message is shown to the user, and contains no secret. */
export class MfaRejection extends Error {}
