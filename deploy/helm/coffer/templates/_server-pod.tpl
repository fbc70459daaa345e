{{- define "coffer.serverVariables" -}}
{{- $name := include "coffer.name" . }}
{{- $server := .Values.server }}
{{- $scheme := include "coffer.scheme" . }}
{{- $tls := eq $scheme "https" }}
- name: VAULT_K8S_POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: VAULT_K8S_NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: VAULT_RAFT_NODE_ID
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: VAULT_RAFT_HOST
  valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
# Kubernetes 1.35 and later copy the node's zone to the pod. Otherwise this is empty.
- name: VAULT_RAFT_ZONE
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
- { name: VAULT_API_ADDR, value: {{ include "coffer.apiAddress" . | quote }} }
- { name: VAULT_CLUSTER_ADDR, value: "https://$(VAULT_K8S_POD_NAME).{{ $name }}-internal:8201" }
- { name: VAULT_LOG_LEVEL, value: {{ $server.logLevel | quote }} }
- { name: VAULT_LOG_FORMAT, value: {{ $server.logFormat | quote }} }
# A pod that cannot start with a changed configuration uses its saved one, and stays unready.
- { name: COFFER_SAVED_CONFIG, value: /vault/data/saved-config }
{{- if $server.seal.static }}
- { name: COFFER_SAVED_CONFIG_KEY_FILE, value: /vault/seal/key }
{{- else if $tls }}
- { name: COFFER_SAVED_CONFIG_KEY_FILE, value: /vault/tls/tls.key }
{{- end }}
{{- with include "coffer.clusterRecord" . }}
# With external storage, the pods record their cluster there, and a new pod accepts no other.
- { name: COFFER_CLUSTER_CONFIGMAP, value: {{ . }} }
- name: COFFER_CLUSTER_ID
  valueFrom: { configMapKeyRef: { name: {{ . }}, key: id, optional: true } }
{{- if not (include "coffer.isEphemeral" $) }}
# After an uninstall, the volumes hold the only records, so deleting them starts over.
- { name: COFFER_CLUSTER_OWNER, value: {{ $name }} }
{{- end }}
{{- end }}
# For running the CLI inside the pod.
- { name: VAULT_ADDR, value: "{{ $scheme }}://127.0.0.1:8200" }
{{- if $tls }}
- { name: VAULT_CACERT, value: /vault/tls/ca.crt }
- { name: VAULT_TLS_SERVER_NAME, value: {{ $name }}-internal }
{{- end }}
{{- end }}

{{- define "coffer.serverPod" -}}
{{- $name := include "coffer.name" . }}
{{- $server := .Values.server }}
{{- $scheme := include "coffer.scheme" . }}
{{- $tls := eq $scheme "https" }}
{{- $isPeer := and $server.initialize.enabled $server.initialize.unsealPeer -}}
metadata:
  labels:
    {{- include "coffer.labels" (list . "server" $server.extraLabels) | nindent 4 }}
  annotations:
    coffer/config: {{ include "coffer.revisionConfig" . | sha256sum }}
    {{- with $server.annotations }}{{ include "coffer.texts" (list $ .) | nindent 4 }}{{ end }}
spec:
  serviceAccountName: {{ include "coffer.serviceAccount" . }}
  terminationGracePeriodSeconds: {{ $server.terminationGracePeriodSeconds | default 60 | int }}
  {{- with $server.hostAliases }}
  hostAliases: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.global.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $server.priorityClassName }}
  priorityClassName: {{ . }}
  {{- end }}
  securityContext:
    {{- include "coffer.podSecurity" . | nindent 4 }}
    {{- if not .Values.global.openshift }}
    fsGroup: 1000
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
  {{- include "coffer.spread" . | trim | nindent 2 }}
  {{- include "coffer.placement" (list . $server) | nindent 2 }}
  {{- if $server.shareProcessNamespace }}
  shareProcessNamespace: true
  {{- end }}
  {{- with $server.extraInitContainers }}
  initContainers: {{- include "coffer.yaml" (list $ .) | nindent 4 }}
  {{- end }}
  containers:
    - name: vault
      image: {{ include "coffer.image" (list . $server.image) }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [server]
      securityContext: {{- include "coffer.containerSecurity" . | nindent 8 }}
      env: {{- include "coffer.environment" (list (include "coffer.serverVariables" .) $server) | nindent 8 }}
      ports:
        - { name: {{ $scheme }}, containerPort: 8200 }
        - { name: https-internal, containerPort: 8201 }
        - { name: https-peers, containerPort: 8202 }
        - { name: metrics, containerPort: 8210 }
        {{- with $server.extraPorts }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- $alive := "/v1/sys/health?standbyok=true&haunhealthycode=204&sealedcode=204&uninitcode=204&removedcode=204&drsecondarycode=204" }}
      startupProbe:
        httpGet: { scheme: {{ upper $scheme }}, port: 8200, path: "{{ $alive }}" }
        periodSeconds: 2
        # A node with a damaged state fetches another before it listens.
        failureThreshold: 900
      livenessProbe:
        httpGet: { scheme: {{ upper $scheme }}, port: 8200, path: "{{ $alive }}" }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: { scheme: {{ upper $scheme }}, port: 8200, path: "/v1/sys/health?standbyok=true&perfstandbyok=true" }
        periodSeconds: 3
        timeoutSeconds: 3
        failureThreshold: 2
      lifecycle:
        preStop: { exec: { command: [sleep, "5"] } }
      resources: {{- toYaml $server.resources | nindent 8 }}
      volumeMounts:
        - { name: data, mountPath: /vault/data }
        - { name: config, mountPath: /vault/config, readOnly: true }
        {{- if $tls }}
        - { name: tls, mountPath: /vault/tls, readOnly: true }
        {{- end }}
        {{- if $server.seal.static }}
        - { name: seal, mountPath: /vault/seal, readOnly: true }
        {{- end }}
        {{- if $server.seal.transit.address }}
        - { name: seal-transit, mountPath: /vault/transit, readOnly: true }
        {{- end }}
        {{- if $isPeer }}
        - { name: unseal-peer, mountPath: /vault/unseal-peer, readOnly: true }
        {{- end }}
        {{- if $server.initialize.recovery.pgpKeys }}
        - { name: recovery-pgp-keys, mountPath: /vault/recovery, readOnly: true }
        {{- end }}
        {{- if include "coffer.hasSnapshotVolume" . }}
        - { name: snapshots, mountPath: /vault/snapshots }
        {{- end }}
        {{- if $server.auditStorage.enabled }}
        - { name: audit, mountPath: /vault/audit }
        {{- end }}
        - { name: home, mountPath: /home/vault }
        {{- $mounted := list }}
        {{- range $server.volumeMounts }}{{ $mounted = append $mounted (clean .mountPath) }}{{ end }}
        {{- if not (has "/tmp" $mounted) }}
        - { name: temporary, mountPath: /tmp }
        {{- end }}
        {{- range regexFindAll "\"/openbao/[^\"]*" ($server.ha.raft.config | default "") -1 }}
        {{- $path := trimPrefix "\"" . }}
        {{- $isMounted := false }}
        {{- range $mounted }}{{ if hasPrefix (printf "%s/" .) (printf "%s/" $path) }}{{ $isMounted = true }}{{ end }}{{ end }}
        {{- if not $isMounted }}{{ fail (printf "server.ha.raft.config uses %s, where no volume is mounted: the chart's volumes are below /vault" $path) }}{{ end }}
        {{- end }}
        {{- with $server.volumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- with $server.extraContainers }}{{ include "coffer.yaml" (list $ .) | nindent 4 }}{{ end }}
  volumes:
    - name: config
      configMap: { name: {{ $name }}-config }
    {{- if $tls }}
    - name: tls
      secret: { secretName: {{ include "coffer.tlsSecret" . }}, defaultMode: 0440 }
    {{- end }}
    {{- if $server.seal.static }}
    - name: seal
      secret: { secretName: {{ $name }}-seal, defaultMode: 0440 }
    {{- end }}
    {{- if $server.seal.transit.address }}
    - name: seal-transit
      secret:
        secretName: {{ required "server.seal.transit.secretName is required with address" $server.seal.transit.secretName }}
        defaultMode: 0440
    {{- end }}
    {{- if $isPeer }}
    - name: unseal-peer
      secret: { secretName: {{ $name }}-unseal, defaultMode: 0440 }
    {{- end }}
    {{- if $server.initialize.recovery.pgpKeys }}
    - name: recovery-pgp-keys
      configMap: { name: {{ $name }}-recovery, optional: true }
    {{- end }}
    {{- if include "coffer.isEphemeral" . }}
    - { name: data, emptyDir: {} }
    {{- end }}
    - { name: home, emptyDir: {} }
    - { name: temporary, emptyDir: {} }
    {{- with $server.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
