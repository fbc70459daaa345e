// Static metadata of an engine or auth method, listed in config/builtins/descriptions.ts. The web UI, CLI,
// agent and configuration read it without loading the engine's code.

export interface Description {
  /** The mount type. */
  readonly type: string;
  readonly kind: "secret" | "auth";
  /** A one-line summary for users choosing a type. */
  readonly about: string;
  readonly login?: LoginDescription;
  /** Failed logins lock the user out. Requires a `lockoutName` on the login path. */
  readonly hasLockout?: true;
  /** What its mounts contain, most important first. An auth method's lists assign policies. */
  readonly lists?: readonly ListDescription[];
  /** Settings that a mount needs before it works. */
  readonly setup?: SetupDescription;
  /** Keyed by the first or last path segment. Other forms show their fields in API order. */
  readonly forms?: Readonly<Record<string, FormDescription>>;
}

export interface LoginDescription {
  /** Display name. */
  readonly name: string;
  /** A sentence, such as "Logs in with an LDAP username and password." */
  readonly summary: string;
  readonly fields: readonly LoginField[];
  /** What follows `vault login -method=TYPE`. */
  readonly example: string;
  /** For human users, not machines: the web UI offers to list new mounts on the login page. */
  readonly isForUsers?: true;
  /** Users without a JWT log in at the provider, in a browser. */
  readonly isAtProvider?: true;
  /** Authenticates with the TLS client certificate. */
  readonly isByCertificate?: true;
  /** Auto-auth does not support this method. */
  readonly isNotForAgents?: true;
}

export interface LoginField {
  /** The API parameter. */
  readonly name: string;
  readonly label: string;
  /** A sentence. */
  readonly help: string;
  /** The field is the last path segment: `login/<username>`. */
  readonly isInPath?: true;
  /** Prompted for without echo if omitted. At most one field. */
  readonly isSecret?: true;
  readonly isOptional?: true;
  readonly agent?: AgentSetting;
}

/** The auto-auth setting that supplies a field, named as in Vault Agent. */
export interface AgentSetting {
  readonly key: string;
  /** Default: the field's help. */
  readonly help?: string;
  readonly isOptional?: true;
  /** For the manual. */
  readonly defaultValue?: string;
  /** The setting is the path of a file that holds the value. */
  readonly file?: {
    readonly defaultPath?: string;
    /** The setting that deletes the file after reading. */
    readonly removeKey?: string;
    /** The setting that deletes a symlink's target instead of the link. */
    readonly removeTargetKey?: string;
    /** Accepted but unused: the file is read at each login. */
    readonly periodKey?: string;
    /** The setting for the expected wrapping path; the file then holds a wrapping token. */
    readonly wrappedAtKey?: string;
  };
}

export interface ListDescription {
  /** Below the mount. */
  readonly folder: string;
  readonly title: string;
  /** Absent: items are not created manually. */
  readonly newText?: string;
  /** Shown for an empty list. */
  readonly empty: string;
  /** Default "key". */
  readonly icon?: "user" | "people" | "certificate" | "database";
}

interface SetupDescription {
  readonly path: string;
  readonly text: string;
  /** For settings that are readable before setup: one of these must be set. */
  readonly needs?: readonly string[];
}

export interface FormDescription {
  /** The commonly used fields. All others are collapsed. */
  readonly groups: readonly FieldGroupDescription[];
  /** Initial values for a new item, where the API has no default or a different one. */
  readonly first?: Readonly<Record<string, string>>;
}

/** Space-separated field names. A group whose defaults suit most users is collapsed. */
export type FieldGroupDescription = readonly [title: string, fields: string, form?: "folded"];

/** Shared by many forms. */
export const TOKEN_ACCESS: FieldGroupDescription = ["Permissions", "token_policies token_ttl token_max_ttl"];

export function rolesIn(folder: string): ListDescription {
  return {
    folder,
    title: "Roles",
    newText: "New role",
    empty: "No roles yet. Create one to define access.",
  };
}

export const PASSWORD_FIELDS: readonly LoginField[] = [
  {
    name: "username",
    label: "Username",
    help: "Name of the user.",
    isInPath: true,
    agent: { key: "username", help: "Name to log in with." },
  },
  {
    name: "password",
    label: "Password",
    help: "Password.",
    isSecret: true,
    agent: {
      key: "password_file_path",
      help: "File with the password.",
      file: {
        removeKey: "remove_password_after_reading",
        removeTargetKey: "remove_password_follows_symlinks",
        periodKey: "password_read_period",
      },
    },
  },
];
