version: 1
builder:
  configs:
    # The libraries build only on Linux.
    - platform: linux
      documentation_targets: [PeerDiscovery, PeerGossip]
