# Joins nodes with fixed addresses. An address without a port gets the port of join-port, by default that of bind-addr.
bind-addr: 10.0.0.9:8946
retry-join:
  - 10.0.0.5
  - 10.0.0.6:8946
  - "[2001:db8::7]:8946"
