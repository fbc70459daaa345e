{{- if .Values.csi.enabled }}
{{- $csi := .Values.csi }}
{{- $name := printf "%s-csi-provider" (include "coffer.name" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "csi") | nindent 4 }}
---
# HMAC key for file versions. The first provider creates it, and RBAC cannot restrict `create` to a name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "csi") | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $name }}-hmac-key]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "csi") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }} }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "csi") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "coffer.selector" (list . "csi") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "coffer.labels" (list . "csi") | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "coffer.placement" (list . $csi.pod) | nindent 6 }}
      containers:
        - name: provider
          image: {{ include "coffer.image" (list . $csi.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [coffer, csi]
          args:
            - -endpoint=/provider/vault.sock
            - -log-level={{ $csi.logLevel }}
            - -hmac-secret-name={{ $name }}-hmac-key
            {{- with $csi.extraArgs }}{{ toYaml . | nindent 12 }}{{ end }}
          env:
            - { name: VAULT_ADDR, value: {{ include "coffer.address" . | quote }} }
            - name: VAULT_CACERT_BYTES
              {{- include "coffer.authority" . | nindent 14 }}
          # The directory is owned by root.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            seccompProfile: { type: RuntimeDefault }
            {{- include "coffer.containerSecurity" . | nindent 12 }}
          ports: [{ name: health, containerPort: 8080 }]
          # Do not restart the pod just because its node is busy.
          startupProbe:
            httpGet: { port: health, path: /health/live }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 24
          livenessProbe:
            httpGet: { port: health, path: /health/live }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { port: health, path: /health/ready }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $csi.resources | nindent 12 }}
          volumeMounts:
            - { name: providers, mountPath: /provider }
            # Pod volumes, so that the provider can update files when a secret changes.
            - { name: pods, mountPath: {{ $csi.daemonSet.kubeletRootDir }}/pods, mountPropagation: HostToContainer }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - name: providers
          hostPath: { path: {{ $csi.daemonSet.providersDir }}, type: DirectoryOrCreate }
        - name: pods
          hostPath: { path: {{ $csi.daemonSet.kubeletRootDir }}/pods, type: DirectoryOrCreate }
        - { name: temporary, emptyDir: {} }
{{- end }}
