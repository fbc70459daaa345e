// The external systems that both secrets engines and auth methods use.
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";
import { Unavailable } from "./row.ts";
import type { Session } from "./session.ts";

export const LDAP_USER = { name: "ann", password: "ann-password" };

/** @param reason why a counterpart is missing, if it is @throws Unavailable */
export function requireInstalled(reason: string | false): void {
  if (reason) throw new Unavailable(reason);
}

/** @returns the settings for connecting to it */
export async function directory({ services }: Session): Promise<object> {
  requireInstalled(slapdMissing());
  const { name, password } = LDAP_USER;
  const user = `dn: cn=${name},dc=example,dc=org\nobjectClass: person\ncn: ${name}\nsn: ${name}\nuserPassword: ${password}\n`;
  const { url } = services.use(await Slapd.start(user));
  return { ...ADMIN, url, userdn: "dc=example,dc=org", userattr: "cn" };
}
