// sys/storage/raft/join, which each node serves locally, and sys/storage/raft/bootstrap/*, which a joining
// node calls on the cluster.

import { type SystemReadCall, systemPath, systemReads } from "#core/model/system-path.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { boolean, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { JoiningPort } from "../joining/join-target.ts";
import type { MembershipOperations } from "../membership-operations.ts";

const JOIN = {
  leader_api_addr: text("URL of a member of the cluster."),
  leader_ca_cert: holdingPem(text("CA certificate that verifies its TLS certificate, in PEM.")),
  leader_client_cert: holdingPem(text("PEM data of the client certificate.")),
  leader_client_key: holdingPem(secretText("PEM data of the client certificate's key.")),
  leader_tls_servername: text("Name to expect in its certificate."),
  auto_join: secretText("Discovery expression that finds members."),
  auto_join_scheme: text("Scheme for the discovered nodes."),
  auto_join_port: integer("Port of the discovered nodes."),
  retry: boolean("Retry until the join succeeds."),
  non_voter: boolean("Join as a non-voter."),
};

const CHALLENGE = {
  server_id: text("The joining node's name."),
  certificate_sha256: text("SHA-256 of its cluster certificate, in hexadecimal."),
};

const RESPONSE = {
  server_id: text("The joining node's name."),
  challenge: text("The challenge, as received."),
  answer: secretText("The proof that the node holds the cluster's seal, base64."),
  incarnation: text("The joining node's incarnation, decimal."),
  cluster_addr: text("Its cluster address."),
  forwarding_addr: text("Its request forwarding address."),
  certificate_sha256: text("SHA-256 of its cluster certificate, in hexadecimal."),
  non_voter: boolean("Join as a non-voter."),
  site: text("The site that it belongs to."),
};

/** In characters, as in Vault. */
const MAX_SERVER_ID = 256;

export function joiningPaths(node: JoiningPort): AnyPath<unknown>[] {
  return [
    systemPath(JOIN, {
      access: "none",
      runsOn: "asked",
      whenSealed: "serve",
      pattern: "storage/raft/join",
      summary: "Join this node to a cluster.",
      operations: { update: systemReads((call) => join(node, call)) },
    }),
    systemPath({
      access: "none",
      runsOn: "asked",
      whenSealed: "serve",
      pattern: "storage/raft/bootstrap/contact",
      summary: "Read this node's cluster address.",
      operations: { read: systemReads(async () => ({ data: await contactBody(node) })) },
    }),
  ];
}

async function contactBody(node: JoiningPort): Promise<JsonObject> {
  const { incarnation, nodeId, clusterAddr } = node.contact;
  const body = { incarnation: String(incarnation), node_id: nodeId, cluster_addr: clusterAddr };
  const vote = await node.selfInitVote();
  if (!vote) return body;
  const { hasCluster, site = "", candidate = "" } = vote;
  return { ...body, self_init: { has_cluster: hasCluster, site, candidate: String(candidate) } };
}

export function admissionPaths(cluster: MembershipOperations): AnyPath<unknown>[] {
  return [
    systemPath(CHALLENGE, {
      access: "none",
      pattern: "storage/raft/bootstrap/challenge",
      summary: "Request a join challenge.",
      operations: {
        update: systemReads(async (call) => {
          const { server_id: name, certificate_sha256: pin = "" } = call.fields;
          return { data: await cluster.challenge({ serverId: serverId(name), pin }) };
        }),
      },
    }),
    systemPath(RESPONSE, {
      access: "none",
      pattern: "storage/raft/bootstrap/answer",
      summary: "Respond to the join challenge.",
      operations: { update: systemReads((call) => answer(cluster, call)) },
    }),
  ];
}

async function join(node: JoiningPort, { fields }: SystemReadCall<typeof JOIN>) {
  const joined = await node.join({
    leaderApiAddr: fields.leader_api_addr ?? "",
    autoJoin: autoJoinOf(fields),
    caCert: fields.leader_ca_cert ?? "",
    clientCert: fields.leader_client_cert ?? "",
    clientKey: fields.leader_client_key ?? "",
    tlsServerName: fields.leader_tls_servername ?? "",
    isNonVoter: fields.non_voter ?? false,
    retries: fields.retry ?? false,
  });
  return { data: { joined }, bare: true };
}

function autoJoinOf({ auto_join, auto_join_scheme, auto_join_port }: SystemReadCall<typeof JOIN>["fields"]) {
  if (!auto_join) return undefined;
  const scheme = auto_join_scheme || "https";
  const port = auto_join_port || 8200;
  if (scheme !== "http" && scheme !== "https") {
    throw new VaultError("invalid_request", "auto_join_scheme: expected http or https");
  }
  if (port < 1 || port > 65_535) throw new VaultError("invalid_request", "auto_join_port: expected a port");
  return { search: auto_join, scheme, port };
}

async function answer(cluster: MembershipOperations, { fields }: SystemReadCall<typeof RESPONSE>) {
  const data = await cluster.respond({
    serverId: serverId(fields.server_id),
    challenge: fields.challenge ?? "",
    answer: fields.answer ?? "",
    incarnation: fields.incarnation ?? "",
    clusterAddr: fields.cluster_addr ?? "",
    forwardingAddr: fields.forwarding_addr ?? "",
    pin: fields.certificate_sha256 ?? "",
    isNonVoter: fields.non_voter ?? false,
    site: fields.site ?? "",
  });
  return { data };
}

export function serverId(given: string | undefined): string {
  if (!given) throw new VaultError("invalid_request", "no server id provided");
  if (given.length > MAX_SERVER_ID) {
    throw new VaultError("invalid_request", "server id exceeds max length");
  }
  return given;
}
