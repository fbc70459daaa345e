// `broker run` puts a service's placeholder into its users' environments. A service that could choose both
// the name and the value, as in BASH_ENV='$(command)', would run commands as those users.

const CREDENTIAL_NAME =
  /(?:TOKEN|SECRET|PASSWORD|APIKEY|(?:^|_)(?:KEY|KEY_ID|PASS|PAT|AUTH|CREDS|CREDENTIALS?|JWT|PASSWD|PASSPHRASE))$/i;
/** These look like credentials, but name a file that can run a command, or select a mechanism. */
const CREDENTIAL_SETTING =
  /^(?:GOOGLE|GCLOUD)_(?:\w+_)?CREDENTIALS$|^(?:NPM_CONFIG|RCLONE)_\w*(?:AUTH|CREDENTIALS)$/i;
/** Even a random value has an effect here: it can name a file in the working directory, or be a switch. */
const SETTING_NAMES: readonly RegExp[] = [
  /^(?:LD|DYLD|BASH|GIT|SSH|SSL|NODE|NPM_CONFIG)_|^(?:PYTHON|PERL|RUBY)/i,
  /(?:PROXY|PATH|HOME|DIR|FILE|OPTIONS|OPTS|CONFIG|HOST|VERIFY|INSECURE|BUNDLE|CAINFO|COMMAND|ASKPASS)$/i,
  /(?:^|_)(?:ENV|SHELL|EDITOR|VISUAL|PAGER|CERT)$/i,
];
/** The form of generated placeholders. It cannot be a path, URL, option or public host name. */
const OPAQUE_VALUE = /^(?:\w[\w-]*[-.:_])?([A-Za-z\d]{16,})$/;
/** A padded number is a valid port or IPv4 address, as in `0x7f000001:0000000000008080`. */
const NUMBER = /^[\da-fx]+$/i;

/** Why the placeholder may not be the value of this environment variable, if so. */
export function variableProblem(name: string, placeholder: string): string | undefined {
  if (CREDENTIAL_NAME.test(name) && !CREDENTIAL_SETTING.test(name)) return undefined;
  const advice = "a name that ends in _TOKEN, _KEY, _SECRET or _PASSWORD";
  if (SETTING_NAMES.some((pattern) => pattern.test(name)))
    return `${name} configures programs: use ${advice}`;
  const [, random] = OPAQUE_VALUE.exec(placeholder) ?? [];
  return random === undefined || NUMBER.test(random)
    ? `${name} needs a generated placeholder, or ${advice}`
    : undefined;
}
