// What the clouds answer to engines that make accounts there.
import { account, namesIn, type Things } from "./counterpart.ts";
import { type HttpResponse, keep, overHttp, type Question, REJECTION } from "./over-http.ts";

export const alicloud = overHttp(
  ({ given }, things) => {
    const [action, name] = [given.get("Action"), given.get("UserName")];
    const key = account(name);
    if (action === "GetCallerIdentity") return [200, { Arn: "acs:ram::1:user/coffer" }];
    if (action === "CreateUser") things.set(key, {});
    if (!things.has(key)) return [404, { Code: "EntityNotExist.User", Message: "no such user" }];
    if (action === "DeleteUser") things.delete(key);
    if (action === "CreateAccessKey")
      return [200, { AccessKey: { AccessKeyId: "LTAIMADE", AccessKeySecret: "made" } }];
    return [200, {}];
  },
  { no: [403, { Code: "NoPermission", Message: REJECTION }] },
);

const awsFault = (status: number, code: string): HttpResponse => [
  status,
  `<ErrorResponse><Error><Code>${code}</Code><Message>The user with name x: ${code === "AccessDenied" ? REJECTION : code}</Message></Error></ErrorResponse>`,
];

export const aws = overHttp(
  ({ given }, things) => {
    const [action, name] = [given.get("Action"), given.get("UserName")];
    const key = account(name);
    if (action === "ListUsers")
      return [
        200,
        namesIn(things)
          .map((one) => `<member><UserName>${one}</UserName></member>`)
          .join(""),
      ];
    if (action === "GetCallerIdentity" || name === null)
      return [200, "<Answer><UserName>coffer</UserName></Answer>"];
    if (action === "CreateUser") things.set(key, {});
    if (!things.has(key)) return awsFault(404, "NoSuchEntity");
    if (action === "DeleteUser") things.delete(key);
    const made = "<AccessKeyId>AKIDMADE</AccessKeyId><SecretAccessKey>made</SecretAccessKey>";
    return [200, `<Answer>${action === "CreateAccessKey" ? made : ""}</Answer>`];
  },
  { no: awsFault(403, "AccessDenied") },
);

const APPLICATION = "/v1.0/applications";

export const azure = overHttp(
  (question, things) => {
    const { method, host, path, given, sent } = question;
    if (path.endsWith("/token")) return [200, { access_token: "token", expires_in: 3600 }];
    if (host === "management.azure.com")
      return method === "GET" ? [200, { id: path, properties: {} }] : [200, {}];
    if (path.startsWith(`${APPLICATION}/own`)) return ownApplication(question, things);
    const [, id = "", action] = path.slice(APPLICATION.length).split("/");
    if (!path.startsWith(APPLICATION)) return [200, { value: [], id: "principal" }];
    if (action === "addPassword")
      return things.has(account(id))
        ? [200, { keyId: "k", secretText: "made" }]
        : [404, { error: { code: "Gone" } }];
    if (given.get("$filter")?.startsWith("startswith"))
      return [200, { value: namesIn(things).map((displayName) => ({ displayName })) }];
    if (method === "GET" && id === "") {
      const wanted = /'(.+)'/.exec(given.get("$filter") ?? "")?.[1];
      return [200, { value: things.has(account(wanted)) ? [{ id: wanted, displayName: wanted }] : [] }];
    }
    if (method === "GET") return keep(question, things, account(id));
    if (method === "POST") {
      things.set(account(sent.displayName), {});
      return [201, { id: sent.displayName, appId: `app-${sent.displayName}` }];
    }
    return things.delete(account(id)) ? [204] : [404, { error: { code: "Request_ResourceNotFound" } }];
  },
  { no: [403, { error: { code: "Authorization_RequestDenied", message: REJECTION } }] },
);

/** It exists from the start, and gets passwords. */
function ownApplication({ path, sent }: Question, things: Things): HttpResponse {
  const names = namesIn(things);
  if (path.endsWith("/addPassword")) {
    things.set(account(sent.passwordCredential.displayName), {});
    return [200, { keyId: sent.passwordCredential.displayName, secretText: "made" }];
  }
  if (path.endsWith("/removePassword"))
    return things.delete(account(sent.keyId))
      ? [204]
      : [400, { error: { code: "BadRequest", message: "No password credential found with keyId." } }];
  const passwordCredentials = names.map((name) => ({ keyId: name, displayName: name }));
  return [200, { id: "own", appId: "app-own", displayName: "own", passwordCredentials }];
}

export const ROBOT = "robot@web.iam.gserviceaccount.com";
let keysMade = 0;

export const gcp = overHttp(
  (question, things) => {
    const { method, path, sent } = question;
    if (path.endsWith("/token")) return [200, { access_token: "token", expires_in: 3600 }];
    const [, id] = /\/keys\/?(.*)$/.exec(path) ?? [];
    if (id === undefined) return [200, { email: ROBOT, projectId: "web", ...sent }];
    if (method !== "POST") return keep(question, things, account(id));
    const name = `key-${++keysMade}`;
    things.set(account(name), {});
    return [200, { name: `projects/web/serviceAccounts/${ROBOT}/keys/${name}`, privateKeyData: "e30=" }];
  },
  { no: [400, { error: { code: 400, status: "FAILED_PRECONDITION", message: REJECTION } }] },
);
