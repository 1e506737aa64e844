# The readiness probe for the servers of the chart's archive, which has none. The name of this patch is not used.
#
# A server knows the leader once it has its vote. Only then may the next one stop. But the archive starts a server only
# after the one before it is ready, and an upgrade cannot change that. So a server is also ready if it has joined and
# no server leads. `minReadySeconds` is no substitute: it would delay each server of a first start by minutes.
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
            exec:
              command:
                - sh
                - -c
                - |
                  unset http_proxy
                  ask() { answer=$(wget -qO- "http://$1" 2>&1); }
                  fail() { echo "$1"; exit 1; }
                  # Without a leader, Dkron answers with any member that has no rpc_addr yet.
                  ask 127.0.0.1:8080/v1/leader && echo "$answer" | grep -q '"rpc_addr"' && exit 0
                  ask 127.0.0.1:8947/ready && ask 127.0.0.1:8080/v1/members || fail "this server has not joined"
                  alive_servers='s/.*"rpc_addr":"\([^"]*\):[0-9]*".*"server":"true".*"Status":1,.*/\1/p'
                  for server in $(echo "$answer" | tr '{' '\n' | sed -n "$alive_servers"); do
                    ask "$server:8080/v1/isleader" && fail "this server waits for its vote from $server"
                  done
                  exit 0
            periodSeconds: 3
            timeoutSeconds: 5
            # No server leads during an election either, so the result must outlast one.
            successThreshold: 4
