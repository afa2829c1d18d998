# The machine on which OSS-Fuzz builds the targets of tests/fuzz. This folder is its projects/coalmine.
FROM gcr.io/oss-fuzz-base/base-builder:ubuntu-24-04
RUN git clone --depth 1 https://github.com/coalmine-dev/coalmine coalmine
WORKDIR coalmine
RUN apt-get update && scripts/deps.sh build check
COPY build.sh $SRC/
