# Three nodes on one machine: docker compose -f config/compose.yaml up
name: dkron

x-node: &node
  build: ..
  restart: unless-stopped
  environment:
    DKRON_RETRY_JOIN: one,two,three
    # Docker forwards your requests for the status page from an address of its own.
    DKRON_HTTP_ALLOW: 0.0.0.0/0

services:
  one:
    <<: *node
    hostname: one
    volumes: ["one:/var/lib/dkron"]
    ports: ["127.0.0.1:8080:8080"]
  two:
    <<: *node
    hostname: two
    volumes: ["two:/var/lib/dkron"]
  three:
    <<: *node
    hostname: three
    volumes: ["three:/var/lib/dkron"]

volumes:
  one:
  two:
  three:
