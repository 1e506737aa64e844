# The servers of the chart's folder ask for the leader, and are ready after one answer. But a server that has restarted
# can hear from the leader for a moment before it has its vote, so a rollout must see two answers in a row.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: any
spec:
  template:
    spec:
      containers:
        - name: dkron
          readinessProbe:
            successThreshold: 2
