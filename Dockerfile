# syntax=docker/dockerfile:1

# The release workflow names the image that it has tested, by its digest.
ARG SWIFT_IMAGE=swift:6.3-bookworm

FROM ${SWIFT_IMAGE} AS build
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      libcurl4-openssl-dev libexpat1-dev libssl-dev libyaml-dev pkg-config zlib1g-dev \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /build
# The package has no test targets here, so it does not need their folders.
ENV DKRON_TEST_TARGETS=""
# The versions of the dependencies are chosen again only if the manifest changes. The pattern allows a build without
# Package.resolved, which is not in the repository.
COPY Package.swift Package.resolve[d] ./
COPY scripts/swift scripts/
RUN scripts/swift package resolve
COPY scripts scripts
COPY Sources Sources
# The commit that `dkron version` shows. The history is not among the files of the build.
ARG SOURCE_COMMIT
# The build folder is a cache, so the next build compiles only the modules that a change affects. The program is
# always linked again, since SwiftPM does not watch the linker's files in scripts/lib.
RUN --mount=type=cache,target=/build/.build-release,sharing=locked \
    rm -f .build-release/release/dkron && scripts/release && cp .build-release/release/dkron dkron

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
COPY --from=build /build/dkron /usr/local/bin/dkron
# Kubernetes checks that the user is not root, and needs its number for this.
USER 10001
ENV DKRON_DATA_DIR=/var/lib/dkron
VOLUME /var/lib/dkron
# Gossip over TCP and UDP, and the status server.
EXPOSE 8946/tcp 8946/udp 8080/tcp
HEALTHCHECK --interval=10s --timeout=3s --start-period=10s CMD ["dkron", "health"]
ENTRYPOINT ["dkron"]
CMD ["agent"]
