{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $account := include "coffer.serviceAccount" . }}
{{- if not .Values.server.serviceAccount.existingName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  {{- with .Values.server.serviceAccount.annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
{{- end }}
---
# Pods label themselves so that Services can select the active node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-labels
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [{{ range $at := until (max 7 (int .Values.server.ha.replicas) | int) }}{{ if $at }}, {{ end }}{{ $name }}-{{ $at }}{{ end }}]
    verbs: [get, patch]
  # The leader removes departing members when the replica count is lowered.
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ $name }}]
    verbs: [get]
  {{- with include "coffer.clusterRecord" . }}
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ . }}]
    verbs: [create, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-labels
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-labels }
subjects: [{ kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace }} }]
{{- if and .Values.server.initialize.enabled (not .Values.server.initialize.admin.serviceAccount) }}
---
# Anyone who can create a token or a pod for this account can administer the cluster.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "coffer.adminAccount" . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- $reviewer := .Values.server.authDelegator }}
{{- $readsAccounts := ternary $reviewer.enabled $reviewer.readServiceAccounts (eq (toString $reviewer.readServiceAccounts) "-") }}
{{- range $resource, $isGranted := dict "namespaces" $reviewer.readNamespaces "serviceaccounts" $readsAccounts }}
{{- if $isGranted }}
{{- $role := printf "%s-%s-%s" $.Release.Namespace $name $resource }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "coffer.labels" (list $ "server") | nindent 4 }}
rules: [{ apiGroups: [""], resources: [{{ $resource }}], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "coffer.labels" (list $ "server") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $account }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
{{- if .Values.server.authDelegator.enabled }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Namespace }}-{{ $name }}-token-review
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator" }
subjects: [{ kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace }} }]
{{- end }}
{{- end }}
