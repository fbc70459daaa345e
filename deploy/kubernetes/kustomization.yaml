apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespaces.yaml
  - rbac.yaml
  - config.yaml
  - peer.yaml
  - services.yaml
  - network-policies.yaml
  - disruption-budgets.yaml
  - quorum-guard.yaml # requires Kubernetes 1.30 and permission to manage admission policies
  - statefulset.yaml
# Set your image location. A digest (`digest: sha256:…` instead of newTag) is safer than a tag.
images:
  - name: coffer
    newName: coffer
    newTag: 0.8.0
