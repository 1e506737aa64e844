# Adds a sidecar to each pod of Dkron's Helm chart. The script add-sidecar applies it. See docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

images:
  - { name: sidecar, newName: dkron, newTag: latest } # the image that you have built

resources: [chart.yml]
patches:
  - path: sidecar.yml
    target: { kind: StatefulSet|Deployment }
  # The chart's hook runs ./dkron, which the image does not have. ../kubernetes/servers.yml explains the two calls.
  - target: { kind: StatefulSet }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/lifecycle/preStop/exec/command
        value: [sh, -c, "timeout 5 dkron leave & sleep 2; dkron leave; wait"]
  # A worker has no probe. A rollout must not stop the old one before the new one has joined.
  - target: { kind: Deployment }
    patch: |
      - op: add
        path: /spec/template/spec/containers/1/readinessProbe
        value: { httpGet: { path: /ready, port: sidecar-http }, periodSeconds: 3, timeoutSeconds: 3 }

# The chart writes its value `envs`, and so the key, into a ConfigMap whose name depends on the release.
replacements:
  - source: { kind: ConfigMap, fieldPath: metadata.name }
    targets:
      - select: { group: apps }
        fieldPaths:
          - spec.template.spec.containers.[name=sidecar].env.[name=DKRON_ENCRYPT].valueFrom.configMapKeyRef.name
