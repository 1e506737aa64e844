# yaml-language-server: $schema=/usr/share/dkron-sidecar/dkron.schema.json

# Where the other nodes are. Use the same entries on all nodes.
retry-join:
  # - 10.0.0.5
  # - nodes.example
  # - provider=aws tag_key=dkron tag_value=server

# Nodes that still have other members also look for replaced servers this often.
rejoin-interval: 1m

# For Dkron: takes the gossip key and the address from its file.
# sidecar-dkron-config: /etc/dkron/dkron.yml

# For Consul, Nomad, Serf or Alertmanager: its gossip port and its key.
# sidecar-addr: ":8301"
# encrypt: KEY
