# Three nodes that find each other through the DNS name of their service. The pods wait for the Secret with the
# gossip key. See docs/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  # Dkron's Helm chart has a service named dkron.
  name: dkron-join
spec:
  clusterIP: None
  # A pod is not ready before it has joined, and it finds the others only if they have addresses here.
  publishNotReadyAddresses: true
  selector: { app: dkron }
  ports:
    - { name: gossip, port: 8946, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dkron
spec:
  replicas: 3
  # Kubernetes refuses a change of this field. The nodes need no service of this name.
  serviceName: dkron
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: dkron }
  template:
    metadata:
      labels: { app: dkron }
    spec:
      automountServiceAccountToken: false # for provider=k8s, write instead: serviceAccountName: dkron-join
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: dkron }
      containers:
        - name: dkron
          image: dkron
          imagePullPolicy: IfNotPresent
          env:
            - name: DKRON_RETRY_JOIN
              value: dkron-join # or: provider=k8s namespace=default tag.app=dkron
            - name: DKRON_ENCRYPT
              valueFrom:
                secretKeyRef: { name: dkron, key: encrypt }
          ports:
            - { name: gossip, containerPort: 8946 }
            - { name: gossip-udp, containerPort: 8946, protocol: UDP }
            - { name: http, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health, port: http }
          readinessProbe:
            httpGet: { path: /ready, port: http }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
          volumeMounts:
            - { name: data, mountPath: /var/lib/dkron }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
