// What people and programs must know of an engine or auth method without running it. Beside each engine lies
// one such description, and config/builtins/descriptions.ts lists them all. The web page, the command line, the agent
// and the configuration read them: they are data, and bring no code of an engine along.

export interface Description {
  /** As mounts name it. */
  readonly type: string;
  readonly kind: "secret" | "auth";
  /** One line about it, for those who choose. */
  readonly about: string;
  readonly login?: LoginDescription;
  /** Failed logins lock a name out. The login path has a `lockoutName` then. */
  readonly hasLockout?: true;
  /** What is in its mounts, the most important first. Those of an auth method say who gets what policies. */
  readonly lists?: readonly ListDescription[];
  /** Settings without which nothing works in a mount. */
  readonly setup?: SetupDescription;
  /** By the first or last word of a path. A form without one shows the fields in the order of the API. */
  readonly forms?: Readonly<Record<string, FormDescription>>;
}

/** How to log in. */
export interface LoginDescription {
  /** What people call it. */
  readonly name: string;
  /** A sentence, such as "Logs in with an LDAP username and password." */
  readonly summary: string;
  readonly fields: readonly LoginField[];
  /** What follows `vault login -method=TYPE`. */
  readonly example: string;
  /** People log in this way, not programs: the page offers to list new mounts for everybody. */
  readonly isForPeople?: true;
  /** Who has no signed token logs in at the provider, by browser. */
  readonly isAtProvider?: true;
  /** The certificate of the TLS connection proves who logs in. */
  readonly isByCertificate?: true;
  /** The agent cannot log in this way. */
  readonly isNotForAgents?: true;
}

export interface LoginField {
  /** The parameter of the API. */
  readonly name: string;
  /** What a form shows. */
  readonly label: string;
  /** A sentence. */
  readonly help: string;
  /** The field is the last word of the path: `login/<username>`. */
  readonly isInPath?: true;
  /** Asked for without echo when it is not given. One field at most. */
  readonly isSecret?: true;
  readonly isOptional?: true;
  readonly agent?: AgentSetting;
}

/** The agent's setting that a field comes from, by its name in Vault's agent. */
export interface AgentSetting {
  readonly key: string;
  /** Default: that of the field. */
  readonly help?: string;
  readonly isOptional?: true;
  /** What applies without it, for the manual. */
  readonly defaultValue?: string;
  /** The setting is the path of a file that holds the value. */
  readonly file?: {
    readonly defaultPath?: string;
    /** Whether it is deleted after it was read. */
    readonly removeKey?: string;
    /** Whether what it leads to is deleted in place of a link. */
    readonly removeTargetKey?: string;
    /** Accepted: the file is read at each login. */
    readonly periodKey?: string;
    /** The path at which the value was wrapped: the file holds the wrapping token then. */
    readonly wrappedAtKey?: string;
  };
}

export interface ListDescription {
  /** Below the mount. */
  readonly folder: string;
  readonly title: string;
  /** Absent: nobody makes one by hand. */
  readonly newText?: string;
  /** What an empty list says. */
  readonly empty: string;
  /** Default "key". */
  readonly icon?: "user" | "people" | "certificate" | "database";
}

export interface SetupDescription {
  readonly path: string;
  readonly text: string;
  /** One of these has to be set, where settings can be read before there are any. */
  readonly needs?: readonly string[];
}

export interface FormDescription {
  /** What everybody fills in. All other fields are folded away. */
  readonly groups: readonly FieldGroupDescription[];
  /** Usual values of something new, where the API has no default or another one. */
  readonly first?: Readonly<Record<string, string>>;
}

/** Names of fields, with blanks between them. A group whose defaults are good for most is folded. */
export type FieldGroupDescription = readonly [title: string, fields: string, form?: "folded"];

/** A group of many forms. */
export const TOKEN_RIGHTS: FieldGroupDescription = [
  "What they may do",
  "token_policies token_ttl token_max_ttl",
];

export function rolesIn(folder: string): ListDescription {
  return {
    folder,
    title: "Roles",
    newText: "New role",
    empty: "No roles yet. Create one to define access.",
  };
}

/** A login with a name and a password. */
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
