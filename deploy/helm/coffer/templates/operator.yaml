{{- if .Values.operator.enabled }}
{{- $operator := .Values.operator }}
{{- $name := printf "%s-secrets-operator" (include "coffer.name" .) }}
{{- $role := printf "%s-%s" .Release.Namespace $name }}
{{- $subjects := printf "[{ kind: ServiceAccount, name: %s, namespace: %s }]" $name .Release.Namespace }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
rules: {{- .Files.Get "files/operator-rules.yaml" | nindent 2 }}
{{- range $operator.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $role }}
  namespace: {{ . }}
  labels: {{- include "coffer.labels" (list $ "operator") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: {{ $subjects }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: {{ $subjects }}
{{- end }}
{{- if $operator.namespaces }}
---
# Cluster-scoped stores, and shared resources in the operator's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}-stores
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
rules:
  - apiGroups: [external-secrets.io]
    resources: [clustersecretstores, clusterexternalsecrets]
    verbs: [get, list, watch, patch]
  - apiGroups: [external-secrets.io]
    resources: [clustersecretstores/status, clusterexternalsecrets/status]
    verbs: [patch]
  - apiGroups: [generators.external-secrets.io]
    resources: [clustergenerators]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}-stores
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}-stores }
subjects: {{ $subjects }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
rules:
  # Replicas elect a leader with a Lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  - apiGroups: [secrets.hashicorp.com, external-secrets.io]
    resources: [vaultconnections, vaultauths, vaultauthglobals, secrettransformations, secretstores]
    verbs: [get, list, watch, patch]
  - apiGroups: [secrets.hashicorp.com, external-secrets.io]
    resources: [vaultconnections/status, vaultauths/status, secretstores/status]
    verbs: [patch]
  {{- if and $operator.namespaces $operator.saveLogins }}
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, update, delete]
  # The operator logs in as its own service account to encrypt them.
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: [{{ $name }}]
    verbs: [create]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: {{ $subjects }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "operator") | nindent 4 }}
spec:
  replicas: {{ $operator.replicas }}
  selector:
    matchLabels: {{- include "coffer.selector" (list . "operator") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "coffer.labels" (list . "operator") | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "coffer.podSecurity" . | nindent 8 }}
      {{- include "coffer.placement" (list . $operator) | nindent 6 }}
      containers:
        - name: operator
          image: {{ include "coffer.image" (list . $operator.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [coffer, secrets-operator]
          args: [-log-level={{ $operator.logLevel }}]
          securityContext: {{- include "coffer.containerSecurity" . | nindent 12 }}
          env:
            - { name: VAULT_ADDR, value: {{ include "coffer.address" . | quote }} }
            - name: VAULT_CACERT_BYTES
              {{- include "coffer.authority" . | nindent 14 }}
            - { name: OPERATOR_NAMESPACES, value: {{ join "," $operator.namespaces | quote }} }
          ports: [{ name: health, containerPort: 8081 }]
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
          resources: {{- toYaml $operator.resources | nindent 12 }}
          volumeMounts: [{ name: temporary, mountPath: /tmp }]
      volumes: [{ name: temporary, emptyDir: {} }]
{{- end }}
