// Credentials and regions in the files of AWS' command line: sections in brackets, `name = value` below.
import { readFileSync } from "node:fs";
import { decodeText, withLineFeeds } from "#lib/base/text-file.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import type { AwsCredentials } from "./aws-request.ts";
import type { SharedFile } from "./aws-settings.ts";

type Sections = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** `undefined`: the file or the profile holds none, and neither was named. @throws CredentialError */
export function readSharedCredentials(file: SharedFile): AwsCredentials | undefined {
  const { credentialsPath, profile, isRequired } = file;
  if (credentialsPath === undefined) return undefined;
  const section = readSections(credentialsPath)?.get(profile);
  const accessKeyId = section?.get("aws_access_key_id");
  const secretAccessKey = section?.get("aws_secret_access_key");
  if (accessKeyId && secretAccessKey) {
    return { accessKeyId, secretAccessKey, sessionToken: section?.get("aws_session_token") || undefined };
  }
  if (!isRequired) return undefined;
  throw new CredentialError(`${credentialsPath} has no keys for the profile ${JSON.stringify(profile)}`);
}

export function readRegion({ configPath, profile }: SharedFile): string | undefined {
  const sections = configPath === undefined ? undefined : readSections(configPath);
  return (sections?.get(`profile ${profile}`) ?? sections?.get(profile))?.get("region");
}

/** `undefined`: there is no such file, or it cannot be read. */
function readSections(path: string): Sections | undefined {
  let text: string | undefined;
  try {
    text = decodeText(readFileSync(path));
  } catch {
    return undefined;
  }
  if (text === undefined) return undefined;
  const sections = new Map<string, Map<string, string>>();
  let section = new Map<string, string>();
  for (const line of withLineFeeds(text).split("\n")) {
    const header = /^\s*\[\s*([^\]]+?)\s*\]/.exec(line);
    const setting = /^([A-Za-z_]\w*)\s*=\s*(.*?)\s*$/.exec(line);
    if (header) {
      section = sections.get(header[1] ?? "") ?? new Map();
      sections.set(header[1] ?? "", section);
    } else if (setting) section.set((setting[1] ?? "").toLowerCase(), plainValue(setting[2] ?? ""));
  }
  return sections;
}

/** Keys, tokens and regions contain no blanks or quotes, so these and trailing comments are stripped. */
function plainValue(text: string): string {
  return text.replace(/\s+[#;].*$/, "").replace(/^(["'])(.*)\1$/, "$2");
}
