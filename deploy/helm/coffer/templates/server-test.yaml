{{- include "coffer.addDefaults" . }}
{{- $test := .Values.server.test }}
{{- if and $test.deleteLeader (not $test.tokenSecret) }}{{ fail "server.test.deleteLeader requires server.test.tokenSecret" }}{{ end }}
{{- /* `kubectl apply` ignores hook annotations, and would run a rendered test immediately. */}}
{{- if and (include "coffer.hasServer" .) $test.tokenSecret (not (include "coffer.isRendered" .)) }}
{{- $name := include "coffer.name" . }}
{{- $scheme := include "coffer.scheme" . }}
{{- $addresses := list }}
{{- $pods := list }}
{{- range until (int .Values.server.ha.replicas) }}
{{- $addresses = append $addresses (printf "%s://%s-%d.%s-internal:8200" $scheme $name . $name) }}
{{- $pods = append $pods (printf "%s-%d" $name .) }}
{{- end }}
{{- if $test.deleteLeader }}
{{- /* Not hooks: some versions of `helm test --logs` take every test hook for a pod. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-test
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "test") | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-test
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "test") | nindent 4 }}
# An empty list of names would allow all pods.
rules: [{ apiGroups: [""], resources: [pods], resourceNames: {{ $pods | default (list (printf "%s-0" $name)) | toJson }}, verbs: [get, delete] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-test
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "test") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-test }
subjects: [{ kind: ServiceAccount, name: {{ $name }}-test, namespace: {{ .Release.Namespace }} }]
---
{{- end }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # The pod is kept for `helm test --logs`.
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with $test.annotations }}{{ include "coffer.texts" (list $ .) | nindent 4 }}{{ end }}
spec:
  restartPolicy: Never
  {{- if $test.deleteLeader }}
  serviceAccountName: {{ $name }}-test
  {{- else }}
  automountServiceAccountToken: false
  {{- end }}
  enableServiceLinks: false
  {{- with .Values.global.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "coffer.podSecurity" . | nindent 4 }}
  {{- include "coffer.placement" (list . .Values.server) | nindent 2 }}
  containers:
    - name: chaos
      image: {{ include "coffer.image" (list . .Values.server.image) }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - coffer
        - chaos
        - -addresses={{ join "," $addresses }}
        - -duration=10s
        {{- if $test.deleteLeader }}
        - -fault-command=coffer kubernetes replace-pod {{ .Release.Namespace }} {leader}
        {{- end }}
      {{- with $test.extraArgs }}
      args: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "coffer.containerSecurity" . | nindent 8 }}
      resources: {{- toYaml $test.resources | nindent 8 }}
      env:
        - name: VAULT_TOKEN
          valueFrom: { secretKeyRef: { name: {{ $test.tokenSecret | quote }}, key: token } }
        {{- if eq $scheme "https" }}
        - name: VAULT_CACERT_BYTES
          {{- include "coffer.authority" . | nindent 10 }}
        - { name: VAULT_TLS_SERVER_NAME, value: {{ $name }}-internal }
        {{- end }}
{{- end }}
