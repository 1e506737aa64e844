# Three Dkron servers without a join setting, each with a sidecar: docker compose -f config/sidecar/compose.yaml up
# See docs/compose.md.
name: dkron-sidecar

x-image: &image dkron/dkron # add a version, such as :4.2.1, so that a pull does not upgrade Dkron

# A container that restarts gets a new network, and those that shared the old one stay there. So an idle container holds
# the network of each node, as in a Kubernetes pod. Dkron and its sidecar then keep their address through a crash.
x-network: &network
  image: *image
  entrypoint: [tail, -f, /dev/null]
  stop_signal: SIGKILL
  restart: unless-stopped

x-dkron: &dkron
  image: *image
  restart: unless-stopped

x-sidecar: &sidecar
  build: ../..
  restart: unless-stopped
  environment:
    DKRON_MEMBERSHIP: sidecar
    DKRON_RETRY_JOIN: one,two,three
    DKRON_REJOIN_INTERVAL: 1m

services:
  one-network:
    <<: *network
    networks: { default: { aliases: [one], ipv4_address: 172.16.89.201 } }
    ports: ["127.0.0.1:8080:8080"]
  one:
    <<: *dkron
    command: [agent, --server, --bootstrap-expect=3, --data-dir=/data, --node-name=one]
    volumes: ["one:/data"]
    network_mode: service:one-network
    depends_on: { one-network: { condition: service_started, restart: true } }
  one-sidecar:
    <<: *sidecar
    volumes: ["one-sidecar:/var/lib/dkron"]
    network_mode: service:one-network
    depends_on: { one-network: { condition: service_started, restart: true } }

  two-network:
    <<: *network
    networks: { default: { aliases: [two], ipv4_address: 172.16.89.202 } }
  two:
    <<: *dkron
    command: [agent, --server, --bootstrap-expect=3, --data-dir=/data, --node-name=two]
    volumes: ["two:/data"]
    network_mode: service:two-network
    depends_on: { two-network: { condition: service_started, restart: true } }
  two-sidecar:
    <<: *sidecar
    volumes: ["two-sidecar:/var/lib/dkron"]
    network_mode: service:two-network
    depends_on: { two-network: { condition: service_started, restart: true } }

  three-network:
    <<: *network
    networks: { default: { aliases: [three], ipv4_address: 172.16.89.203 } }
  three:
    <<: *dkron
    command: [agent, --server, --bootstrap-expect=3, --data-dir=/data, --node-name=three]
    volumes: ["three:/data"]
    network_mode: service:three-network
    depends_on: { three-network: { condition: service_started, restart: true } }
  three-sidecar:
    <<: *sidecar
    volumes: ["three-sidecar:/var/lib/dkron"]
    network_mode: service:three-network
    depends_on: { three-network: { condition: service_started, restart: true } }

# Each server has a fixed address, because Dkron can lose its leader for good if two servers swap theirs. If this subnet
# is in use on your machine, choose another.
networks:
  default:
    ipam: { config: [{ subnet: 172.16.89.0/24 }] }

volumes:
  one:
  one-sidecar:
  two:
  two-sidecar:
  three:
  three-sidecar:
