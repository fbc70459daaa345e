{{- include "coffer.addDefaults" . }}
{{- $name := include "coffer.name" . }}
{{- $wanted := include "coffer.generatedSecrets" . | fromYaml }}
{{- $generates := include "coffer.generates" . }}
{{- $check := include "coffer.configCheck" . }}
{{- if or $generates $check }}
{{- $ca := printf "%s-tls-ca" $name }}
{{- $job := printf "%s-generate-secrets" $name }}
# Random values are generated in the cluster, so that every rendering of the chart is the same.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "coffer.hookMetadata" (list . -2) | nindent 2 }}
{{- if $generates }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "coffer.hookMetadata" (list . -2) | nindent 2 }}
rules:
  # RBAC cannot restrict the name of a new object.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ append (values $wanted) $ca | sortAlpha | toJson }}
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "coffer.hookMetadata" (list . -1) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $job }} }
subjects: [{ kind: ServiceAccount, name: {{ $job }}, namespace: {{ .Release.Namespace }} }]
{{- end }}
{{- $jobs := list (dict "name" $job "generates" $generates "check" $check) }}
{{- /* `kubectl apply` cannot change a Job, so each rendered check has its own name. */}}
{{- if and $check (include "coffer.isRendered" .) }}
{{- $digest := include "coffer.configCheckContainer" (list . $check) | sha256sum | trunc 8 }}
{{- $jobs = list (dict "name" (printf "%s-check-%s" $name $digest) "check" $check) }}
{{- if $generates }}{{ $jobs = prepend $jobs (dict "name" $job "generates" true "check" "") }}{{ end }}
{{- end }}
{{- range $one := $jobs }}
{{- $generates := $one.generates }}
{{- $check := $one.check }}
{{- with $ }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "coffer.hookMetadata" (list . 0) | replace $job $one.name | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 3
  {{- if $check }}
  podFailurePolicy:
    rules: [{ action: FailJob, onExitCodes: { containerName: check-config, operator: In, values: [2] } }]
  {{- end }}
  # `kubectl apply` does not delete hooks, and cannot change a Job's image.
  ttlSecondsAfterFinished: {{ if include "coffer.isRendered" . }}15{{ else }}600{{ end }}
  template:
    metadata:
      # A mesh's sidecar would keep the Job from completing.
      labels: {{- include "coffer.labels" (list . "generate-secrets" (dict "sidecar.istio.io/inject" "false")) | nindent 8 }}
      {{- $given := include "coffer.yaml" (list . (dig "generateSecrets" "annotations" dict .Values.server)) | fromYaml }}
      annotations: {{- include "coffer.texts" (list . (merge $given (dict "linkerd.io/inject" "disabled"))) | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $job }}
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "coffer.podSecurity" . | nindent 8 }}
      {{- include "coffer.placement" (list . .Values.server) | nindent 6 }}
      containers:
        {{- if $generates }}
        - name: generate-secrets
          image: {{ include "coffer.image" (list . .Values.server.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - vault
            - kubernetes
            - generate-secrets
            {{- range $flag, $secret := $wanted }}
            - -{{ $flag }}={{ $secret }}
            {{- end }}
            {{- if $wanted.tls }}
            {{- range include "coffer.dnsNames" . | fromYamlArray }}
            - {{ printf "-dns-name=%s" . | quote }}
            {{- end }}
            {{- end }}
            - {{ .Release.Namespace | quote }}
          {{- if $wanted.tls }}
          # Not a flag, which the image of 0.2.0 would reject.
          env: [{ name: COFFER_CA_SECRET, value: {{ $ca }} }]
          {{- end }}
          securityContext: {{- include "coffer.containerSecurity" . | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 64Mi }
            limits: { memory: 192Mi }
        {{- end }}
        {{- with $check }}{{ include "coffer.configCheckContainer" (list $ .) | nindent 8 }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
