# The pods may list the addresses of the services in their namespace, and nothing else.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dkron-sidecar
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dkron-sidecar
rules:
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dkron-sidecar
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: dkron-sidecar }
subjects:
  - { kind: ServiceAccount, name: dkron-sidecar }
