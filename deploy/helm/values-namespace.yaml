# Values of Coffer's chart for an account that administers one namespace. They create no cluster-wide object.
injector: { enabled: false }
server:
  authDelegator: { enabled: false }
  quorumGuard: { admissionPolicy: false }
