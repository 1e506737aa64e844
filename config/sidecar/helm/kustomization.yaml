# Adds a sidecar to each pod of Dkron's Helm chart. The script add-sidecar applies it. See docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

images:
  - { name: sidecar, newName: dkron, newTag: "latest" } # the image that you have built

resources: [chart.yml]
patches:
  - path: sidecar.yml
    target: { kind: StatefulSet|Deployment, labelSelector: helm.sh/chart=dkron-2.0.3 }
  # The chart's hook runs ./dkron, which the image does not have. ../kubernetes/servers.yml explains this one.
  - target: { kind: StatefulSet, labelSelector: helm.sh/chart=dkron-2.0.3 }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/lifecycle/preStop/exec/command
        value:
          - sh
          - -c
          - |
            ask() { timeout 2 wget -qO- "127.0.0.1:8080/v1/$1"; }
            for _ in $(seq 20); do ask isleader && ask busy | grep -q "\"$HOSTNAME\"" || break; sleep 1; done
            timeout 5 dkron leave & sleep 2; dkron leave; wait
  # If the servers have a probe of their own, the script puts repeat-probe.yml in this file's place.
  - { path: probe.yml, target: { kind: StatefulSet, labelSelector: helm.sh/chart=dkron-2.0.3 } }
  # A worker has no probe. A rollout must not stop the old one before the new one has joined.
  - target: { kind: Deployment, labelSelector: helm.sh/chart=dkron-2.0.3 }
    patch: |
      - op: add
        path: /spec/template/spec/containers/1/readinessProbe
        value: { httpGet: { path: /ready, port: sidecar-http }, periodSeconds: 3, timeoutSeconds: 3 }
