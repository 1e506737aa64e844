# A Dkron worker with a sidecar. Its `spec` also fits the template of a Deployment or StatefulSet.
# The pod waits for the Secret with the gossip key. See docs/kubernetes.md.
apiVersion: v1
kind: Pod
metadata:
  name: dkron-worker
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: dkron
      image: dkron/dkron:4.2.1
      args: [agent, --tag=worker=true]
      env:
        - name: DKRON_ENCRYPT
          valueFrom:
            secretKeyRef: { name: dkron, key: encrypt }
      ports:
        - { name: gossip, containerPort: 8946 }
        - { name: gossip-udp, containerPort: 8946, protocol: UDP }
        - { name: grpc, containerPort: 6868 }
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
    - name: sidecar
      image: dkron
      imagePullPolicy: IfNotPresent
      env:
        - { name: DKRON_MEMBERSHIP, value: sidecar }
        # A headless service of the servers, with publishNotReadyAddresses.
        - { name: DKRON_RETRY_JOIN, value: dkron-servers }
        - { name: DKRON_REJOIN_INTERVAL, value: 1m }
        - name: DKRON_ENCRYPT
          valueFrom:
            secretKeyRef: { name: dkron, key: encrypt }
      ports:
        - { name: sidecar-http, containerPort: 8947 }
      # There is no readiness probe, because the state of the sidecar must not take Dkron out of its services.
      livenessProbe:
        httpGet: { path: /health, port: sidecar-http }
      resources:
        requests: { cpu: 10m, memory: 32Mi }
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        readOnlyRootFilesystem: true
      volumeMounts:
        - { name: sidecar-data, mountPath: /var/lib/dkron }
  volumes:
    - { name: sidecar-data, emptyDir: {} }
