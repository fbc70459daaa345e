// What every connection to a MySQL server needs by the driver mysql2, whatever it is for.

export const MYSQL_OPTIONS = {
  // As Go's driver does: servers of version 8 demand it of every login without TLS.
  allowPublicKeyRetrieval: true,
  // A server may not ask for files of this machine.
  flags: ["-LOCAL_FILES"],
  // Code made of strings is forbidden in this program.
  disableEval: true,
};

/**
 * The driver leaves the comparison with the certificate to Node, and gives it no IP address. Node then takes
 * the name that the socket has, and else `localhost`, for which an authority may have certified any machine.
 */
export function namedForMysql<S extends object>(socket: S, host: string): S {
  return Object.assign(socket, { _host: host });
}
