{{- include "coffer.addDefaults" . }}
{{- if and (include "coffer.hasServer" .) (include "coffer.hasAdmissionPolicy" .) }}
{{- $name := include "coffer.name" . }}
{{- $policy := printf "%s-%s-quorum-guard" .Release.Namespace $name }}
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Delete=false" }}
# Rolling updates ignore disruption budgets. These objects outlive the release, because an API server that loses its last
# such binding stops watching StatefulSets until it restarts (kubernetes/kubernetes#130887).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  annotations: {{- toYaml $kept | nindent 4 }}
spec: {{- .Files.Get "files/quorum-policy.yaml" | fromYaml | toYaml | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  annotations: {{- toYaml $kept | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  paramRef: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, parameterNotFoundAction: Allow }
  matchResources:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels: {{- include "coffer.selector" (list . "server") | nindent 8 }}
{{- end }}
