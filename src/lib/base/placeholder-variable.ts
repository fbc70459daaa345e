// `broker run` puts a service's placeholder into its users' environments. A service that could choose both
// the name and the value, as in BASH_ENV='$(command)', would run commands as those users.

const CREDENTIAL_NAME = /(?:TOKEN|SECRET|PASSWORD|APIKEY|(?:^|_)(?:KEY|KEY_ID|PASS|PAT))$/i;
/** The form of generated placeholders. It cannot be a path, URL, option or public host name. */
const OPAQUE_VALUE = /^(?:\w[\w-]*[-.:])?\w{16,}$/;

/** Why the placeholder may not be the value of this environment variable, if so. */
export function variableProblem(name: string, placeholder: string): string | undefined {
  return CREDENTIAL_NAME.test(name) || OPAQUE_VALUE.test(placeholder)
    ? undefined
    : `${name} needs a generated placeholder, or a name that ends in _TOKEN, _KEY, _SECRET or _PASSWORD`;
}
