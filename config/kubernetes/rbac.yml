# A service account that may list pods. Only nodes with provider=k8s use it.
# Dkron's Helm chart has objects of these kinds named dkron.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dkron-join
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dkron-join
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [discovery.k8s.io] # for service=
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dkron-join
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dkron-join
subjects:
  - kind: ServiceAccount
    name: dkron-join
