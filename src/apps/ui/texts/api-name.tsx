// Labels for API fields.
import { language } from "./language.ts";

let labels: Readonly<Record<string, string>> = {};

/** Loaded during login. Forms wait for it; elsewhere a name without a label is shown in words. */
export const loadedLabels: Promise<void> = load();

async function load(): Promise<void> {
  try {
    const response = await fetch(`/ui/labels-${language}.json`);
    if (!response.ok) return;
    const found = Object.entries<string>(await response.json());
    // Several names can have one label.
    labels = Object.fromEntries(
      found.flatMap(([names, label]) => names.split(", ").map((name) => [name, label])),
    );
  } catch {
    // A node of an older version has no such file.
  }
}

const ABBREVIATIONS =
  /\b(acme|aia|api|arn|aws|ca|cel|cidr|cn|crl|csr|dns?|ec2|gc[es]|iam|id|ip|jwks|jwt|kms|ldap|mfa|ocsp|oidc?|otp|pem|pin|pss|s3|san|sts|tls|ttl|ur[il])(s?)\b/g;

/** Converts "lease_id" to "Lease ID". */
function inWords(name: string): string {
  const words = name
    // Check-and-set, not the plural of CA.
    .replace(/^(metadata_)?cas(?![a-z])/, "$1CAS")
    .replaceAll("_", " ")
    .replace(ABBREVIATIONS, (_, letters: string, plural: string) => letters.toUpperCase() + plural);
  return words.charAt(0).toUpperCase() + words.slice(1);
}

interface ApiNameProps {
  /** Of the API field; other names are left as they are. */
  name: string;
  /** The mount type, since a name's meaning can depend on the engine. */
  type?: string | undefined;
}

export function labelOf({ name, type }: ApiNameProps): string {
  const label = labels[`${type} ${name}`] ?? labels[name];
  return label ?? (/^[a-z][a-z\d_]*$/.test(name) ? inWords(name) : name);
}

/** The props of a control for this field. */
export function labelFor(props: ApiNameProps): { label: string; apiName: string } {
  return { label: labelOf(props), apiName: props.name };
}
