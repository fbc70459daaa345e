# The peer of docs/kubernetes/tutorial.md. In production, give it three replicas and a KMS or HSM seal.
injector: { enabled: false }
server:
  ha: { replicas: 1 }
  seal: { static: true }
  initialize: { enabled: true, unsealPeer: true }
serverTelemetry:
  listener: { enabled: true }
