# An image with coalmine, git and a shell, for jobs of a CI service: docker build -f docs/ci/Dockerfile -t coalmine .
#   docker run --rm -v "$PWD/deploy:/deploy:ro" coalmine check /deploy
# The image of a release has no shell, and `make image` builds it without docker (docs/start/install.md).
FROM debian:12-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends make
COPY . /src
RUN make -C /src install DESTDIR=/out PREFIX=/usr

FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends \
        libyaml-0-2 libcjson1 libsqlite3-0 libcurl4 libmicrohttpd12 libssl3 ca-certificates git && rm -rf /var/lib/apt/lists/*
COPY --from=build /out/ /
USER 65534
ENTRYPOINT ["/usr/bin/coalmine"]
