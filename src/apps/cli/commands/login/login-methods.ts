// The methods that `login` supports: those in the catalog, and those that only Vault or OpenBao has.
import { descriptionOf } from "#config/builtins/catalog.ts";
import type { LoginDescription, LoginField } from "#sdk/logical/description.ts";

export interface LoginMethod extends LoginDescription {
  readonly type: string;
}

const token = (help: string): readonly LoginField[] => [
  { name: "token", label: "Token", help, isSecret: true },
];

const field = (name: string, label: string, help: string): LoginField => ({
  name,
  label,
  help,
  isOptional: true,
});
const ROLE = field("role", "Role", "Role to log in with. The default is the name of the cloud user or role.");
const REGION = field("region", "Region", "Region of the cloud's token service.");

const OTHERS: readonly LoginMethod[] = [
  {
    type: "aws",
    name: "AWS",
    summary: "Logs in as an AWS IAM user or role, using the standard AWS credential chain.",
    fields: [
      ROLE,
      REGION,
      field(
        "header_value",
        "Server ID",
        "Value of the signed header X-Vault-AWS-IAM-Server-ID, if the server requires one.",
      ),
      field("aws_access_key_id", "Access key", "Access key ID."),
      field("aws_secret_access_key", "Secret key", "Secret access key."),
      field("aws_security_token", "Session token", "Session token of temporary credentials."),
    ],
    example: "role=web",
  },
  {
    type: "alicloud",
    name: "Alibaba Cloud",
    summary: "Logs in as an Alibaba Cloud RAM role, using the standard Alibaba Cloud credential chain.",
    fields: [
      ROLE,
      REGION,
      field("access_key", "Access key", "Access key ID."),
      field("secret_key", "Secret key", "Secret access key."),
      field("security_token", "Security token", "Session token of temporary credentials."),
    ],
    example: "role=web",
  },
  {
    type: "token",
    name: "Token",
    summary: "Logs in with an existing token.",
    fields: token("Token."),
    example: "",
  },
];

/** Settings of a login with a browser that apply to this command only. */
const BROWSER_FIELDS: readonly (readonly [name: string, help: string])[] = [
  ["callbackmode", "Callback mode of the role: client, device or direct. The default is client."],
  ["listenaddress", "Host on which to listen for the browser. The default is localhost."],
  ["port", "Port on which to listen for the browser. The default is 8250."],
  ["callbackhost", "Host of the redirect URI, if it differs from the listening host."],
  ["callbackport", "Port of the redirect URI, if it differs."],
  ["callbackmethod", "Scheme of the redirect URI: http or https."],
  ["skip_browser", "true: print the URL without opening a browser."],
  ["show_qr", "true: also print the URL as a QR code."],
  ["abort_on_error", "true: fail if the browser cannot be started."],
];

export function loginMethodOf(type: string): LoginMethod | undefined {
  const { login } = descriptionOf(type, "auth") ?? {};
  return login ? { type, ...login } : OTHERS.find((method) => method.type === type);
}

/** The field that is prompted for, without echo, if it is not given. */
export function secretOf({ fields }: LoginMethod): { name: string; question: string } | undefined {
  const field = fields.find(({ isSecret }) => isSecret);
  return field && { name: field.name, question: `${field.help.replace(/\.$/, "")} (will be hidden): ` };
}

export function loginHelp(program: string, method: LoginMethod): string {
  const { type, summary, example } = method;
  const own = method.fields.map(({ name, help, isSecret }): readonly [string, string] => [
    name,
    isSecret ? `${help.replace(/\.$/, "")}. If omitted, the command prompts for it.` : help,
  ]);
  const fields = [...own, ...(type === "oidc" ? BROWSER_FIELDS : [])];
  const command = ["login", ...(type === "token" ? [] : [`-method=${type}`]), example].filter(Boolean);
  return `Usage: ${program} login -method=${type} [K=V...]

  ${summary}

      $ ${program} ${command.join(" ")}

Configuration:

${fields.map(([name, help]) => `  ${name}=<string>\n      ${help}\n`).join("\n")}`;
}
