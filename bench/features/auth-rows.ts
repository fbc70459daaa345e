// The rows of auth methods and tokens.
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { radiusResponse } from "#test/radius/radius-response.ts";
import { kubernetesLogin } from "../load/kubernetes-login.ts";
import { prepareTeams, TEAMS } from "../memory/team-members.ts";
import { directory, LDAP_USER } from "./counterparts.ts";
import { counts, type Operation, type Row, sized, times } from "./row.ts";
import type { Session } from "./session.ts";

const POLICIES = counts(1, 100, "policies");

function login(s: Session, path: string, body: object): Operation {
  return async () => assert.ok((await s.write(path, body)).auth.client_token);
}

async function approle(s: Session): Promise<void> {
  await s.mount("auth", "approle");
  await s.prepare("auth/approle/role/app", { role_id: "app", token_policies: "app" });
}

/** Also creates the policies `team-0`, `team-1` and so on. */
const teams = (s: Session) => prepareTeams(s.root);

async function tokenSettings(s: Session, count: number): Promise<object> {
  await s.once(teams);
  return { policies: times(count, (at) => `team-${at}`), ttl: "1h" };
}

async function newToken(s: Session, count = POLICIES.small): Promise<string> {
  return (await s.prepare("auth/token/create", await tokenSettings(s, count))).auth.client_token;
}

export const AUTH_ROWS: Record<string, Row> = {
  ...sized("token create", POLICIES, async (s, count) =>
    login(s, "auth/token/create", await tokenSettings(s, count)),
  ),
  ...sized("token lookup", POLICIES, async (s, count) => {
    const token = await newToken(s, count);
    const cli = ["token", "lookup", token];
    return async () => assert.equal((await s.write("auth/token/lookup", { token }, { cli })).data.id, token);
  }),
  "token renew": async (s) => login(s, "auth/token/renew", { token: await newToken(s) }),
  "token revoke": async (s) => async () => s.write("auth/token/revoke", { token: await newToken(s) }),
  "approle secret id": async (s) => {
    await s.once(approle);
    return async () =>
      assert.ok((await s.write("auth/approle/role/app/secret-id", { ttl: "1h" })).data.secret_id);
  },
  "approle login": async (s) => {
    await s.once(approle);
    const { secret_id } = (await s.prepare("auth/approle/role/app/secret-id")).data;
    return login(s, "auth/approle/login", { role_id: "app", secret_id });
  },
  "userpass login": async (s) => {
    const body = { password: s.text(16) };
    await s.mount("auth", "userpass");
    await s.prepare("auth/userpass/users/app", body);
    return login(s, "auth/userpass/login/app", body);
  },
  ...sized("jwt login", counts(1, TEAMS, "groups"), async (s, count) => {
    const bodyOf = await s.once(teams);
    return login(
      s,
      "auth/sso/login",
      await bodyOf(
        s.text(8),
        times(count, (at) => at),
      ),
    );
  }),
  "kubernetes login": async (s) => {
    const setup = { write: s.prepare.bind(s), ca: s.ca, services: s.services };
    const { path, body } = await kubernetesLogin(setup, 0);
    return login(s, path, JSON.parse(body));
  },
  "ldap login": async (s) => {
    await s.mount("auth", "ldap");
    await s.prepare("auth/ldap/config", await s.once(directory));
    return login(s, `auth/ldap/login/${LDAP_USER.name}`, { password: LDAP_USER.password });
  },
  "radius login": async (s) => {
    const [password, secret] = [s.text(16), s.text(16)];
    // Accepts everyone. The tests' FreeRADIUS would ignore Vault, which sends no Message-Authenticator.
    const server = s.services.use(createSocket("udp4"));
    server.on("message", (request, { port }) =>
      server.send(radiusResponse(request, { secret }), port, "127.0.0.1"),
    );
    await once(server.bind(0, "127.0.0.1"), "listening");
    await s.mount("auth", "radius");
    await s.prepare("auth/radius/config", { host: "127.0.0.1", port: server.address().port, secret });
    await s.prepare("auth/radius/users/app", { policies: "app" });
    return login(s, "auth/radius/login/app", { password });
  },
  "cert login": async (s) => {
    await s.mount("auth", "cert");
    await s.prepare("auth/cert/certs/app", { certificate: s.ca });
    const cli = ["login", "-no-store", "-method=cert", ...s.certificateFlags];
    return async () => assert.ok((await s.write("auth/cert/login", {}, { cli })).auth.client_token);
  },
};
