import { ROTATION_FIELDS } from "#sdk/framework/rotation-schedule.ts";
import { nameList, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { allowing, holdingPem } from "#sdk/logical/fields/field.ts";
import {
  apiOnly,
  byCase,
  choice,
  longText,
  multiline,
  onlyFor,
  withDefault,
} from "#sdk/logical/fields/form.ts";
import {
  boolean,
  commaText,
  ignored,
  integer,
  seconds,
  secretText,
  text,
} from "#sdk/logical/fields/scalars.ts";
import { PLUGIN_NAMES } from "../plugins/all.ts";

/** Fields that only the plugin of the database reads. */
export const DETAIL_FIELDS = {
  connection_url: text("Database connection string, with {{username}} and {{password}} as placeholders."),
  username: text("Username that Coffer connects with."),
  self_managed: onlyFor(
    ["PostgreSQL"],
    boolean("connect without a root account; each static role rotates its own password."),
  ),
  username_template: longText("Go template for the names of new accounts."),
  max_open_connections: withDefault(
    4,
    integer("Maximum number of open connections per node; negative for unlimited."),
  ),
  max_idle_connections: integer("Maximum number of idle connections per node; default: all."),
  max_connection_lifetime: text("Maximum lifetime of a connection; default: unlimited."),
  disable_escaping: apiOnly(
    boolean("Stored, but has no effect: names and passwords need no escaping in connection_url."),
  ),
  password_authentication: onlyFor(
    ["PostgreSQL"],
    choice(["password", "scram-sha-256"], '"password", or "scram-sha-256" to send hashes of new passwords.'),
  ),
  auth_type: apiOnly(text("Not supported yet: cloud IAM authentication.")),
  tls_ca: holdingPem(text("PEM of the CA certificates that verify the server.")),
  tls_certificate: onlyFor(["PostgreSQL"], holdingPem(text("PEM of a client certificate."))),
  private_key: byCase(holdingPem(secretText("")), [
    { when: ["PostgreSQL"], description: "PEM of the client certificate's key." },
    { when: ["Snowflake"], description: "key of `username`.", multiline: false },
    {
      when: ["MongoDB Atlas"],
      description: "the private part of an API key. Never returned.",
      multiline: false,
    },
  ]),
  tls_certificate_key: onlyFor(
    ["MySQL", "MongoDB"],
    holdingPem(secretText("PEM of a client certificate with its key. Never returned.")),
  ),
  tls_server_name: onlyFor(
    ["MySQL", "Elasticsearch", "Cassandra"],
    text("the name that the server's certificate must have."),
  ),
  tls_skip_verify: onlyFor(["MySQL"], boolean("accept any certificate. Insecure.")),
  host: onlyFor(["Redis", "Cassandra", "InfluxDB"], text("name or address of the server.")),
  port: onlyFor(["Redis", "Cassandra", "InfluxDB"], integer("its port.")),
  tls: onlyFor(["Redis", "Cassandra", "InfluxDB", "Couchbase"], boolean("use TLS.")),
  insecure_tls: onlyFor(
    ["Redis", "Cassandra", "InfluxDB", "Couchbase"],
    boolean("accept any certificate. Insecure."),
  ),
  ca_cert: onlyFor(
    ["Redis", "Elasticsearch"],
    holdingPem(text("PEM of the CA certificates that verify the server.")),
  ),
  pem_bundle: onlyFor(
    ["Cassandra", "InfluxDB"],
    holdingPem(
      secretText("PEM of CA certificates, and of a client certificate with its key. Never returned."),
    ),
  ),
  pem_json: onlyFor(
    ["Cassandra", "InfluxDB"],
    holdingPem(multiline(secretText("the same, as JSON from the pki engine. Never returned."), false)),
  ),
  connect_timeout: apiOnly(seconds("Stored, but has no effect: each request has its own timeout.")),
  url: byCase(text(""), [
    { when: ["Elasticsearch"], description: "address of its API, such as https://search.example.org:9200." },
    { when: ["ElastiCache"], description: "address of the cluster, which determines its region." },
  ]),
  ca_path: byCase(text(""), [
    { when: ["Elasticsearch"], description: "not supported; use ca_cert.", hidden: true },
  ]),
  client_cert: onlyFor(["Elasticsearch"], holdingPem(text("PEM of a client certificate."))),
  client_key: onlyFor(["Elasticsearch"], holdingPem(secretText("PEM of its key. Never returned."))),
  insecure: onlyFor(["Elasticsearch"], boolean("accept any certificate. Insecure.")),
  hosts: onlyFor(
    ["Couchbase", "Cassandra"],
    commaText("comma-separated seed hosts, such as " + "couchbases://one.example.org,two.example.org."),
  ),
  consistency: onlyFor(["Cassandra"], text('consistency level of changes, such as "ONE"; default "QUORUM".')),
  local_datacenter: apiOnly(
    text("Stored, but has no effect: Coffer only connects to the configured servers."),
  ),
  protocol_version: apiOnly(integer("Stored, but has no effect: the version is negotiated.")),
  socket_keep_alive: apiOnly(text("Stored, but has no effect: unused connections are closed.")),
  skip_verification: apiOnly(
    boolean("Stored, but has no effect: verifying a connection only needs a login."),
  ),
  base64pem: onlyFor(["Couchbase"], holdingPem(text("PEM of the CA certificates, in base64."))),
  bucket_name: apiOnly(text("Stored, but has no effect: only Couchbase before 6.5 needed it.")),
  public_key: onlyFor(["MongoDB Atlas"], text("the public part of an API key.")),
  project_id: onlyFor(["MongoDB Atlas"], text("the project in which Coffer creates database users.")),
  region: onlyFor(["ElastiCache"], text("region of the cluster.")),
  access_key_id: onlyFor(["ElastiCache"], text("ID of an AWS access key.")),
  secret_access_key: onlyFor(["ElastiCache"], secretText("its secret. Never returned.")),
  use_old_xpack: onlyFor(["Elasticsearch"], boolean("use the paths of version 6 and older.")),
  contained_db: onlyFor(
    ["SQL Server"],
    boolean("the accounts are users of one contained database, as in Azure SQL."),
  ),
  write_concern: onlyFor(
    ["MongoDB"],
    text(
      'write concern of changes, as JSON such as {"wmode": "majority", "wtimeout": 5000}; default: majority.',
    ),
  ),
  persistence_mode: onlyFor(
    ["Redis"],
    choice(
      ["ACLFILE", "REWRITE", "None"],
      '"ACLFILE" or "REWRITE" to persist changes on the server; default "None".',
    ),
  ),
};

export const CONFIG_FIELDS = {
  name: text("Name of the connection."),
  plugin_name: choice(
    PLUGIN_NAMES,
    `Type of database: ${PLUGIN_NAMES.map((name) => `"${name}"`).join(", ")}, or a registered plugin, ` +
      "which may have additional parameters.",
  ),
  plugin_version: text("Version of a registered plugin. Built-in plugins have none."),
  verify_connection: boolean("Verify the connection before storing the settings; default true."),
  allowed_roles: allowing(nameList("Roles allowed to use this connection; * for all.")),
  root_rotation_statements: multiline(wholeTexts("Statements that rotate the password of `username`.")),
  password_policy: text("Password policy for new passwords."),
  ...ROTATION_FIELDS,
  skip_static_role_import_rotation: boolean(
    "New static roles keep their passwords until the first rotation is due.",
  ),
  disable_automated_rotation: boolean("Suspend the rotation by rotation_period or rotation_schedule."),
  rotation_policy: ignored("Vault Enterprise only"),
  password: secretText("Password of `username`. Never returned."),
  ...DETAIL_FIELDS,
};
