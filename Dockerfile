# syntax=docker/dockerfile:1

# The release workflow names the image that it has tested, by its digest.
ARG SWIFT_IMAGE=swift:6.3-bookworm

# Downloads the dependencies in a stage of its own. Docker repeats it only if the manifest changes.
FROM ${SWIFT_IMAGE} AS resolve
WORKDIR /build
# The pattern allows a build without Package.resolved, which is not in the repository.
COPY Package.swift Package.resolve[d] ./
COPY scripts/swift scripts/
RUN scripts/swift package --scratch-path .build-release resolve

FROM resolve AS build
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      libcurl4-openssl-dev libexpat1-dev libssl-dev libyaml-dev pkg-config zlib1g-dev \
 && rm -rf /var/lib/apt/lists/*
COPY Sources Sources
# The package manager needs the folders of all targets in the manifest, including the tests and the examples that they
# link to.
COPY Tests Tests
COPY Examples Examples
COPY scripts scripts
# The commit that `dkron version` shows. The history is not among the files of the build.
ARG SOURCE_COMMIT
RUN scripts/release

FROM debian:bookworm-slim
LABEL org.opencontainers.image.title="dkron" \
      org.opencontainers.image.description="Joins machines into a cluster" \
      org.opencontainers.image.licenses="Apache-2.0"
# The group root can write to the data folder, because OpenShift runs containers as any user of this group.
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      ca-certificates libcurl4 libexpat1 libssl3 libstdc++6 libyaml-0-2 zlib1g \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --system --uid 10001 --user-group --home-dir /var/lib/dkron --shell /usr/sbin/nologin dkron \
 && install --directory --owner dkron --group root --mode 770 /var/lib/dkron
COPY --from=build /build/.build-release/release/dkron /usr/local/bin/dkron
# Kubernetes checks that the user is not root, and needs its number for this.
USER 10001
ENV DKRON_DATA_DIR=/var/lib/dkron
VOLUME /var/lib/dkron
# Gossip over TCP and UDP, and the status server.
EXPOSE 8946/tcp 8946/udp 8080/tcp
HEALTHCHECK --interval=10s --timeout=3s --start-period=10s CMD ["dkron", "health"]
ENTRYPOINT ["dkron"]
CMD ["agent"]
