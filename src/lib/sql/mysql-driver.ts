// Options that every connection through the mysql2 driver needs.

export const MYSQL_OPTIONS = {
  // As in Go's driver: MySQL 8 requires it for every login without TLS.
  allowPublicKeyRetrieval: true,
  // The server must not be able to request local files.
  flags: ["-LOCAL_FILES"],
  // This process forbids code generation from strings.
  disableEval: true,
};

/**
 * The driver leaves hostname verification to Node but passes no IP address. Node then uses the socket's name,
 * or else `localhost`, for which a CA may have certified any machine.
 */
export function namedForMysql<S extends object>(socket: S, host: string): S {
  return Object.assign(socket, { _host: host });
}
